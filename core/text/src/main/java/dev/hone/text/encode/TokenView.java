package dev.hone.text.encode;

import module java.base;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.image.TileIndex;
import dev.hone.text.tokenizer.Tokenizer;

/** Formats a row token by token for users. */
public record TokenView(List<Shown> tokens) {
    private static final int HEAD = 160;
    private static final int TAIL = 80;
    private static final String LOSS = "\u001B[1;32m";
    private static final String NO_LOSS = "\u001B[2m";
    private static final String RESET = "\u001B[0m";
    private static final Pattern CONTROL = Pattern.compile("[\\x00-\\x1F\\x7F-\\x9F]");

    public TokenView { tokens = List.copyOf(tokens); }

    /**
     * @param text text of the token; its raw form if it is only a part of a character; empty inside an image
     * @param trained whether the token is trained
     */
    public record Shown(String text, boolean trained) {}

    /** The tokens of a row. */
    public static TokenView of(Encoded row, Tokenizer tokenizer) {
        List<Shown> tokens = new ArrayList<>();
        for (int i = 0; i < row.length(); i++) {
            if (ImageTokens.isImage(row.ids()[i])) {
                tokens.add(new Shown(TileIndex.tileAt(row.ids(), i)
                        .map(tile -> "[" + tile.grid().tokens() + " image tokens]").orElse(""), false));
            } else {
                tokens.add(new Shown(text(row.ids(), i, tokenizer), row.weight()[i] > 0));
            }
        }
        return new TokenView(tokens);
    }

    /** The text that a token adds after the previous one, because some decoders remove the blank of a single token. */
    private static String text(int[] ids, int at, Tokenizer tokenizer) {
        String raw = tokenizer.vocabulary().token(ids[at]).orElse("<" + ids[at] + ">");
        if (tokenizer.vocabulary().isSpecial(ids[at])) { return raw; }
        String before = at == 0 ? "" : tokenizer.decode(new int[]{ids[at - 1]});
        String both = tokenizer.decode(at == 0 ? new int[]{ids[at]} : new int[]{ids[at - 1], ids[at]});
        boolean clear = both.startsWith(before) && both.length() > before.length() && both.indexOf('\uFFFD') < 0;
        return clear ? both.substring(before.length()) : raw;
    }

    /**
     * The row in one line, with {@code |} between tokens. With colours, trained tokens are bold green and all others
     * faint; without colours, trained tokens are in {@code ⟦ ⟧}. Control characters are shown as symbols. The middle of
     * a long row is omitted.
     */
    public String render(boolean colours) {
        List<Shown> tokens = this.tokens.stream().filter(token -> !token.text().isEmpty()).toList();
        int head = tokens.size() <= HEAD + TAIL ? tokens.size() : HEAD;
        String text = runs(tokens.subList(0, head), colours);
        return head == tokens.size()
                ? text
                : text + " … " + (tokens.size() - HEAD - TAIL) + " tokens … "
                        + runs(tokens.subList(tokens.size() - TAIL, tokens.size()), colours);
    }

    private static String runs(List<Shown> tokens, boolean colours) {
        StringBuilder text = new StringBuilder();
        for (int from = 0; from < tokens.size();) {
            boolean trained = tokens.get(from).trained();
            int to = from;
            StringBuilder run = new StringBuilder();
            for (; to < tokens.size() && tokens.get(to).trained() == trained; to++) {
                run.append(to == from ? "" : "|").append(visible(tokens.get(to).text()));
            }
            String open = colours ? (trained ? LOSS : NO_LOSS) : trained ? "⟦" : "";
            String close = colours ? RESET : trained ? "⟧" : "";
            text.append(open).append(run).append(close);
            from = to;
        }
        return text.toString();
    }

    /** Replaces escape characters, so that data cannot control the terminal. */
    private static String visible(String text) {
        return CONTROL.matcher(text).replaceAll(control -> {
            char c = control.group().charAt(0);
            return c == '\n' ? "⏎" : String.valueOf(c < 0x20 ? (char) (0x2400 + c) : '\u2421');
        });
    }
}
