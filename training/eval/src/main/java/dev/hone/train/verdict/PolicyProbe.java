package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.RowKind;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.PrefixSharing;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Perturbed;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.LossMode;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import dev.hone.train.loop.Subject;
import dev.hone.train.report.Metric;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.TeacherSettings;
import dev.hone.train.task.AnswerForm;
import dev.hone.train.task.Task;

/** Measures a policy on rows from files: its answers, its loss, or which answer of a pair it prefers. */
final class PolicyProbe implements TaskProbe {
    /** The longest answer that a check waits for. */
    private static final int ANSWER_TOKENS = 1024;
    /** Enough of a continued text to see a collapse. */
    private static final int TEXT_TOKENS = 64;
    /** Enough replies to see a collapse. */
    private static final int REPLIES = 24;
    /** Rows whose loss accompanies counted answers, if a quarter of the budget allows it. */
    private static final int LOSS_ROWS = 8;

    private final Subject.Policy subject;
    private final JobSettings settings;
    private final Task task;
    private final Runnable guard;
    private final CheckRows rows;
    private final RowQuestions questions;
    /** The metric that decides. */
    private final Metric metric;
    /** How greedy replies are graded. */
    private final Set<Metric> grades = EnumSet.noneOf(Metric.class);
    private final int limit;
    private List<Example> read = List.of();
    private int asked;

    PolicyProbe(Subject.Policy subject, JobSettings settings, Task task, Runnable guard) {
        this.subject = subject;
        this.settings = settings;
        this.task = task;
        this.guard = guard;
        this.rows = CheckRows.of(subject.data(), settings, subject.policy());
        boolean demonstrations = rows.kind() == DataKind.DEMONSTRATIONS;
        this.questions = new RowQuestions(writer(subject.policy()), rows, task,
                demonstrations && subject.data().learned() != LossMode.COMPLETION_ONLY,
                settings.data().window(settings.text()));
        boolean answers = questions.haveAnswers(demonstrations ? Integer.MAX_VALUE : ANSWER_TOKENS);
        boolean facts = rows() == RowKind.FACTS;
        if (demonstrations && answers) {
            boolean counted = task.answers().isSpecialist() || facts || questions.haveResults();
            boolean fixed = task.answers() == AnswerForm.SHORT && (task.facts() || !AnswerMatch.areFree(task.sample()));
            if ((counted || fixed) && questions.haveAnswers(ANSWER_TOKENS)) { grades.add(Metric.EXACT); }
            if (!counted || grades.isEmpty()) { grades.add(Metric.OVERLAP); }
        }
        this.metric = !demonstrations ? Metric.PREFERENCE : grades.contains(Metric.EXACT) ? Metric.EXACT : Metric.LOSS;
        int distilled = settings.find(TeacherSettings.class).map(TeacherSettings::maxNewTokens).orElse(ANSWER_TOKENS);
        this.limit = metric == Metric.EXACT
                ? ANSWER_TOKENS
                : Math.min(distilled, answers ? ANSWER_TOKENS : TEXT_TOKENS);
    }

    private ReplyWriter writer(Decoder model) { return writer(model, subject.data().modelText()); }

    private ReplyWriter writer(Decoder model, ModelText text) {
        return task.schema().isPresent()
                ? ReplyWriter.of(model, text, task.schema(), guard)
                : new ReplyWriter(model, text, sampling(model), false, guard);
    }

    private LogitsProcessor sampling(Decoder model) {
        return model.equals(subject.policy()) ? subject.sampling() : LogitsProcessor.NONE;
    }

    @Override public Optional<Task> task() { return Optional.of(task); }

    @Override
    public RowKind rows() { return rows.source() == RowKind.TRAINED && task.facts() ? RowKind.FACTS : rows.source(); }

    @Override public HeldOutQuestions questions() { return questions.stored(metric == Metric.EXACT, limit); }

    @Override public double trainedTokens() { return rows.trained(); }

    @Override public void plan(CheckBudget budget) {
        double trained = rows.trained();
        double cost = rows.cost(subject.policy());
        double answering = questions.cost(limit);
        if (metric == Metric.EXACT) {
            read = rows.first(Math.max(budget.times(0.12).rows(trained, cost),
                    Math.min(LOSS_ROWS, budget.times(0.25).rows(trained, cost))));
            asked = budget.after(trained, read.size() * cost).requireRows(trained, answering);
            return;
        }
        boolean graded = !grades.isEmpty();
        double work = rows.kind() == DataKind.PREFERENCES ? 2 * answering : answering;
        int wanted = graded || !settings.run().verdictJudge().isEmpty()
                ? rows.samples().size()
                : Math.max(REPLIES, settings.run().samples());
        asked = Math.min(wanted, budget.times(graded ? 0.65 : 0.45).rows(trained, work));
        read = rows.first(budget.after(trained, asked * work).requireRows(trained, cost));
    }

