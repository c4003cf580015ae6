package dev.hone.train.verdict;

import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.PrefixSharing;
import dev.hone.rollout.sampling.Perturbed;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import dev.hone.train.data.TrainingData;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.TeacherSettings;
import dev.hone.train.verdict.Measurement.Metric;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Measures a policy on rows from files: its answers, its loss, or which answer of a pair it prefers. */
public final class PolicyProbe implements TaskProbe {
    /** Enough of a long answer to see a collapse. */
    private static final int NEW_TOKENS = 64;
    private static final int SHORT_LIMIT = 256;
    private static final int REPLIES = 16;
    /** Rows whose loss accompanies short answers, if a quarter of the budget allows it. */
    private static final int LOSS_ROWS = 8;

    private final GreedyReplies model;
    private final Decoder policy;
    private final JobSettings settings;
    private final CheckRows rows;
    private final RowQuestions questions;

    public PolicyProbe(GreedyReplies model, TrainingData data, JobSettings settings) {
        this.model = model;
        this.policy = model.policy();
        this.settings = settings;
        this.rows = CheckRows.of(data, settings, policy);
        this.questions = new RowQuestions(model, rows, settings.data().maxLength());
    }

    @Override
    public boolean isSpecialist() { return rows.kind() == DataKind.DEMONSTRATIONS && questions.areSpecial(); }

    @Override public double trainedTokens() { return rows.trained(); }

    @Override public Supplier<Measurement> open(CheckBudget budget) {
        Optional<TeacherSettings> teacher = settings.find(TeacherSettings.class);
        if (rows.kind() == DataKind.DEMONSTRATIONS && questions.areShort()) { return shortAnswers(budget); }
        int limit = Math.min(NEW_TOKENS, teacher.map(TeacherSettings::maxNewTokens).orElse(NEW_TOKENS));
        int wanted = settings.run().verdictJudge().isEmpty()
                ? Math.max(REPLIES, settings.run().samples())
                : Integer.MAX_VALUE;
        int replies = Math.min(wanted, budget.times(0.45).rows(rows.trained(), questions.cost(limit)));
        CheckBudget rest = budget.after(rows.trained(), replies * questions.cost(limit));
        List<Example> read = rows.first(rest.requireRows(rows.trained(), rows.cost(policy)));
        Runnable guard = budget.guard();
        return () -> new Measurement(rows.kind() == DataKind.DEMONSTRATIONS ? Metric.LOSS : Metric.PREFERENCE,
                rows.heldOut(),
                values(read, guard), questions.ask(replies, limit, false, guard), List.of());
    }

    /** The loss on a few rows shows a gain or damage if the right answers are too few to show it. */
    private Supplier<Measurement> shortAnswers(CheckBudget budget) {
        double cost = rows.cost(policy);
        List<Example> read = rows.first(Math.max(budget.times(0.12).rows(rows.trained(), cost),
                Math.min(LOSS_ROWS, budget.times(0.25).rows(rows.trained(), cost))));
        int count = budget.after(rows.trained(), read.size() * cost)
                .requireRows(rows.trained(), questions.cost(SHORT_LIMIT));
        return () -> {
            double[] losses = losses(read, budget.guard());
            List<Measurement.Reply> replies = questions.ask(count, SHORT_LIMIT, true, budget.guard());
            return new Measurement(Metric.EXACT, rows.heldOut(), questions.grade(replies), replies, List.of())
                    .with(Metric.LOSS, losses);
        };
    }

    private Map<Metric, double[]> values(List<Example> read, Runnable guard) {
        if (rows.kind() == DataKind.DEMONSTRATIONS) { return Map.of(Metric.LOSS, losses(read, guard)); }
        if (rows.kind() != DataKind.PREFERENCES) { return Map.of(Metric.PREFERENCE, unpaired(read, guard)); }
        double[] sums = logProbs(read.stream().flatMap(pair -> Stream.of(pair.sequence(0), pair.sequence(1))).toList(),
                guard);
        return Map.of(Metric.LENGTH_GAP, CheckRows.lengthGaps(read), Metric.PREFERENCE,
                IntStream.range(0, read.size()).mapToDouble(i -> CheckRows.win(sums[2 * i], sums[2 * i + 1]))
                        .toArray());
    }

    /** Pairs the better half of the rows with the worse half. Their prompts can differ, so it compares means per token. */
    private double[] unpaired(List<Example> read, Runnable guard) {
        Label label = rows.kind() == DataKind.JUDGED ? Label.DESIRABLE : Label.SCORE;
        double[] labels = read.stream().mapToDouble(row -> row.numbers(label).getFirst()).toArray();
        double mean = Arrays.stream(labels).average().orElse(0);
        int[] good = IntStream.range(0, labels.length).filter(i -> labels[i] > mean).toArray();
        int[] bad = IntStream.range(0, labels.length).filter(i -> labels[i] <= mean).toArray();
        double[] losses = losses(read, guard);
        return IntStream.range(0, Math.min(good.length, bad.length))
                .mapToDouble(i -> CheckRows.win(-losses[good[i]], -losses[bad[i]])).toArray();
    }

    private double[] losses(List<Example> read, Runnable guard) {
        List<Encoded> sequences = read.stream().map(row -> row.sequence(0)).toList();
        double[] sums = logProbs(sequences, guard);
        return IntStream.range(0, sums.length).mapToDouble(i -> -sums[i] / sequences.get(i).trainedTokens()).toArray();
    }

    /** The sum over the trained tokens of each sequence. A policy with Q heads adds its advantages, as in sampling. */
    private double[] logProbs(List<Encoded> sequences, Runnable guard) {
        PrefixSharing sharing = PrefixSharing.inference(policy);
        double[] sums = new double[sequences.size()];
        List<Packed> packed = sequences.stream().map(row -> Packer.batch(List.of(row))).toList();
        int most = CheckBudget.MICROBATCH + sequences.stream().mapToInt(Encoded::length).min().orElse(0);
        for (List<Integer> part : sharing.cut(IntStream.range(0, sums.length).boxed().toList(), packed::get, most)) {
            guard.run();
            try (Scope scope = Scope.open()) {
                double[] tokens = tokenScores(
                        sharing.input(Packer.batch(part.stream().map(sequences::get).toList()), policy));
                int from = 0;
                for (int row : part) {
                    int to = from + sequences.get(row).trainedTokens();
                    sums[row] = Arrays.stream(tokens, from, to).sum();
                    from = to;
                }
            }
        }
        return sums;
    }

    private double[] tokenScores(TokenBatch batch) {
        Tape tape = Tape.inference();
        Tensor hidden = policy.hidden(tape, batch, ForwardOptions.PLAIN);
        double[] scores = policy.head().logProbs(tape, hidden, batch).toDoubles();
        if (model.constraint() instanceof Perturbed perturbed) {
            double[] targets = perturbed.heads().targets(hidden, batch).toDoubles();
            double[] values = perturbed.heads().values(tape, hidden).toDoubles();
            int[] states = batch.rowMap().predicting();
            for (int i = 0; i < Math.min(states.length, scores.length); i++) {
                scores[i] += targets[i] - values[states[i]];
            }
        }
        return scores;
    }
}
