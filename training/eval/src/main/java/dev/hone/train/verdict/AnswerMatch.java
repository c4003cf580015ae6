package dev.hone.train.verdict;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.reward.RewardInput;
import dev.hone.reward.answer.AnswerGrader;
import dev.hone.reward.answer.FinalAnswer;
import dev.hone.reward.metric.Rouge;
import dev.hone.reward.metric.Scripts;
import dev.hone.reward.rule.AnswerRules;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.report.Metric;
import dev.hone.train.task.AnswerForm;
import dev.hone.train.task.Task;
import tools.jackson.databind.JsonNode;

/**
 * Finds the answer in a reply, and compares it with the answer in the data.
 *
 * @param labels all answers of the task, if they are labels
 */
public record AnswerMatch(AnswerForm form, List<String> labels) {
    /** A long answer counts as given if the reply has this much of its wording. */
    private static final double RECITED = 0.9;
    /** Answers of this mean size are sentences. UTF-8 bytes make English and Chinese comparable. */
    private static final int SENTENCE_BYTES = 48;
    private static final int SENTENCE_WORDS = 6;
    /** The number of other replies with which a reply is compared. */
    private static final int SWAPS = 16;
    private static final Pattern FENCED = Pattern.compile("(?s)```\\w*\\s(.*?)```");
    private static final Pattern NUMBER = Pattern.compile("[-+]?\\d[\\d.,]*");
    private static final AnswerGrader GRADER = new AnswerGrader(0, 0);

    static AnswerMatch of(Task task) { return of(task.answers(), task.sample()); }

    public static AnswerMatch of(List<Sample> rows) { return of(AnswerForm.of(rows), rows); }

    private static AnswerMatch of(AnswerForm form, List<Sample> rows) {
        return new AnswerMatch(form, form != AnswerForm.LABELS
                ? List.of()
                : answers(rows).map(AnswerMatch::plain).distinct().toList());
    }

    private static Stream<String> answers(List<Sample> rows) {
        return rows.stream().flatMap(row -> row.answers().stream().limit(1)).map(Passage::text);
    }

    /** {@link Metric#EXACT} if replies to these rows are right or wrong, otherwise {@link Metric#OVERLAP}. */
    public Metric metric(List<Sample> rows) {
        boolean counted = form.isSpecialist() || form == AnswerForm.SHORT && !areFree(rows)
                || answers(rows).map(ReplyFormat.DEFAULT::read).allMatch(AnswerMatch::hasResult);
        return counted ? Metric.EXACT : Metric.OVERLAP;
    }

    /** The value of a reply in one of these two metrics; NaN without an accepted answer. */
    public double grade(Metric metric, ReplyParts reply, List<ReplyParts> accepted) {
        if (accepted.isEmpty()) { return Double.NaN; }
        if (metric == Metric.OVERLAP) { return overlap(reply, accepted); }
        return accepted.stream().anyMatch(answer -> isRight(reply, answer)) ? 1 : 0;
    }

    /** Whether the answers of some rows are sentences, which have many right wordings. */
    static boolean areFree(List<Sample> rows) {
        List<String> answers = answers(rows).map(text -> ReplyFormat.DEFAULT.read(text).answer()).distinct().toList();
        String all = String.join(" ", answers);
        return all.getBytes(StandardCharsets.UTF_8).length > SENTENCE_BYTES * answers.size()
                && Scripts.words(all).size() >= SENTENCE_WORDS * answers.size();
    }

    /** Whether a reply contains one of the answers as whole words. */
    public static boolean contains(String reply, List<String> answers) {
        List<String> words = answers.stream().map(answer -> withoutPeriod(answer.strip()))
                .filter(word -> !word.isBlank()).toList();
        return !words.isEmpty() && new AnswerRules.WordList(words, List.of(), "", true)
                .score(RewardInput.text("", reply, Map.of())).total() > 0;
    }

