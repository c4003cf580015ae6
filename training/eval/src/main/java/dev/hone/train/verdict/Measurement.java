package dev.hone.train.verdict;

import module java.base;

import dev.hone.reward.RewardInput;
import dev.hone.rollout.StopReason;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.train.data.PromptRow;
import dev.hone.train.report.Metric;

/**
 * The results of a model or an {@link Alternative} on the rows of a check.
 *
 * @param task the metric that decides
 * @param values of each row, or of each reply if {@link Metric#isOfReplies}; NaN if there is none
 * @param replies greedy completions, or sampled ones for {@link Metric#REWARD}
 * @param samples further completions at temperature 1
 * @param scored texts with their scores, if the model generates no text
 * @param general replies to the general questions
 * @param sources of the values that belong to no reply; empty if each row has its own prompt
 * @param greedy further completions for {@link Shortcuts}, if the replies are sampled
 */
public record Measurement(Metric task, Map<Metric, double[]> values, List<Reply> replies, List<Reply> samples,
        List<Scored> scored, List<GeneralQuestions.Reply> general, List<Source> sources, List<Reply> greedy) {
    static final Measurement NONE = new Measurement(Metric.ACCURACY, Map.of(), List.of());

    /** @param prompt equal for rows that are not independent */
    record Source(Object prompt, Origin origin) {}

    /**
     * A completion.
     *
     * @param row equal for completions of the same prompt or dialogue
     * @param expected empty if the row has no answer
     * @param truncated whether it reached a limit that leaves room for a good answer
     * @param input for a second judge
     * @param accepted all good answers that the rows have for the prompt
     */
    public record Reply(int row, String prompt, String expected, boolean truncated, RewardInput input,
            List<String> accepted, Origin origin) {
        public static Reply of(int row, Sample asked, String prompt, RewardInput input) {
            return new Reply(row, prompt, asked.expected(), input.stop() == StopReason.LENGTH, input,
                    asked.expected().isEmpty() ? List.of() : ExpectedAnswer.texts(asked.expected()), asked.origin());
        }

        /** The prompt for a page, without a system message that the first reply there has shown. */
        public String shown(Reply first) {
            List<Message> turns = turns();
            boolean known = !equals(first) && turns.size() > 1 && turns.getFirst().role() == Role.SYSTEM
                    && turns.getFirst().equals(first.turns().getFirst());
            return known ? PromptRow.dialogue(turns.subList(1, turns.size())) : prompt;
        }

        List<Message> turns() { return input.messages().isEmpty() ? List.of(Message.user(prompt)) : input.messages(); }

        public String text() { return input.completion().strip(); }

        /** The text without its reasoning. A malformed reply counts as a whole. */
        public String answer() { return input.parts().isMalformed() ? text() : input.answerWithCalls().strip(); }
    }

    /** A text with its label, and the class or the score that the model gives it. */
    public record Scored(String text, String expected, String score) {}

    public Measurement(Metric task, Map<Metric, double[]> values, List<Reply> replies) {
        this(task, values, replies, List.of(), List.of());
    }

    public Measurement(Metric task, Map<Metric, double[]> values, List<Reply> replies, List<Reply> samples,
            List<Scored> scored) {
        this(task, values, replies, samples, scored, List.of(), List.of(), List.of());
    }

    /** Empty if the metric was not measured. */
    public double[] of(Metric metric) { return values.getOrDefault(metric, new double[0]); }

    public Measurement with(Metric metric, double[] rows) {
        Map<Metric, double[]> all = new HashMap<>(values);
        all.put(metric, rows);
        return new Measurement(task, all, replies, samples, scored, general, sources, greedy);
    }

    Measurement from(List<Source> rows) {
        return new Measurement(task, values, replies, samples, scored, general, rows, greedy);
    }

    Measurement withGreedy(List<Reply> answers) {
        return new Measurement(task, values, replies, samples, scored, general, sources, answers);
    }

    Measurement showing(List<Scored> examples) {
        return new Measurement(task, values, replies, samples, examples, general, sources, greedy);
    }

    /** The same measurement, if its replies are the classes of a classifier. */
    public Measurement ofClassifier() {
        return showing(
                replies.stream().map(reply -> new Scored(reply.prompt(), reply.expected(), reply.text())).toList())
                .from(replies.stream().map(reply -> new Source(reply.row(), reply.origin())).toList());
    }

    /** The places of all measured rows. */
    Set<Origin> origins() {
        return Stream.concat(replies.stream().map(Reply::origin), sources.stream().map(Source::origin))
                .collect(Collectors.toSet());
    }

    /**
     * The task's results for some rows, without examples.
     *
     * @param rows a measurement of the same rows that has their origins
     */
    Measurement only(Measurement rows, Predicate<Origin> wanted) {
        int[] asked = IntStream.range(0, rows.replies.size()).filter(i -> wanted.test(rows.replies.get(i).origin()))
                .toArray();
        int[] read = IntStream.range(0, rows.sources.size()).filter(i -> wanted.test(rows.sources.get(i).origin()))
                .toArray();
        Map<Metric, double[]> kept = new EnumMap<>(Metric.class);
        values.forEach((metric, all) -> kept.put(metric, IntStream.of(metric.isOfReplies() ? asked : read)
                .filter(i -> i < all.length).mapToDouble(i -> all[i]).toArray()));
        kept.remove(Metric.GENERAL);
        return new Measurement(task, kept, part(replies, asked), part(samples, asked), List.of(), List.of(),
                part(sources, read), List.of());
    }

    private static <T> List<T> part(List<T> all, int[] places) {
        return IntStream.of(places).filter(i -> i < all.size()).mapToObj(all::get).toList();
    }

    /** A key that is equal for the values of one prompt. */
    Object prompt(Metric metric, int index) {
        if (metric.isOfReplies()) { return replies.isEmpty() ? index : replies.get(index).row(); }
        return metric == Metric.GENERAL || sources.isEmpty() ? index : sources.get(index).prompt();
    }

    Measurement withGeneral(List<GeneralQuestions.Reply> answered) {
        return new Measurement(task, values, replies, samples, scored, answered, sources, greedy).with(Metric.GENERAL,
                GeneralQuestions.scores(answered));
    }

    /** The mean of a metric; 0 if it was not measured. */
    double mean(Metric metric) { return Arrays.stream(of(metric)).filter(Double::isFinite).average().orElse(0); }

    /** The mean of the task's metric, negated if lower is better. */
    public OptionalDouble score() {
        return Arrays.stream(of(task)).filter(Double::isFinite).map(value -> task.sign() * value).average();
    }
}
