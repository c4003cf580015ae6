package dev.hone.config;

import module java.base;
import dev.hone.config.io.TryParse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A tool's list of data sets by name: a JSON file with a {@code file_name} or {@code hf_hub_url} for each name.
 *
 * @param folder of the list and its files
 * @param sets by name
 */
record DataIndex(Path folder, JsonNode sets) {
    private static final String FILE = "dataset_info.json";
    private static final String FOLDER = "data";

    /**
     * Searches the folder {@code named} in the working directory, next to the configuration, and in the folders above
     * it.
     */
    static Optional<DataIndex> find(Path configuration, Optional<String> named) {
        String folder = named.orElse(FOLDER);
        Stream<Path> above = Stream.iterate(configuration.toAbsolutePath().getParent(), Objects::nonNull,
                Path::getParent);
        return Stream.concat(Stream.of(Path.of("").toAbsolutePath()), above).map(each -> each.resolve(folder))
                .filter(each -> Files.isRegularFile(each.resolve(FILE))).findFirst().flatMap(DataIndex::read);
    }

    private static Optional<DataIndex> read(Path folder) {
        return TryParse.json(new JsonMapper(), folder.resolve(FILE)).map(index -> new DataIndex(folder, index));
    }

    /** Replaces names, separated by commas, by files or hub names; unknown names do not change. */
    String resolve(String names) {
        return Arrays.stream(names.split(",")).map(String::strip).map(this::one).collect(Collectors.joining(","));
    }

    private String one(String name) {
        JsonNode set = sets.path(name);
        if (set.has("file_name")) { return folder.resolve(set.get("file_name").asString()).toString(); }
        if (!set.has("hf_hub_url")) { return name; }
        String part = Stream.of("subset", "split").map(key -> set.path(key).asString(""))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("/"));
        return set.get("hf_hub_url").asString() + (part.isEmpty() ? "" : ":" + part);
    }
}
