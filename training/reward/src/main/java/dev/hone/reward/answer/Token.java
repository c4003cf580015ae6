package dev.hone.reward.answer;

/**
 * A part of an answer.
 *
 * @param text a number without separators, a name, a function or sign in normal form, or words
 * @param apart whether there is a blank before it
 */
record Token(Kind kind, String text, boolean apart) {
    enum Kind {
        NUMBER, NAME, FUNCTION, SIGN, WORD, END
    }

    static final Token END = new Token(Kind.END, "", true);

    boolean is(String sign) { return kind == Kind.SIGN && text.equals(sign); }

    boolean is(Kind other) { return kind == other; }
}