    /** Whether a reply gives the answer, also within a sentence or a block of code. */
    boolean isRight(ReplyParts reply, ReplyParts answer) {
        if (key(reply).equals(key(answer))) { return true; }
        String text = reply.answer().strip();
        String expected = answer.text().strip();
        if (!answer.calls().isEmpty()) { return key(withText(reply, answer.text())).equals(key(answer)); }
        if (AnswerForm.isStructured(expected)) {
            return key(withText(reply, structure(text, expected)))
                    .equals(key(withText(answer, structure(expected, expected))));
        }
        if (hasResult(answer) || NUMBER.matcher(expected).matches()) {
            return GRADER.grade(text, expected) == AnswerGrader.Grade.RIGHT;
        }
        return switch (form) {
            case LABELS ->
                contains(text, List.of(expected)) && firstLabel(plain(text), plain(expected)).equals(plain(expected));
            case LONG -> overlap(reply, List.of(answer)) >= RECITED;
            case SHORT, STRUCTURED -> contains(plain(text), List.of(plain(expected)));
        };
    }

    /** Whether an answer marks its result, as in {@code #### 42}. Only the result is then graded. */
    static boolean hasResult(ReplyParts answer) { return FinalAnswer.marked(answer.text()).isPresent(); }

    /** The part of a reply that can be JSON or code. */
    private static String structure(String reply, String expected) {
        Matcher fenced = FENCED.matcher(reply);
        String text = fenced.find() ? fenced.group(1).strip() : reply;
        int from = text.indexOf(expected.charAt(0));
        int to = text.lastIndexOf(expected.charAt(expected.length() - 1));
        return json(expected).isPresent() && 0 <= from && from < to
                ? text.substring(from, to + 1)
                : text.replaceFirst(";$", "");
    }

    /** Of several labels in a reply, the first counts; of two at the same place, the longer one. */
    private String firstLabel(String reply, String expected) {
        return Stream.concat(labels.stream(), Stream.of(expected))
                .filter(label -> reply.contains(label) && contains(reply, List.of(label)))
                .min(Comparator.<String>comparingInt(label -> place(reply, label))
                        .thenComparing(label -> -label.length()))
                .orElse("");
    }

    private static int place(String reply, String label) {
        Matcher word = Pattern.compile("(?<!\\p{L})" + Pattern.quote(label) + "(?!\\p{L})").matcher(reply);
        return word.find() ? word.start() : reply.indexOf(label);
    }

    /** ROUGE-L against the most similar of some answers. */
    static double overlap(ReplyParts reply, List<ReplyParts> answers) {
        return rouge(reply, answers.stream().map(AnswerMatch::shown).toList());
    }

    private static double rouge(ReplyParts reply, List<String> answers) {
        return Rouge.best(Rouge.Kind.L, reply.answerWithCalls(), answers, false).f();
    }

    /**
     * For each prompt, the overlap of its accepted answers with its own reply, and then with the replies to other prompts. A
     * prompt without such answers has no values.
     */
    static List<double[]> overlaps(List<Measurement.Reply> replies, Function<Measurement.Reply, List<String>> answers) {
        return IntStream.range(0, replies.size()).mapToObj(own -> {
            List<String> accepted = answers.apply(replies.get(own));
            return IntStream.range(0, replies.size()).limit(accepted.isEmpty() ? 0 : 1 + SWAPS)
                    .mapToDouble(
                            offset -> rouge(replies.get((own + offset) % replies.size()).input().parts(), accepted))
                    .toArray();
        }).toList();
    }

    static String shown(ReplyParts answer) {
        return (answer.isMalformed() ? answer.text() : answer.answerWithCalls()).strip();
    }

    /**
     * A value that is equal for equal answers. JSON and calls are compared by value. Other text is compared without
     * case, repeated blanks and a final full stop; signs and other punctuation count.
     */
    static List<Object> key(ReplyParts reply) {
        List<Object> key = new ArrayList<>();
        String text = reply.text().strip();
        key.add(json(text).<Object>map(tree -> tree).orElseGet(() -> plain(text)));
        for (Message.Call call : reply.calls()) {
            key.add(call.name());
            key.add(JsonText.MAPPER.readTree(JsonText.MAPPER.writeValueAsString(call.arguments())));
        }
        return key;
    }

    private static ReplyParts withText(ReplyParts reply, String text) {
        return new ReplyParts("", text, reply.calls(), Optional.empty());
    }

    private static Optional<JsonNode> json(String text) {
        if (!text.startsWith("{") && !text.startsWith("[")) { return Optional.empty(); }
        return TryParse.json(CheckpointJson.MAPPER, text);
    }

    private static String plain(String text) {
        return withoutPeriod(text.strip()).replaceAll("\\s+", " ").toLowerCase(Locale.ROOT);
    }

    private static String withoutPeriod(String text) { return text.replaceFirst("(?<=.)[.。]$", ""); }
}
