package dev.hone.text.encode;

import module java.base;
import dev.hone.text.tokenizer.Tokenizer;

/** Tokenizes texts without a chat template: begin token, prompt, completion, end token. */
public final class PlainTokens {
    private final Tokenizer tokenizer;
    private final int[] leading;
    private final int[] trailing;
    private final OptionalInt eos;
    private final boolean appendsEnd;

    /** @param appendsEnd whether an answer gets an end token even if the tokenizer adds none */
    PlainTokens(Tokenizer tokenizer, boolean appendsEnd) {
        this.appendsEnd = appendsEnd;
        this.tokenizer = tokenizer;
        int[] bare = tokenizer.encode("a");
        int[] dressed = tokenizer.encodeWithSpecialTokens("a");
        int before = IntStream.rangeClosed(0, dressed.length - bare.length)
                .filter(i -> Arrays.equals(dressed, i, i + bare.length, bare, 0, bare.length)).findFirst().orElse(-1);
        this.leading = Arrays.copyOf(dressed, Math.max(0, before));
        this.trailing = before < 0
                ? new int[0]
                : Arrays.copyOfRange(dressed, before + bare.length, dressed.length);
        this.eos = tokenizer.vocabulary().eos();
    }

    int[] leading() { return leading; }

    int[] trailing() { return trailing; }

    /** The tokens before the second text of a pair: {@code [CLS] text [SEP]}, or {@code <s> text </s></s>}. */
    int[] firstOfPair(String text) {
        boolean twice = leading.length > 0 && trailing.length == 1
                && tokenizer.vocabulary().token(trailing[0]).filter("</s>"::equals).isPresent();
        return concat(prompt(text), twice ? concat(trailing, trailing) : trailing.length > 0 ? trailing : leading);
    }

    /** A text with the special tokens before it. */
    int[] prompt(String text) { return text.isEmpty() ? leading.clone() : concat(leading, tokenizer.encode(text)); }

    /**
     * The tokens of a completion after the prompt's tokens, as the model sees them at inference. If the tokens of the
     * complete text begin with those of the prompt, the rest is used, because some tokenizers add a blank before a
     * separate text. If a token would cross the boundary, the completion is tokenized separately.
     *
     * @param promptIds result of {@link #prompt}
     */
    int[] completion(String prompt, int[] promptIds, String completion) {
        int[] joined = concat(leading, tokenizer.encode(prompt + completion));
        return startsWith(joined, promptIds)
                ? Arrays.copyOfRange(joined, promptIds.length, joined.length)
                : tokenizer.encode(completion);
    }

    /**
     * An answer with its end: the tokens that the tokenizer adds after every text ({@code [SEP]} for BERT), otherwise
     * one end token.
     */
    int[] answer(int[] ids) {
        return trailing.length == 0 && (appendsEnd || ids.length == 0) ? withEnd(ids) : concat(ids, trailing);
    }

    /** Ends a text as OpenRLHF does: without line breaks, and with a blank and the end token unless it has that token. */
    int[] withLastEnd(int[] ids) {
        int[] kept = ids;
        while (kept.length > 0) {
            String last = tokenizer.decode(new int[]{kept[kept.length - 1]});
            if (!last.endsWith("\n")) { break; }
            kept = concat(Arrays.copyOf(kept, kept.length - 1), tokenizer.encode(last.replaceFirst("\n+\\z", "")));
        }
        return withEnd(kept).length == kept.length ? kept : withEnd(concat(kept, completion("a", prompt("a"), " ")));
    }

    /** Adds one end token. */
    int[] withEnd(int[] ids) {
        return eos.isEmpty() || ids.length > 0 && ids[ids.length - 1] == eos.getAsInt()
                ? ids
                : concat(ids, new int[]{eos.getAsInt()});
    }

    public static boolean startsWith(int[] ids, int[] start) {
        return ids.length >= start.length && Arrays.equals(ids, 0, start.length, start, 0, start.length);
    }

    static int[] concat(int[] left, int[] right) {
        int[] both = Arrays.copyOf(left, left.length + right.length);
        System.arraycopy(right, 0, both, left.length, right.length);
        return both;
    }
}
