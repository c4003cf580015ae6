package dev.hone.text.data;

import module java.base;
import dev.hone.config.io.RowList;

/** Checks the boundary between prompts and completions if there is no chat template. */
public final class Seams {
    private static final double MOST = 0.5;

    private Seams() {}

    /** A warning if most prompts are joined to their completions without a blank. */
    public static Optional<String> warning(Dataset dataset) {
        int pairs = 0;
        List<Sample> bare = new RowList<>();
        for (Sample sample : dataset.samples()) {
            if (sample.prompt().messages().size() == 1 && !sample.answers().isEmpty()
                    && sample.answers().getFirst().messages().size() == 1) {
                pairs++;
                if (isBare(sample)) { bare.add(sample); }
            }
        }
        if (bare.size() <= MOST * pairs) { return Optional.empty(); }
        return Optional.of(String.format(Locale.ROOT,
                "%,d of %,d completions follow their prompt without a space or line break, as in \"%s\": without a chat"
                        + " template, prompt and completion are joined directly. Begin the completions with a space, or"
                        + " choose a chat_template",
                bare.size(), pairs, excerpt(bare.getFirst())));
    }

    private static boolean isBare(Sample pair) {
        String prompt = pair.prompt().text();
        String completion = pair.answers().getFirst().text();
        return !prompt.isEmpty() && !completion.isEmpty()
                && !Character.isWhitespace(prompt.codePointBefore(prompt.length()))
                && !Character.isWhitespace(completion.codePointAt(0));
    }

    private static String excerpt(Sample pair) {
        int[] before = pair.prompt().text().codePoints().toArray();
        int[] after = pair.answers().getFirst().text().codePoints().toArray();
        int from = Math.max(0, before.length - 20);
        String text = (from > 0 ? "…" : "") + new String(before, from, before.length - from)
                + new String(after, 0, Math.min(20, after.length)) + (after.length > 20 ? "…" : "");
        return text.replaceAll("\\R", "⏎");
    }
}
