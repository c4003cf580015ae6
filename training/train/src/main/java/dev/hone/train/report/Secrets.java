package dev.hone.train.report;

import module java.base;
import dev.hone.config.UrlKeys;
import dev.hone.train.checkpoint.CheckpointJson;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Masks passwords, keys and access tokens in the files of a run. It recognizes them by the name of the setting or the
 * format of the value.
 */
final class Secrets {
    static final String MASK = "***";

    /**
     * Matches names of secrets with words separated by {@code _}. Excludes tokens of a tokenizer, such as
     * {@code pad_token}.
     */
    private static final Pattern NAME = Pattern.compile("(.*_)?(secrets?|password|passwd|pwd|passphrase|credentials?"
            + "|authorization|bearer|apikey|cookie"
            + "|(api|access|private|secret|signing|encryption|auth|account|license|ssh)_key)(_.*)?|_*key"
            + "|(.*_)?(?<!(^|_)(pad|eos|bos|unk|sep|cls|mask|stop|start|end|special|image|per|last|first|eot|eom"
            + "|additional|added|new|decoder|prefix|by)_)token");
    private static final Pattern CAMEL_CASE = Pattern.compile("([a-z0-9])([A-Z])");
    private static final Pattern SEPARATORS = Pattern.compile("[^a-z0-9]+");
    private static final Pattern KNOWN_SHAPES = Pattern
            .compile("\\b(hf_[A-Za-z0-9]{16,}|sk-[A-Za-z0-9_-]{16,}|gh[pousr]_[A-Za-z0-9]{16,}|AKIA[A-Z0-9]{16})\\b");
    private static final Pattern URL_PASSWORD = Pattern.compile("(://[^/\\s:@]*:)[^/\\s@]+(@)");

    private Secrets() {}

    /**
     * Returns whether a setting with this name is a secret, such as {@code hub_token}, {@code api-key} or
     * {@code db.password}, but not {@code pad_token}.
     */
    static boolean named(String name) {
        String words = CAMEL_CASE.matcher(name).replaceAll("$1_$2").toLowerCase(Locale.ROOT);
        return NAME.matcher(SEPARATORS.matcher(words).replaceAll("_")).matches();
    }

    /** Masks known key formats, and keys and passwords in URLs. */
    static String masked(String text) {
        return URL_PASSWORD.matcher(KNOWN_SHAPES.matcher(UrlKeys.masked(text)).replaceAll(MASK))
                .replaceAll("$1" + MASK + "$2");
    }

    /** Returns the settings as JSON values with masked secrets. */
    static Map<String, Object> masked(Map<String, ?> settings) {
        return CheckpointJson.MAPPER.readerForMapOf(Object.class)
                .readValue(masked(CheckpointJson.MAPPER.<JsonNode>valueToTree(settings)));
    }

    /** Masks secrets in command-line arguments, for both {@code --hub_token=x} and {@code --hub_token x}. */
    static List<String> masked(List<String> command) {
        List<String> safe = new ArrayList<>();
        boolean secretNext = false;
        for (String word : command) {
            int equals = word.indexOf('=');
            String name = equals < 0 ? word : word.substring(0, equals);
            boolean option = word.startsWith("-");
            if (secretNext && !option) {
                safe.add(MASK);
            } else if (equals > 0 && named(name)) {
                safe.add(name + "=" + MASK);
            } else {
                safe.add(masked(word));
            }
            secretNext = option && equals < 0 && named(name);
        }
        return safe;
    }

    /** Masks secrets in a JSON node. Objects and arrays are modified in place. */
    private static JsonNode masked(JsonNode node) {
        switch (node) {
            case ObjectNode object -> List.copyOf(object.propertyNames()).forEach(name -> {
                JsonNode value = object.get(name);
                boolean harmless = value.isNumber() || value.isBoolean() || value.isNull();
                object.set(name, !harmless && named(name) ? StringNode.valueOf(MASK) : masked(value));
            });
            case ArrayNode array -> IntStream.range(0, array.size()).forEach(i -> array.set(i, masked(array.get(i))));
            case StringNode text -> {
                return StringNode.valueOf(masked(text.stringValue()));
            }
            default -> {
            }
        }
        return node;
    }
}
