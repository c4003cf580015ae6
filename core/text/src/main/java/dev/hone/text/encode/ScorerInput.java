package dev.hone.text.encode;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.decision.ReasoningFilter;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ReplyFormat;

/**
 * How a model with a score head reads a prompt and an answer.
 *
 * @param prefix precedes the first text
 * @param lowerCase whether texts are converted to lower case before the tokenizer reads them
 * @param systemPrompts whether the model reads system messages
 * @param skipPadding whether the last token of a row is the last one that is not the padding token, as in transformers
 * @param wholeText whether a rendered dialogue is tokenized at once, even if a token joins prompt and answer
 * @param unpooledTokens the first tokens of a row, which the pooling of a sentence model leaves out
 * @param frame a text with {@link #PROMPT} and {@link #ANSWER} that replaces the format; empty = none
 * @param tokenTypes whether the second text of a pair has its own token type, if the model has one
 */
public record ScorerInput(Format format, Mark beginToken, Mark endToken, String prefix, boolean lowerCase,
        boolean systemPrompts, boolean skipPadding, boolean wholeText, int unpooledTokens, String frame,
        boolean tokenTypes, Reasoning reasoning) {
    /** The name of the setting, and the key in {@code config.json}. */
    public static final String KEY = "scorer_input";
    /** The name of {@link #reasoning} in the setting. */
    public static final String REASONING = "reasoning";
    /** Reads rows as a language model does. Hone trained all scorers like this before it recorded their input. */
    public static final ScorerInput PLAIN = new ScorerInput(Format.TEMPLATE, Mark.AUTO, Mark.AUTO, "", false, true,
            false, false, 0, "", true, Reasoning.AUTO);
    /** The places of the texts in a frame. */
    public static final String PROMPT = "{prompt}";
    public static final String ANSWER = "{answer}";

    /** How prompt and answer become one row. */
    public enum Format {
        /** With the chat template, or as one text if there is none. */
        TEMPLATE,
        /** As the tokenizer joins two texts. */
        PAIR,
        /** As one text. */
        TEXT
    }

    /** Whether a row has a begin token, or an end token. */
    public enum Mark {
        /** As the template writes it. Plain text gets the tokenizer's tokens, and always an end token. */
        AUTO,
        /** If the tokenizer adds it to texts, or the template writes it. */
        TOKENIZER,
        ALWAYS,
        NEVER,
        /** Only for the end: line breaks after it are removed, and a missing token is appended after a blank. */
        OPENRLHF
    }

    /** Whether the model reads the reasoning before an answer; see {@link ScorerAnswers}. */
    public enum Reasoning {
        /** Rows stay as they are written, and a reward omits the reasoning. */
        AUTO,
        ALWAYS,
        NEVER
    }

    /** The values by their names in the setting. */
    public Map<String, Object> values() {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("format", name(format));
        values.put("begin_token", name(beginToken));
        values.put("end_token", name(endToken));
        values.put("prefix", prefix);
        values.put("lower_case", lowerCase);
        values.put("system_prompts", systemPrompts);
        values.put("skip_padding", skipPadding);
        values.put("whole_text", wholeText);
        values.put("unpooled_tokens", unpooledTokens);
        values.put("frame", frame);
        values.put("token_types", tokenTypes);
        values.put(REASONING, name(reasoning));
        return values;
    }

    public ScorerInput with(String name, Object value) {
        Checks checks = new Checks();
        ScorerInput changed = with(Map.of(name, value.toString()), checks);
        checks.done();
        return changed;
    }

    /** Replaces {@link #values}, and adds each invalid value to the checks. The caller handles other names. */
    public ScorerInput with(Map<String, String> changes, Checks checks) {
        Changes given = new Changes(changes, checks);
        String framing = changes.getOrDefault("frame", frame);
        checks.require(framing.isEmpty() || isFrame(framing), KEY, "frame=" + framing,
                "a text with " + PROMPT + " and then " + ANSWER + ", once each");
        return new ScorerInput(given.choice("format", List.of(Format.values())).orElse(format),
                given.choice("begin_token", List.copyOf(EnumSet.range(Mark.AUTO, Mark.NEVER))).orElse(beginToken),
                given.choice("end_token", List.of(Mark.values())).orElse(endToken),
                changes.getOrDefault("prefix", prefix), given.flag("lower_case", lowerCase),
                given.flag("system_prompts", systemPrompts), given.flag("skip_padding", skipPadding),
                given.flag("whole_text", wholeText), given.count("unpooled_tokens", unpooledTokens), framing,
                given.flag("token_types", tokenTypes),
                given.choice(REASONING, List.of(Reasoning.values())).orElse(reasoning));
    }

    /** Whether a text has the place of the prompt and then that of the answer, once each. */
    public static boolean isFrame(String text) {
        int prompt = text.indexOf(PROMPT);
        int answer = text.indexOf(ANSWER);
        return prompt >= 0 && prompt < answer && prompt == text.lastIndexOf(PROMPT)
                && answer == text.lastIndexOf(ANSWER);
    }

    /** Removes reasoning in the tags of all model families. As a constant, it would delay a classifier's start. */
    public static ReasoningFilter anyReasoning() { return ReplyFormat.DEFAULT.reasoningFilter(false); }

    /** Whether an answer of a row has reasoning, in its text or in a field. */
    public static boolean hasReasoning(Sample row) {
        return row.answers().stream().anyMatch(answer -> !anyReasoning().split(answer.text()).reasoning().isEmpty()
                || answer.messages().stream().anyMatch(turn -> !turn.reasoning().isBlank()));
    }

    /** The text that every row has in addition to its prompt and answer. */
    public String fixedText() { return prefix + frame.replace(PROMPT, "").replace(ANSWER, ""); }

    /** Reads the values of the setting. */
    public record Changes(Map<String, String> values, Checks checks) {
        public <T> Optional<T> choice(String key, List<T> choices) {
            String value = values.get(key);
            if (value == null) { return Optional.empty(); }
            Optional<T> found = choices.stream().filter(each -> name(each).equalsIgnoreCase(value.strip())).findFirst();
            checks.require(found.isPresent(), KEY, key + "=" + value,
                    "one of " + choices.stream().map(ScorerInput::name).collect(Collectors.joining(", ")));
            return found;
        }

        private boolean flag(String key, boolean otherwise) {
            return choice(key, List.of(true, false)).orElse(otherwise);
        }

        private int count(String key, int otherwise) {
            String value = values.getOrDefault(key, Integer.toString(otherwise)).strip();
            boolean valid = value.matches("\\d{1,6}");
            checks.require(valid, KEY, key + "=" + value, "a number of tokens");
            return valid ? Integer.parseInt(value) : otherwise;
        }
    }

    /** The format, and all that differs from a language model's input. */
    public String describe(boolean hasTemplate) {
        StringJoiner parts = new StringJoiner(", ");
        parts.add(format == Format.PAIR
                ? "a pair of texts"
                : format == Format.TEMPLATE && hasTemplate ? "dialogues in the chat template" : "plain text");
        if (!frame.isEmpty()) { parts.add("in the frame " + quoted(frame)); }
        if (format == Format.PAIR && frame.isEmpty() && !tokenTypes) { parts.add("without token types"); }
        if (beginToken != Mark.AUTO) { parts.add(describe(beginToken, "begin")); }
        if (endToken != Mark.AUTO) { parts.add(describe(endToken, "end")); }
        if (!prefix.isEmpty()) { parts.add("after the prefix " + quoted(prefix)); }
        if (lowerCase) { parts.add("in lower case"); }
        if (!systemPrompts) { parts.add("without system prompts"); }
        if (reasoning == Reasoning.ALWAYS) { parts.add("with reasoning"); }
        return parts.toString();
    }

    private static String quoted(String text) { return "\"" + text.replaceAll("\\R", "\\\\n") + "\""; }

    private static String describe(Mark mark, String side) {
        if (mark == Mark.OPENRLHF) { return "with the end token last, as in OpenRLHF"; }
        return (mark == Mark.NEVER ? "without the " : "with the ") + side + " token"
                + (mark == Mark.TOKENIZER ? " if the tokenizer adds one" : "");
    }

    private static String name(Object choice) { return choice.toString().toLowerCase(Locale.ROOT); }
}
