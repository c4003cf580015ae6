package dev.hone.reward.judge.label;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.text.data.Sample;

/**
 * Labels answers with a judge: a score for one answer, a preference for two, scores for more. Each row names the judge.
 * If the data already has labels, they are compared with the judge's.
 */
public final class Labeller {
    private static final int ROWS = 64;
    /** Maximum number of single answers to compare with each other, enough for a stable agreement. */
    private static final int COMPARED = 2000;

    private final JudgeReward judge;
    private final List<List<Agreement.Rated>> groups = new ArrayList<>();
    private final List<Agreement.Rated> singles = new ArrayList<>();
    private final Map<String, Integer> left = new TreeMap<>();
    private int rows;
    private boolean scored;

    public Labeller(JudgeReward judge) { this.judge = judge; }

    /**
     * Labels samples. All of them are checked before the judge gets the first one.
     *
     * @param samples from {@link dev.hone.text.data.Dataset#readAny}
     * @param out receives each labelled row in the training format
     * @throws dev.hone.text.DataException for a row without a prompt or an answer
     * @throws JudgeException if the judge scores none of the first rows
     */
    public void label(List<Sample> samples, Consumer<Map<String, Object>> out) {
        samples.stream().map(AnsweredRow::of).toList().stream().gather(Gatherers.windowFixed(ROWS))
                .forEach(batch -> judge(batch, out));
    }

    private void judge(List<AnsweredRow> batch, Consumer<Map<String, Object>> out) {
        List<Score> scores = judge.scoreAll(batch.stream().flatMap(row -> row.inputs().stream()).toList(),
                IntStream.range(0, batch.size()).boxed()
                        .flatMap(row -> Collections.nCopies(batch.get(row).answers().size(), row).stream()).toList());
        int at = 0;
        for (AnsweredRow row : batch) {
            List<Score> rowScores = scores.subList(at, at + row.answers().size());
            at += row.answers().size();
            Optional<Score> unusable = rowScores.stream().filter(score -> !score.usable()).findFirst();
            if (unusable.isPresent()) {
                left.merge(unusable.get() instanceof Score.Unusable(String reason) ? reason : "", 1, Integer::sum);
                continue;
            }
            scored = true;
            compare(row, rowScores);
            Map<String, Object> labelled = labelled(row, rowScores.stream().map(Score::total).toList());
            if (labelled.isEmpty()) {
                left.merge("the judge found a tie", 1, Integer::sum);
            } else {
                rows++;
                labelled.put("labelled_by", judge.settings().label());
                out.accept(labelled);
            }
        }
        if (!scored && !batch.isEmpty()) {
            throw new JudgeException("scored none of the first " + batch.size() + " rows", left);
        }
    }

    private void compare(AnsweredRow row, List<Score> scores) {
        List<Agreement.Rated> rated = IntStream.range(0, row.given().size())
                .mapToObj(i -> new Agreement.Rated(row.given().get(i), scores.get(i).total())).toList();
        if (rated.size() > 1) {
            groups.add(rated);
        } else if (singles.size() < COMPARED) { singles.addAll(rated); }
    }

    private static Map<String, Object> labelled(AnsweredRow row, List<Double> scores) {
        Map<String, Object> labelled = new LinkedHashMap<>(Map.of("prompt", row.prompt()));
        if (scores.size() == 1) {
            labelled.put("completion", row.answers().getFirst());
            labelled.put("score", scores.getFirst());
        } else if (scores.size() == 2) {
            if (scores.get(0).equals(scores.get(1))) { return new LinkedHashMap<>(); }
            int better = scores.get(0) > scores.get(1) ? 0 : 1;
            labelled.put("chosen", row.answers().get(better));
            labelled.put("rejected", row.answers().get(1 - better));
        } else {
            labelled.put("responses", row.answers());
            labelled.put("scores", scores);
        }
        return labelled;
    }

    /** Number of labelled rows. */
    public int rows() { return rows; }

    /** Number of rows without a label, by reason. */
    public Map<String, Integer> left() { return Collections.unmodifiableMap(left); }

    /** Agreement with the labels in the data; empty if the data has no labels. */
    public Optional<Agreement> agreement() {
        List<List<Agreement.Rated>> all = new ArrayList<>(groups);
        if (singles.size() > 1) { all.add(singles); }
        return Optional.of(Agreement.of(all)).filter(agreement -> agreement.pairs() > 0);
    }
}
