package dev.hone.reward.judge.grader;

import module java.base;
import tools.jackson.databind.JsonNode;

/**
 * A text with placeholders such as {@code {{ item.answer }}} and {@code {{sample.output_json.a[0].b}}}. Inserted values
 * are not expanded again.
 */
final class Template {
    private static final int LONGEST = 200_000;
    private static final Pattern PLACE = Pattern.compile("\\{\\{(.*?)}}", Pattern.DOTALL);
    private static final Pattern PATH = Pattern.compile("(item|sample)((?:\\.[^.\\[\\]{}]+|\\[\\d{1,6}])+)");
    private static final Pattern STEP = Pattern.compile("\\.([^.\\[\\]]+)|\\[(\\d+)]");
    private static final Set<String> SAMPLE = Set.of("output_text", "output_json", "output_tools", "choices");

    private final String text;

    /**
     * @param field path of the template, for error messages
     * @throws GraderException if a placeholder is not a path into item or sample
     */
    Template(String text, String field) {
        this.text = text;
        if (text.length() > LONGEST) {
            throw new GraderException(field, field + " is longer than " + LONGEST + " characters");
        }
        Matcher place = PLACE.matcher(text);
        while (place.find()) {
            String path = place.group(1).strip();
            Matcher whole = PATH.matcher(path);
            boolean known = whole.matches() && (whole.group(1).equals("item")
                    || SAMPLE.contains(whole.group(2).substring(1).split("[.\\[]", 2)[0]));
            if (!known) {
                throw new GraderException(field, field + " has the placeholder {{" + path + "}}, expected item.COLUMN"
                        + " or sample.output_text, output_json, output_tools or choices");
            }
        }
    }

    /** @throws MissingException if the input lacks a value */
    String fill(GraderInput input) {
        Matcher place = PLACE.matcher(text);
        StringBuilder filled = new StringBuilder();
        while (place.find()) {
            place.appendReplacement(filled, Matcher.quoteReplacement(value(place.group(1).strip(), input)));
        }
        return place.appendTail(filled).toString();
    }

    private static String value(String path, GraderInput input) {
        Matcher whole = PATH.matcher(path);
        if (!whole.matches()) { throw new IllegalStateException(path); }
        JsonNode value = input.values().path(whole.group(1));
        Matcher step = STEP.matcher(whole.group(2));
        while (step.find()) {
            value = step.group(1) != null
                    ? value.path(step.group(1).strip())
                    : value.path(Integer.parseInt(step.group(2)));
        }
        if (value.isMissingNode()) { throw new MissingException(path, whole.group(1).equals("sample")); }
        return value.isString() ? value.stringValue() : value.toString();
    }

    /** The input has no value for a placeholder. */
    static final class MissingException extends RuntimeException {
        private final boolean answer;

        MissingException(String path, boolean answer) {
            super(answer ? "the answer has no " + path : "the row has no " + path, null, false, false);
            this.answer = answer;
        }

        /** Whether the value is missing in the model's answer, not in the row. */
        boolean isInAnswer() { return answer; }
    }
}
