package dev.hone.text.template.jinja;

import module java.base;
import dev.hone.text.TemplateException;

/**
 * Splits a template into tokens with the whitespace rules of transformers: {@code trim_blocks} and {@code
 * lstrip_blocks} are on, a final line break is removed, and tags can have {@code -} and {@code +}.
 */
final class JinjaLexer {
    private static final int MAX_SOURCE = 1 << 20;
    private static final Pattern TAG = Pattern.compile("\\{[{%#]");
    private static final Pattern RAW = Pattern.compile("\\{%([-+]?)\\s*raw\\s*(-?)%\\}");
    private static final Pattern END_RAW = Pattern.compile("\\{%([-+]?)\\s*endraw\\s*([-+]?)%\\}");
    private static final Pattern TOKEN = Pattern
            .compile(
                    "(?<float>D(?:\\.D)?[eE][+-]?D|D\\.D)|(?<int>0[xX](?:_?[0-9a-fA-F])+|0[oO](?:_?[0-7])+|0[bB](?:_?[01])+|D)"
                            .replace("D", "\\d(?:_?\\d)*")
                            + "|(?<name>[\\p{L}_][\\p{L}\\p{N}\\p{M}_]*)|//|\\*\\*|[=!<>]=|[-+*/%~\\[\\](){}<>=.:|,]");
    /** The number of a character, or a group with one character. */
    private static final Pattern ESCAPE = Pattern.compile(
            "\\\\(?:x\\p{XDigit}{2}|u\\p{XDigit}{4}|U00(?:0\\p{XDigit}|10)\\p{XDigit}{4}|(.))", Pattern.DOTALL);

    enum Kind {
        TEXT, NAME, STRING, INTEGER, FLOAT, OPERATOR, END
    }

    /**
     * A token.
     *
     * @param text its characters; the value of a string, or the text to print for TEXT. The borders of tags are
     *         operators
     * @param line line number, from 1
     */
    record Token(Kind kind, String text, int line) {
        /** Whether it is this operator or word. */
        boolean is(String wanted) { return (kind == Kind.OPERATOR || kind == Kind.NAME) && text.equals(wanted); }

        String described() {
            return switch (kind) {
                case END -> "the end of the template";
                case TEXT -> "text";
                default -> is("%}")
                        ? "the end of the statement"
                        : is("}}") ? "the end of the print statement" : "'" + text + "'";
            };
        }
    }

    private final String source;
    private final List<Token> tokens = new ArrayList<>();
    private int at;
    private int line = 1;
    private boolean lineStarts = true;

    private JinjaLexer(String source) { this.source = source; }

    static List<Token> tokens(String template) {
        if (template.length() > MAX_SOURCE) {
            throw new TemplateException("the chat template has " + template.length() + " characters: at most "
                    + MAX_SOURCE + " are allowed");
        }
        String source = template.replaceAll("\r\n?", "\n");
        JinjaLexer lexer = new JinjaLexer(source.endsWith("\n") ? source.substring(0, source.length() - 1) : source);
        lexer.root();
        lexer.add(Kind.END, "");
        return lexer.tokens;
    }

    private void add(Kind kind, String text) { tokens.add(new Token(kind, text, line)); }

    private void root() {
        Matcher tag = TAG.matcher(source);
        while (at < source.length()) {
            if (!tag.find(at)) {
                text(source.length(), "", false);
                return;
            }
            Matcher raw = RAW.matcher(source).region(tag.start(), source.length());
            if (raw.lookingAt()) {
                raw(raw);
                continue;
            }
            String sign = sign(tag.end());
            text(tag.start(), sign, !tag.group().equals("{{"));
            advance(tag.end() + sign.length());
            switch (tag.group()) {
                case "{#" -> comment();
                case "{%" -> inside("{%", "%}");
                default -> inside("{{", "}}");
            }
        }
    }

    private String sign(int place) {
        return source.startsWith("-", place) ? "-" : source.startsWith("+", place) ? "+" : "";
    }

    /** Adds the text before a tag, without the whitespace that the tag removes. */
    private void text(int end, String sign, boolean block) {
        String text = source.substring(at, end);
        int start = text.lastIndexOf('\n') + 1;
        if (sign.equals("-")) {
            text = JinjaText.strip(text, JinjaText::isSpace, false, true).toString();
        } else if (block && sign.isEmpty() && (start > 0 || lineStarts)
                && JinjaText.strip(text.substring(start)).isEmpty()) {
            text = text.substring(0, start);
        }
        if (!text.isEmpty()) { add(Kind.TEXT, text); }
        advance(end);
    }

