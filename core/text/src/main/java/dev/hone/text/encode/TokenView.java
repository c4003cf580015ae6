package dev.hone.text.encode;

import module java.base;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.image.TileIndex;
import dev.hone.text.tokenizer.Tokenizer;

/** Formats a row token by token for users. */
public record TokenView(List<Shown> tokens) {
    private static final int HEAD = 160;
    private static final int TAIL = 80;
    private static final int MOST_JOINED = 8;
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

    /** One entry for each token of a row. */
    public static TokenView of(Encoded row, Tokenizer tokenizer) { return of(row, tokenizer, 1); }

    /** Joins the tokens that share a character. Otherwise Chinese text is unreadable. */
    static TokenView ofWholeCharacters(Encoded row, Tokenizer tokenizer) { return of(row, tokenizer, MOST_JOINED); }

    private static TokenView of(Encoded row, Tokenizer tokenizer, int mostJoined) {
        List<Shown> tokens = new ArrayList<>();
        int[] ids = row.ids();
        for (int previous = 0, from = 0; from < ids.length;) {
            Piece piece = piece(ids, previous, from, Math.min(from + mostJoined, ids.length), tokenizer);
            tokens.add(new Shown(piece.text(), !ImageTokens.isImage(ids[from]) && row.weight()[piece.end() - 1] > 0));
            previous = from;
            from = piece.end();
        }
        return new TokenView(tokens);
    }

    private record Piece(String text, int end) {}

    /** The fewest tokens from an index on that give whole characters; otherwise one token in its raw form. */
    private static Piece piece(int[] ids, int previous, int from, int limit, Tokenizer tokenizer) {
        if (ImageTokens.isImage(ids[from])) {
            Optional<String> tile = TileIndex.tileAt(ids, from).map(at -> "[" + at.grid().tokens() + " image tokens]");
            return new Piece(tile.orElse(""), from + 1);
        }
        for (int end = from + 1; end <= limit && isText(ids[end - 1], tokenizer); end++) {
            Optional<String> text = added(ids, previous, from, end, tokenizer);
            if (text.isPresent()) { return new Piece(text.get(), end); }
        }
        return new Piece(tokenizer.vocabulary().token(ids[from]).orElse("<" + ids[from] + ">"), from + 1);
    }

    private static boolean isText(int id, Tokenizer tokenizer) {
        return !ImageTokens.isImage(id) && !tokenizer.vocabulary().isSpecial(id);
    }

    /** The text that some tokens add after the previous ones, because some decoders remove a leading blank. */
    private static Optional<String> added(int[] ids, int previous, int from, int to, Tokenizer tokenizer) {
        String before = previous == from ? "" : tokenizer.decode(Arrays.copyOfRange(ids, previous, from));
        String both = tokenizer.decode(Arrays.copyOfRange(ids, previous, to));
        boolean clear = both.startsWith(before) && both.length() > before.length() && both.indexOf('\uFFFD') < 0;
        return clear ? Optional.of(both.substring(before.length())) : Optional.empty();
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
