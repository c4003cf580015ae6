package dev.hone.model;

import module java.base;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Phi-3's added tokens remove the white space after them ({@code rstrip}). GGUF has no key for this: llama.cpp does it if
 * the model's name contains that of Phi-3.
 */
public final class GgufStripping {
    public static final String NAME = "general.name";
    private static final Pattern PHI3 = Pattern.compile("(?i)(phi)[- ]?3");
    /** The added tokens that keep the white space after them. */
    private static final Set<String> KEEPING = Set.of("<unk>", "<s>", "<|endoftext|>");
    private static final int SHOWN = 3;

    private GgufStripping() {}

    /** Whether an added token of a GGUF file removes the white space after it. */
    static boolean strips(JsonNode keys, String token) {
        return PHI3.matcher(keys.path(NAME).asString("")).find()
                && !KEEPING.contains(token);
    }

    /**
     * A name for the model with which llama.cpp treats white space as the tokenizer in a folder does.
     *
     * @param wanted the name if it has no such effect
     * @param warnings receives the differences that remain
     */
    public static String name(String wanted, Path folder, Consumer<String> warnings) {
        Map<String, JsonNode> added = new LinkedHashMap<>();
        JsonMapper.shared().readTree(Tokenizer.json(folder)).path("added_tokens")
                .forEach(token -> added.put(token.path("content").asString(""), token));
        // With that name, llama.cpp refuses a vocabulary that lacks one of these tokens.
        boolean strips = added.keySet().containsAll(KEEPING) && added.containsKey("</s>")
                && added.values().stream().anyMatch(token -> token.path("rstrip").asBoolean(false));
        List<String> different = added.entrySet().stream()
                .filter(token -> token.getValue().path("lstrip").asBoolean(false) || token.getValue().path("rstrip")
                        .asBoolean(false) != (strips && !KEEPING.contains(token.getKey())))
                .map(Map.Entry::getKey).toList();
        if (!different.isEmpty()) {
            warnings.accept("GGUF cannot store lstrip and rstrip, so llama.cpp treats white space next to "
                    + different.stream().limit(SHOWN).collect(Collectors.joining(", "))
                    + (different.size() > SHOWN ? " and further tokens" : "")
                    + " differently. Prompts with white space at these places get other tokens there");
        }
        String neutral = PHI3.matcher(wanted).replaceAll("$1_3");
        return strips ? neutral + " (Phi-3)" : neutral;
    }
}
