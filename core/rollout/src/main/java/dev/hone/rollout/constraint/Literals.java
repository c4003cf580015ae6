package dev.hone.rollout.constraint;

import module java.base;

/**
 * Reads tool arguments in Python syntax, {@code f(a="x", b=[1, None])}, or with bare keys, {@code f{a:<|"|>x<|"|>}}.
 */
final class Literals {
    private static final String MARK = "<|\"|>";
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_.-]*");
    private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d+)?");
    private static final int DEPTH = 50;

    private final String text;
    private int at;
    private int depth;

    Literals(String text) { this.text = text; }

    /** Reports a syntax error with its position. */
    static final class MistakeException extends RuntimeException {
        MistakeException(String message) { super(message, null, false, false); }
    }

    private MistakeException mistake(String expected) {
        return new MistakeException("expected " + expected + " at character " + (at + 1));
    }

    /** Reads several calls, with or without separators and brackets. */
    List<ToolCall> calls() {
        List<ToolCall> calls = new ArrayList<>();
        boolean listed = take("[");
        while (!ended() && !(listed && peek("]"))) {
            take("call:");
            String name = name();
            calls.add(new ToolCall(name, take("(") ? members("=", ")") : members(":", require("{", "}"))));
            take(",");
            take(";");
        }
        if (listed) { require("]", ""); }
        if (!ended()) { throw mistake("the end"); }
        return calls;
    }

    private boolean ended() {
        spaces();
        return at >= text.length();
    }

    private void spaces() { while (at < text.length() && Character.isWhitespace(text.charAt(at))) { at++; } }

    private boolean peek(String mark) {
        spaces();
        return text.startsWith(mark, at);
    }

    private boolean take(String mark) {
        boolean there = peek(mark);
        if (there) { at += mark.length(); }
        return there;
    }

    private String require(String mark, String result) {
        if (!take(mark)) { throw mistake(mark); }
        return result;
    }

    private String name() {
        spaces();
        Matcher matcher = NAME.matcher(text).region(at, text.length());
        if (!matcher.lookingAt()) { throw mistake("a name"); }
        at = matcher.end();
        return matcher.group();
    }

    private Map<String, Object> members(String between, String end) {
        Map<String, Object> members = new LinkedHashMap<>();
        while (!take(end)) {
            String name = peek("'") || peek("\"") || peek(MARK) ? String.valueOf(value()) : name();
            require(between, "");
            Object value = value();
            members.put(name, value);
            if (!take(",") && !peek(end)) { throw mistake(end); }
        }
        return members;
    }

    /**
     * Reads a value. Null becomes {@link Optional#empty}, because argument maps cannot contain null; JSON writes it as
     * null.
     */
    private Object value() {
        if (++depth > DEPTH) { throw mistake("fewer brackets"); }
        try {
            if (take(MARK)) { return until(MARK); }
            for (String quote : List.of("\"", "'")) { if (take(quote)) { return quoted(quote.charAt(0)); } }
            if (take("[")) { return items("]"); }
            if (take("(")) { return items(")"); }
            if (take("{")) { return members(":", "}"); }
            Matcher number = NUMBER.matcher(text).region(at, text.length());
            if (number.lookingAt()) {
                at = number.end();
                String digits = number.group();
                return digits.matches("[+-]?\\d{1,18}") ? Long.parseLong(digits) : new BigDecimal(digits);
            }
            String word = name();
            return switch (word) {
                case "True", "true" -> true;
                case "False", "false" -> false;
                case "None", "null" -> Optional.empty();
                default -> throw mistake("a value before " + word);
            };
        } finally {
            depth--;
        }
    }

    private List<Object> items(String end) {
        List<Object> items = new ArrayList<>();
        while (!take(end)) {
            items.add(value());
            if (!take(",") && !peek(end)) { throw mistake(end); }
        }
        return items;
    }

    private String until(String mark) {
        int end = text.indexOf(mark, at);
        if (end < 0) { throw mistake(mark); }
        String value = text.substring(at, end);
        at = end + mark.length();
        return value;
    }

    private String quoted(char quote) {
        StringBuilder value = new StringBuilder();
        for (; at < text.length() && text.charAt(at) != quote; at++) {
            char c = text.charAt(at);
            if (c != '\\' || at + 1 == text.length()) {
                value.append(c);
                continue;
            }
            char escaped = text.charAt(++at);
            switch (escaped) {
                case 'n' -> value.append('\n');
                case 't' -> value.append('\t');
                case 'r' -> value.append('\r');
                case '\\', '\'', '"' -> value.append(escaped);
                default -> value.append('\\').append(escaped);
            }
        }
        if (at >= text.length()) { throw mistake(String.valueOf(quote)); }
        at++;
        return value.toString();
    }
}