    @Override public Measurement measure(Model measured) {
        Decoder model = (Decoder) measured.backbone();
        ReplyWriter writer = writer(model);
        Map<Metric, double[]> values = new HashMap<>(probabilities(model));
        List<Measurement.Reply> replies = questions.ask(writer, asked, limit, Sampling.GREEDY);
        values.putAll(questions.grade(replies, grades));
        List<Measurement.Reply> samples = List.of();
        if (rows.kind() == DataKind.PREFERENCES) {
            samples = questions.ask(writer, asked, limit, Sampling.of(1, 0));
            values.putAll(questions.grade(samples, Set.of(Metric.OVERLAP)));
            values.put(Metric.SURPRISE, samples.stream().mapToDouble(PolicyProbe::surprise).toArray());
        }
        boolean unpaired = metric == Metric.PREFERENCE && rows.kind() != DataKind.PREFERENCES;
        return new Measurement(metric, values, replies, samples, List.of())
                .from((unpaired ? half(true) : IntStream.range(0, read.size())).mapToObj(rows::source).toList());
    }

    /** Only replies can be compared, because the loss depends on the tokens. */
    @Override public Optional<Measurement> measureOther(Decoder model, ModelText text) {
        if (grades.isEmpty()) { return Optional.empty(); }
        List<Measurement.Reply> replies = questions.askAnew(writer(model, text), asked, limit);
        return Optional.of(new Measurement(metric, questions.grade(replies, grades), replies));
    }

    private static double surprise(Measurement.Reply sample) {
        float[] logProbs = sample.input().logProbs();
        return -IntStream.range(0, logProbs.length).mapToDouble(i -> logProbs[i]).average().orElse(Double.NaN);
    }

    @Override public Map<Alternative, Measurement> alternatives(Model initial, Measurement measured) {
        if (grades.isEmpty()) { return Map.of(); }
        Map<Alternative, Map<Metric, double[]>> values = new HashMap<>(questions.lookUps(asked, grades));
        questions
                .fewShot(writer((Decoder) initial.backbone()), Math.max(Math.min(asked, REPLIES), asked / 2), limit,
                        grades)
                .ifPresent(found -> values.put(Alternative.FEW_SHOT, found));
        Map<Alternative, Measurement> all = new EnumMap<>(Alternative.class);
        values.forEach((alternative, found) -> all.put(alternative, new Measurement(metric, found, List.of())));
        return all;
    }

    /** Pairs are compared by their mean loss per token, because the shorter answer nearly always has the lower sum. */
    private Map<Metric, double[]> probabilities(Decoder model) {
        if (rows.kind() != DataKind.PREFERENCES) {
            double[] losses = losses(model, read.stream().map(row -> row.sequence(0)).toList());
            return rows.kind() == DataKind.DEMONSTRATIONS
                    ? Map.of(Metric.LOSS, losses)
                    : Map.of(Metric.PREFERENCE, unpaired(losses));
        }
        double[] both = losses(model,
                read.stream().flatMap(pair -> Stream.of(pair.sequence(0), pair.sequence(1))).toList());
        return Map.of(Metric.LENGTH_GAP, CheckRows.lengthGaps(read),
                Metric.LOSS, IntStream.range(0, read.size()).mapToDouble(i -> both[2 * i]).toArray(),
                Metric.PREFERENCE, IntStream.range(0, read.size())
                        .mapToDouble(i -> CheckRows.win(-both[2 * i], -both[2 * i + 1])).toArray());
    }

    /** The rows whose label is above the mean, or the others. */
    private IntStream half(boolean better) {
        Label label = rows.kind() == DataKind.JUDGED ? Label.DESIRABLE : Label.SCORE;
        double[] labels = read.stream().mapToDouble(row -> row.numbers(label).getFirst()).toArray();
        double mean = Arrays.stream(labels).average().orElse(0);
        return IntStream.range(0, labels.length).filter(i -> (labels[i] > mean) == better);
    }

    /** Pairs the better half of the rows with the worse half. */
    private double[] unpaired(double[] losses) {
        int[] good = half(true).toArray();
        int[] bad = half(false).toArray();
        return IntStream.range(0, Math.min(good.length, bad.length))
                .mapToDouble(i -> CheckRows.win(-losses[good[i]], -losses[bad[i]])).toArray();
    }

    /** The mean over the trained tokens of each sequence. A policy with Q heads adds its advantages, as in sampling. */
    private double[] losses(Decoder model, List<Encoded> sequences) {
        PrefixSharing sharing = PrefixSharing.inference(model);
        double[] losses = new double[sequences.size()];
        List<Packed> packed = sequences.stream().map(row -> Packer.batch(List.of(row))).toList();
        int most = CheckBudget.MICROBATCH + sequences.stream().mapToInt(Encoded::length).min().orElse(0);
        for (List<Integer> part : sharing.cut(IntStream.range(0, losses.length).boxed().toList(), packed::get, most)) {
            guard.run();
            try (Scope scope = Scope.open()) {
                double[] tokens = tokenScores(model,
                        sharing.input(Packer.batch(part.stream().map(sequences::get).toList()), model));
                int from = 0;
                for (int row : part) {
                    int to = from + sequences.get(row).trainedTokens();
                    losses[row] = -Arrays.stream(tokens, from, to).sum() / (to - from);
                    from = to;
                }
            }
        }
        return losses;
    }

    private double[] tokenScores(Decoder model, TokenBatch batch) {
        Tape tape = Tape.inference();
        Tensor hidden = model.hidden(tape, batch, ForwardOptions.PLAIN);
        double[] scores = model.head().logProbs(tape, hidden, batch).toDoubles();
        if (sampling(model) instanceof Perturbed perturbed) {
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
