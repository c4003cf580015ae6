package dev.hone.config;

import module java.base;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Writes the documentation of settings: help, YAML templates and JSON schemas. */
public final class Descriptions {
    private static final int WIDEST_FLAG = 36;
    private static final int NARROWEST = 40;
    private static final int TEMPLATE_WIDTH = 100;

    private Descriptions() {}

    /**
     * Help for some settings of a reader.
     *
     * @param selection keys by heading; empty for all settings
     * @param chosen keys whose values the command chooses, so that their defaults do not apply
     */
    public static String help(int width, ConfigReader reader, Map<String, List<String>> selection,
            Collection<String> chosen) {
        Keys keys = reader.described();
        Map<String, KeySpec> named = keys.all().stream().collect(Collectors.toMap(KeySpec::name, key -> key));
        List<Map.Entry<String, List<KeySpec>>> groups = selection.isEmpty()
                ? keys.groups().stream().map(group -> Map.entry(group.heading(), group.keys())).toList()
                : selection.entrySet().stream()
                        .map(group -> Map.entry(group.getKey(), group.getValue().stream().map(named::get).toList()))
                        .toList();
        int total = Math.max(width, NARROWEST);
        int widest = groups.stream().flatMap(group -> group.getValue().stream()).mapToInt(key -> flag(key).length())
                .filter(length -> length <= WIDEST_FLAG)
                .max().orElse(0);
        int indent = Math.min(widest + 2, total / 2);
        StringBuilder text = new StringBuilder();
        for (Map.Entry<String, List<KeySpec>> group : groups) {
            text.append(text.isEmpty() ? "" : "\n").append(group.getKey()).append(":\n");
            for (KeySpec key : group.getValue()) {
                String flag = flag(key);
                String meaning = chosen.contains(key.name()) ? key.sentence() + " (chosen by Hone)" : description(key);
                String lines = String.join("\n" + " ".repeat(indent), wrap(meaning, total - indent));
                text.append(flag).append(flag.length() + 2 <= indent
                        ? " ".repeat(indent - flag.length())
                        : "\n" + " ".repeat(indent)).append(lines).append('\n');
            }
        }
        return text.toString();
    }

    /** The help text of each setting of a reader, by key: its meaning, its range and its default. */
    public static Map<String, String> byKey(ConfigReader reader) {
        Map<String, String> texts = new LinkedHashMap<>();
        reader.described().all().forEach(key -> texts.put(key.name(), description(key)));
        return texts;
    }

    private static String description(KeySpec key) {
        if (key.required()) { return key.sentence() + " (required)"; }
        return key.sentence()
                + (key.optional() && key.usual().isEmpty() ? " (optional)" : " (default: " + key.defaultText() + ")");
    }

    private static String flag(KeySpec key) {
        return "  --" + key.name() + (key.type().isTruth() ? "" : " " + key.type().label().toUpperCase(Locale.ROOT));
    }

    private static List<String> wrap(String text, int width) {
        return text.strip().replaceAll("\\s+", " ").replaceAll("(.{1," + width + "})( |$)", "$1\n").lines().toList();
    }

    /** The template for the settings of a reader, with its defaults. */
    public static String yamlTemplate(ConfigReader reader) {
        StringBuilder text = new StringBuilder();
        for (Keys.Group group : reader.described().groups()) {
            text.append("# -------- ").append(group.heading()).append(" --------\n\n");
            for (KeySpec key : group.keys()) {
                boolean open = key.optional() && key.usual().isEmpty();
                String remark = key.required() ? " (required)" : open ? " (optional)" : "";
                wrap(key.sentence() + remark, TEMPLATE_WIDTH)
                        .forEach(line -> text.append("# ").append(line).append('\n'));
                text.append(key.required() || open
                        ? (open ? "# " : "") + key.name() + ":\n"
                        : ConfigWriter.yaml(Map.of(key.name(), defaultValue(key).orElseThrow()))).append('\n');
            }
        }
        return text.toString();
    }

    /** The default as a value for JSON and YAML; empty if there is none. */
    private static Optional<Object> defaultValue(KeySpec key) {
        return key.fallback().<Object>flatMap(value -> value instanceof Optional<?> maybe ? maybe : Optional.of(value))
                .map(key.type().writer());
    }

    /** The schema for the settings of a reader, with its defaults. */
    public static String jsonSchema(ConfigReader reader) {
        Keys keys = reader.described();
        Map<String, Object> schema = new LinkedHashMap<>();
        schema.put("$schema", "https://json-schema.org/draft/2020-12/schema");
        schema.put("title", keys.groups().stream().map(Keys.Group::heading).collect(Collectors.joining(", ")));
        schema.put("type", "object");
        schema.put("additionalProperties", false);
        Map<String, Object> properties = new LinkedHashMap<>();
        keys.all().forEach(key -> properties.put(key.name(), property(key)));
        keys.all().forEach(key -> key.aliases().forEach(alias -> properties.put(alias, alias(key))));
        schema.put("properties", properties);
        required(keys, schema);
        return JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build().writeValueAsString(schema);
    }

    private static Map<String, Object> property(KeySpec key) {
        Map<String, Object> property = new LinkedHashMap<>();
        property.put("description", key.setting().doc());
        property.putAll(key.type().schema());
        defaultValue(key).ifPresent(value -> property.put("default", value));
        return property;
    }

    private static Map<String, Object> alias(KeySpec key) {
        Map<String, Object> property = new LinkedHashMap<>();
        property.put("$ref", "#/properties/" + key.name());
        property.put("description", "The same as " + key.name() + ".");
        return property;
    }

    /** A required key can have any of its aliases. */
    private static void required(Keys keys, Map<String, Object> schema) {
        List<KeySpec> required = keys.all().stream().filter(KeySpec::required).toList();
        List<String> plain = required.stream().filter(key -> key.aliases().isEmpty()).map(KeySpec::name).toList();
        List<Map<String, ?>> either = required.stream().filter(key -> !key.aliases().isEmpty())
                .map(key -> Map.of("oneOf", Stream.concat(Stream.of(key.name()), key.aliases().stream())
                        .map(name -> Map.of("required", List.of(name))).toList()))
                .collect(Collectors.toList());
        if (!plain.isEmpty()) { schema.put("required", plain); }
        if (!either.isEmpty()) { schema.put("allOf", either); }
    }
}
