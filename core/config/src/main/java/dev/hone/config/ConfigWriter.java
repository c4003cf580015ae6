package dev.hone.config;

import module java.base;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.NonPrintableStyle;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Converts records to plain values, from which a {@link ConfigReader} restores equal records. */
public final class ConfigWriter {
    private ConfigWriter() {}

    /**
     * Maps each key to a plain value (Boolean, Integer, Long, Double, String, List, Map), in the order of the
     * components. Paths become texts, enum constants their lower-case names. Empty Optionals are omitted.
     */
    public static Map<String, Object> toMap(List<? extends Record> records) {
        Map<String, Object> map = new LinkedHashMap<>();
        List<Keys.Group> groups = new Keys(records.stream().map(Record::getClass).toList()).groups();
        for (int i = 0; i < groups.size(); i++) {
            Record record = records.get(i);
            groups.get(i).keys().forEach(key -> key.plain(record).ifPresent(value -> map.put(key.name(), value)));
        }
        return map;
    }

    public static Map<String, Object> toMap(Record... records) { return toMap(Arrays.asList(records)); }

    /** A YAML file that {@link ConfigReader#read} restores. */
    @Internal
    public static String yaml(Map<String, Object> values) {
        DumpSettings settings = DumpSettings.builder().setSchema(new CoreSchema()).setDefaultFlowStyle(FlowStyle.BLOCK)
                .setNonPrintableStyle(NonPrintableStyle.ESCAPE).setSplitLines(false).setDereferenceAliases(true)
                .build();
        return new Dump(settings).dumpToString(values);
    }
}
