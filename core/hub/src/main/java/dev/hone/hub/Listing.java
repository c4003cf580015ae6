package dev.hone.hub;

import module java.base;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The files of a repository at one commit, with slashes in their names. The names are checked, since they become local
 * paths.
 *
 * @param card the front matter of its README
 */
record Listing(String commit, List<String> files, JsonNode card) {
    /** The hub's description of a repository with so many files may list only some of them. */
    private static final int MANY = 1000;
    private static final Pattern SHARD = Pattern.compile("(.*)-\\d{5}-of-(\\d{5})[^/]*");
    private static final Pattern FRONT_MATTER = Pattern.compile("(?s)\\uFEFF?\\s*---[ \\t]*\\R(.*?)\\R---");
    private static final Pattern SAFE = Pattern.compile("[\\w-]+");
    private static final Pattern OUTSIDE = Pattern
            .compile("(?s).{2000,}|(/|[A-Za-z]:).*|.*[\\\\\\p{Cntrl}].*|(.*/)?(\\.\\.?)?(/.*)?");

    Listing {
        requireSafe(commit);
        files = List.copyOf(files);
        files.stream().filter(file -> OUTSIDE.matcher(file).matches()).findFirst().ifPresent(file -> {
            throw new HubException(
                    "the hub lists a file \"" + file.replaceAll("\\p{Cntrl}", " ")
                            + "\", expected a path inside the repository: do not use this repository");
        });
    }

    /** Reads the hub's answer about a repository. */
    static Listing of(JsonNode answer) {
        return new Listing(answer.path("sha").asString(""),
                answer.path("siblings").valueStream().map(file -> file.path("rfilename").asString("")).toList(),
                answer.path("cardData"));
    }

    /** Whether the list is empty, very long, or lacks some of the shards that its names count. */
    boolean mayLackFiles() {
        Map<List<String>, Long> shards = files.stream().map(SHARD::matcher).filter(Matcher::matches)
                .collect(
                        Collectors.groupingBy(shard -> List.of(shard.group(1), shard.group(2)), Collectors.counting()));
        return files.isEmpty() || files.size() >= MANY
                || shards.entrySet().stream().anyMatch(set -> set.getValue() < Long.parseLong(set.getKey().getLast()));
    }

    /** Returns a copy with the front matter of this README. */
    Listing withCard(Path readme) {
        try {
            Matcher front = FRONT_MATTER.matcher(new String(Files.readAllBytes(readme), StandardCharsets.UTF_8));
            if (!front.lookingAt()) { return this; }
            Object yaml = new Load(LoadSettings.builder().setAllowDuplicateKeys(true).build())
                    .loadFromString(front.group(1));
            return new Listing(commit, files, tree(yaml, new IdentityHashMap<>()));
        } catch (IOException | YamlEngineException | StackOverflowError broken) {
            throw new HubException(readme + " cannot be read (" + broken
                    + "), expected YAML between its lines of ---: name one file of the data set, as org/name:FILE");
        }
    }

    /** Converts each value once, because aliases can repeat a value very often or make it contain itself. */
    private static JsonNode tree(@Nullable Object yaml, IdentityHashMap<Object, JsonNode> converted) {
        JsonMapper json = JsonMapper.shared();
        if (yaml == null) { return json.nullNode(); }
        JsonNode known = converted.putIfAbsent(yaml, json.nullNode());
        if (known != null) { return known; }
        JsonNode node = switch (yaml) {
            case Collection<?> list ->
                json.createArrayNode().addAll(list.stream().map(each -> tree(each, converted)).toList());
            case Map<?, ?> map -> {
                ObjectNode object = json.createObjectNode();
                map.forEach((key,
                        value) -> { if (key instanceof String text) { object.set(text, tree(value, converted)); } });
                yield object;
            }
            default -> json.stringNode(yaml.toString());
        };
        converted.put(yaml, node);
        return node;
    }

    static String requireSafe(String name) {
        if (SAFE.matcher(name).matches()) { return name; }
        throw new HubException("the hub's response has \"" + name.replaceAll("\\p{Cntrl}", " ")
                + "\", expected a commit or digest: check HF_ENDPOINT and your proxy");
    }
}
