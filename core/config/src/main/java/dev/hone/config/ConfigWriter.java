package dev.hone.config;

import module java.base;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.NonPrintableStyle;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.representer.StandardRepresenter;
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
    public static String yaml(Map<String, Object> values) {
        DumpSettings settings = DumpSettings.builder().setSchema(new CoreSchema()).setDefaultFlowStyle(FlowStyle.BLOCK)
                .setNonPrintableStyle(NonPrintableStyle.ESCAPE).setSplitLines(false).setDereferenceAliases(true)
                .build();
        return new Dump(settings, new Numbers(settings)).dumpToString(values);
    }

    /** Writes {@code 1} and {@code 3.0e-4}. Readers of YAML 1.1 need the point, and a sign in the exponent. */
    private static final class Numbers extends StandardRepresenter {
        Numbers(DumpSettings settings) {
            super(settings);
            representers.put(Double.class, value -> number((Double) value));
        }

        private Node number(double value) {
            if (!Double.isFinite(value)) { return new RepresentNumber().representData(value); }
            String text = Show.number(value);
            // The whole number 0 would lose the sign of -0.0.
            return text.matches("-?\\d+") && Double.compare(value, -0.0) != 0
                    ? representScalar(Tag.INT, text)
                    : representScalar(Tag.FLOAT, Double.toString(value).replace("E-", "e-").replace("E", "e+"));
        }
    }
}
