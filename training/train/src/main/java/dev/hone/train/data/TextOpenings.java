package dev.hone.train.data;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.tokenizer.Tokenizer;

/** Makes prompts from the first tokens of texts ({@code prompt_tokens}). */
final class TextOpenings {
    /** Only this many characters per wanted token are encoded, because the rest of a long text is not needed. */
    private static final int CHARACTERS_PER_TOKEN = 256;

    private TextOpenings() {}

    /** @param tokens length of each prompt; 0 keeps the whole prompts */
    static Dataset of(Dataset texts, int tokens, Tokenizer tokenizer) {
        if (tokens == 0) { return texts; }
        List<Sample> samples = new ArrayList<>();
        for (Sample text : texts.samples()) {
            new Checks().require(text.prompt().messages().size() <= 1, "prompt_tokens", tokens,
                    "0 for dialogues, as in " + text.origin(),
                    "Only single texts can be cut: name their column with dataset_text_field.").done();
            Passage prompt = Passage.user(opening(text.prompt().text(), tokens, tokenizer));
            samples.add(text.withPrompt(prompt));
        }
        return new Dataset(samples, texts.mapping(), texts.skipped());
    }

    private static String opening(String text, int tokens, Tokenizer tokenizer) {
        long characters = Math.min(text.codePointCount(0, text.length()), (long) tokens * CHARACTERS_PER_TOKEN);
        int[] ids = tokenizer.encode(text.substring(0, text.offsetByCodePoints(0, (int) characters)));
        for (int count = tokens; count < ids.length; count++) {
            String opening = tokenizer.decode(Arrays.copyOf(ids, count));
            if (!opening.endsWith("\uFFFD")) { return opening; } // otherwise the cut is inside a character
        }
        return text;
    }
}
