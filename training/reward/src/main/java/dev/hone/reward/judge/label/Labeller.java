package dev.hone.reward.judge.label;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Rewards;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.text.DataException;
import dev.hone.text.data.Sample;

/**
 * Labels answers with a judge or another reward: a score for one answer, a preference for two, scores for more.
 * Each row names the judge. If the data already has labels, they are compared with the judge's.
 */
public final class Labeller {
    private static final int ROWS = 64;
    private static final String TIE = "the judge found a tie";

    private final NamedReward reward;
    private final JudgeReport report = new JudgeReport();
    private final Map<String, Integer> left = new TreeMap<>();
    private int rows;
    private boolean scored;
    private boolean preferences;

    public Labeller(NamedReward reward) { this.reward = reward; }

    private Optional<JudgeReward> judge() {
        return reward.function() instanceof JudgeReward judge ? Optional.of(judge) : Optional.empty();
    }

    /**
     * Labels samples. All of them are checked before the judge gets the first one. For a judge of pairs, rows with
     * the same prompt and a single answer become one row.
     *
     * @param samples from a reading with {@link dev.hone.text.data.ReadMode#ANY_KIND}
     * @param out receives each labelled row in the training format
     * @throws DataException for a row without a prompt or an answer
     * @throws JudgeException if the judge scores none of the first rows, or if its service keeps failing
     */
    public void label(List<Sample> samples, Consumer<Map<String, Object>> out) {
        List<AnsweredRow> read = samples.stream().map(AnsweredRow::of).toList();
        boolean compares = judge().filter(judge -> judge.settings().mode() == JudgeReward.Mode.PAIRS).isPresent();
        List<List<AnsweredRow>> batches = (compares ? AnsweredRow.grouped(read) : read).stream()
                .gather(Gatherers.windowFixed(ROWS)).toList();
        preferences |= samples.stream().anyMatch(sample -> !sample.answers().isEmpty());
        judge().ifPresent(
                judge -> judge.plan(batches.stream().flatMap(batch -> judge.requests(inputs(batch), groups(batch)))));
        batches.forEach(batch -> judge(batch, out));
    }

    /**
     * Judges labelled samples, and returns the {@link #summary}.
     *
     * @throws DataException if the samples have no labels, before the judge gets the first one
     */
    public List<Notice> test(List<Sample> samples) {
        List<Sample> labelled = samples.stream().filter(sample -> !AnsweredRow.of(sample).given().isEmpty()).toList();
        if (labelled.isEmpty()) {
            throw new DataException("the judge's test_data has no labels: expected prompt, chosen and rejected");
        }
        label(labelled, _ -> {});
        left.remove(TIE); // ties count in the agreement
        return summary();
    }

    /** A pair of equal answers is a tie in every mode, without a request. */
    private static boolean isTie(AnsweredRow row) {
        return row.answers().size() == 2 && row.inputs().stream()
                .map(input -> List.of(input.completion().strip(), input.answerWithCalls().strip())).distinct()
                .count() == 1;
    }

    private static List<RewardInput> inputs(List<AnsweredRow> batch) {
        return batch.stream().filter(row -> !isTie(row)).flatMap(row -> row.inputs().stream()).toList();
    }

    private static List<Integer> groups(List<AnsweredRow> batch) {
        return IntStream.range(0, batch.size()).filter(row -> !isTie(batch.get(row))).boxed()
                .flatMap(row -> Collections.nCopies(batch.get(row).answers().size(), row).stream()).toList();
    }

    private static List<Score> next(AnsweredRow row, Iterator<Score> scores) {
        return row.answers().stream().map(_ -> isTie(row) ? Score.of(0.5) : scores.next()).toList();
    }

    private JudgeReward.Judged scores(List<AnsweredRow> batch) {
        return judge().map(judge -> judge.judge(inputs(batch), groups(batch))).orElseGet(() -> {
            List<Score> scores = Rewards.of(reward).score(inputs(batch)).totals();
            return new JudgeReward.Judged(scores, scores, List.of());
        });
    }

    private void judge(List<AnsweredRow> batch, Consumer<Map<String, Object>> out) {
        JudgeReward.Judged judged = scores(batch);
        judged.verdicts().forEach(report::add);
        Iterator<Score> scores = judged.scores().iterator();
        Iterator<Score> written = judged.written().iterator();
        for (AnsweredRow row : batch) {
            List<Score> rowScores = next(row, scores);
            List<Score> rowWritten = next(row, written);
            Optional<Score> unusable = rowScores.stream().filter(score -> !score.usable()).findFirst();
            if (unusable.isPresent()) {
                left.merge(unusable.get() instanceof Score.Unusable(String reason) ? reason : "", 1, Integer::sum);
                continue;
            }
            scored |= !isTie(row);
            report.add(row.messages(), IntStream.range(0, row.given().size())
                    .mapToObj(i -> new Agreement.Rated(row.given().get(i), rowScores.get(i).total(),
                            rowWritten.get(i).total(), row.answers().get(i).text().length()))
                    .toList());
            Map<String, Object> labelled = labelled(row, rowScores.stream().map(Score::total).toList());
            if (labelled.isEmpty()) {
                left.merge(TIE, 1, Integer::sum);
            } else {
                rows++;
                FurtherColumns.addTo(labelled, FurtherColumns.of(row.asked()));
                labelled.put("labelled_by", judge().map(judge -> judge.settings().label()).orElse(reward.name()));
                out.accept(labelled);
            }
        }
        if (!scored && !judged.scores().isEmpty()) {
            throw new JudgeException("scored none of the first " + batch.size() + " rows", left);
        }
    }

    private static Map<String, Object> labelled(AnsweredRow row, List<Double> scores) {
        Map<String, Object> labelled = new LinkedHashMap<>(Map.of("prompt", row.prompt()));
        if (scores.size() == 1) {
            labelled.put("completion", row.written().getFirst());
            labelled.put("score", scores.getFirst());
        } else if (scores.size() == 2) {
            if (scores.get(0).equals(scores.get(1))) { return new LinkedHashMap<>(); }
            int better = scores.get(0) > scores.get(1) ? 0 : 1;
            labelled.put("chosen", row.written().get(better));
            labelled.put("rejected", row.written().get(1 - better));
        } else {
            labelled.put("responses", row.written());
            labelled.put("scores", scores);
        }
        return labelled;
    }

    /** Number of labelled rows. */
    public int rows() { return rows; }

    /** Number of rows without a label, by reason. */
    public Map<String, Integer> left() { return Collections.unmodifiableMap(left); }

    /** Agreement with the labels in the data; empty if the data has no labels. */
    public Optional<Agreement> agreement() { return report.agreement(); }

    /** The rows without a label, and the test of the judge. */
    public List<Notice> summary() {
        return Stream.concat(
                left.entrySet().stream().map(each -> Notice.info(each.getValue() + " left out: " + each.getKey())),
                report.notices(preferences).stream()).toList();
    }
}