    /** Advances and counts lines. */
    private void advance(int to) {
        for (int i = at; i < to; i++) { line += source.charAt(i) == '\n' ? 1 : 0; }
        lineStarts = to > 0 && source.charAt(to - 1) == '\n';
        at = to;
    }

    /** Skips the end of a tag and the whitespace that it removes. */
    private void close(int end, String sign, boolean trimLine) {
        int to = sign.equals("-") ? JinjaText.space(source, end) : end;
        advance(trimLine && sign.isEmpty() && source.startsWith("\n", to) ? to + 1 : to);
    }

    private void comment() {
        int end = source.indexOf("#}", at);
        if (end < 0) { throw JinjaError.at(line, "a comment {# … #} is not closed"); }
        close(end + 2, end > at ? sign(end - 1) : "", true);
    }

    private void raw(Matcher begin) {
        text(begin.start(), begin.group(1), true);
        close(begin.end(), begin.group(2), false);
        Matcher end = END_RAW.matcher(source);
        if (!end.find(at)) { throw JinjaError.at(line, "{% raw %} is not closed by {% endraw %}"); }
        text(end.start(), end.group(1), true);
        close(end.end(), end.group(2), true);
    }

    private void inside(String begin, String end) {
        boolean block = begin.equals("{%");
        add(Kind.OPERATOR, begin);
        Deque<String> open = new ArrayDeque<>();
        while (true) {
            advance(JinjaText.space(source, at));
            if (at == source.length()) {
                throw JinjaError.at(line,
                        block ? "a statement {% … %} is not closed" : "a print statement {{ … }} is not closed");
            }
            String sign = sign(at);
            if (open.isEmpty() && source.startsWith(end, at + sign.length()) && (block || !sign.equals("+"))) {
                add(Kind.OPERATOR, end);
                close(at + sign.length() + 2, sign, block);
                return;
            }
            token(open);
        }
    }

    private void token(Deque<String> open) {
        char c = source.charAt(at);
        if (c == '\'' || c == '"') {
            string(c);
            return;
        }
        Matcher token = TOKEN.matcher(source).region(at, source.length());
        if (!token.lookingAt()) {
            throw JinjaError.at(line, "unexpected character '" + Character.toString(source.codePointAt(at)) + "'");
        }
        String text = token.group();
        Kind kind = token.group("name") != null
                ? Kind.NAME
                : token.group("int") != null ? Kind.INTEGER : token.group("float") != null ? Kind.FLOAT : Kind.OPERATOR;
        if ("([{".contains(text)) {
            open.push(text.equals("(") ? ")" : text.equals("[") ? "]" : "}");
        } else if (")]}".contains(text) && (open.isEmpty() || !open.pop().equals(text))) {
            throw JinjaError.at(line, "unexpected '" + text + "'");
        }
        add(kind, text);
        advance(at + text.length());
    }

    private void string(char quote) {
        int end = at + 1;
        while (end < source.length() && source.charAt(end) != quote) { end += source.charAt(end) == '\\' ? 2 : 1; }
        if (end >= source.length()) {
            throw JinjaError.at(line, "a string that begins with " + quote + " is not closed");
        }
        add(Kind.STRING, ESCAPE.matcher(source.substring(at + 1, end))
                .replaceAll(escape -> Matcher.quoteReplacement(unescaped(escape))));
        advance(end + 1);
    }

    /** The value of an escape sequence, as in Python. */
    private String unescaped(MatchResult escape) {
        String c = escape.group(1);
        if (c == null) { return Character.toString(Integer.parseInt(escape.group().substring(2), 16)); }
        int simple = "\\'\"abfnrtv".indexOf(c);
        if (simple >= 0) { return "\\'\"\u0007\b\f\n\r\t\u000b".substring(simple, simple + 1); }
        if (c.equals("N") || Character.isDigit(c.charAt(0))) {
            throw JinjaError.at(line, "the escape \\" + c + " is not supported: write \\u and the number");
        }
        if ("xuU".contains(c)) {
            throw JinjaError.at(line, "the escape \\" + c + " needs " + (2 << "xuU".indexOf(c))
                    + " hexadecimal digits of a character");
        }
        return c.equals("\n") ? "" : escape.group();
    }
}
