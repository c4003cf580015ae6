package dev.hone.train.verdict;

import dev.hone.train.report.NoVerdictException;
import dev.hone.train.report.RowKind;
import dev.hone.config.io.Notice;
import dev.hone.config.io.RowList;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Score;
import dev.hone.reward.answer.AnswerGrader;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.data.Sample;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.data.RowGroups;
import dev.hone.train.offline.SpoiledWins;
import dev.hone.train.online.RewardedPolicy;
import dev.hone.train.online.collect.CachedSource;
import dev.hone.train.online.collect.LocalSource;
import dev.hone.train.online.collect.RewardFunctions;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.collect.RolloutGroup;
import dev.hone.train.online.collect.RolloutSampling;
import dev.hone.train.report.Metric;
import dev.hone.train.task.Task;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.IntStream;

/** Measures the rewards and costs of new completions. Both models get the same prompts and the same random draws. */
final class RewardProbe implements TaskProbe {
    private static final int TOGETHER = 64;
    /** Later measurements ask more prompts in one call, because each call waits for its longest completion. */
    static final int TOGETHER_LATER = 2 * TOGETHER;
    static final int MOST_PER_PROMPT = 8;
    /** The rows among which the commonest expected answer is sought. */
    private static final int MOST_COUNTED = 20_000;

    private final RewardedPolicy subject;
    private final Task task;
    private final boolean asksGreedily;
    private final Runnable guard;
    private final RowKind source;
    private final List<PromptRow> prompts;
    private final double promptTokens;
    /** The completions of a prompt share its tokens in training. */
    private final double trainedPromptTokens;
    private final int limit;
    /** The first measurement decides the number of completions. */
    private int completions;
    private Optional<CheckBudget> unspent = Optional.empty();
    private Optional<String> constantAnswer = Optional.empty();

    /** @param hasPreferred whether the run names the preferred answers to its prompts */
    RewardProbe(RewardedPolicy subject, Task task, boolean hasPreferred, Runnable guard) {
        this.subject = subject;
        this.task = task;
        this.asksGreedily = hasPreferred && subject.collector().episodes().isEmpty() && task.schema().isEmpty();
        this.guard = guard;
        PromptText text = subject.text();
        List<PromptRow> all = text.evaluation().isEmpty() ? text.training() : text.evaluation();
        CheckRows.Selection kept = CheckRows.select(CheckBudget.draw(all.size()), !text.evaluation().isEmpty(),
                i -> all.get(i).prompt(), training());
        this.source = kept.source();
        this.prompts = kept.of(all::get);
        this.promptTokens = prompts.stream().mapToInt(row -> row.ids().length).average().orElse(1);
        this.trainedPromptTokens = promptTokens / subject.samples();
        this.limit = subject.collector().sampling().settings().maxCompletionLength();
    }

    private List<Sample> training() { return RowList.map(subject.text().training(), PromptRow::prompt); }

    /** Has the run's rewards and sampling, but works without the other ranks. */
    private RolloutCollector collector(Decoder policy) {
        RolloutCollector training = subject.collector();
        RolloutSampling sampling = task.schema()
                .map(schema -> training.sampling()
                        .rival(ReplyWriter.constraint(schema, subject.text().modelText(), policy)))
                .orElse(training.sampling());
        return new RolloutCollector(
                new CachedSource(policy, subject.text().tokenizer().vocabulary(), new LocalSource(policy,
                        model -> RolloutEngine.builder(model).text(subject.text().words()), Collective.ALONE)),
                sampling, training.episodes(), training.functions().withoutPenalty(), Collective.ALONE,
                ModelPlacement.everywhere(Collective.ALONE), RowGroups.NONE);
    }

    @Override public Optional<Task> task() { return Optional.of(task); }

    @Override public RowKind rows() { return source; }

    @Override
    public HeldOutQuestions questions() { return HeldOutQuestions.ofPrompts(prompts.stream().map(PromptRow::ids)); }

    @Override public double trainedTokens() { return trainedPromptTokens + limit / 2.0; }

    @Override public void plan(CheckBudget budget) {
        if (source == RowKind.TRAINED
                && subject.collector().episodes().filter(each -> !each.source().isRepeatable()).isPresent()) {
            throw new NoVerdictException(
                    "an agent gets additional tasks only from held-out rows. Set --eval_data or --eval_split");
        }
        budget.requireRows(trainedTokens(), promptTokens + CheckBudget.GENERATED * limit / 2);
        unspent = Optional.of(budget);
    }

    @Override public Measurement measure(Model model) {
        return sampled(model).withGreedy(asksGreedily ? greedy((Decoder) model.backbone()) : List.of());
    }

    @Override public OptionalDouble score(Model model) { return sampled(model).score(); }

    @Override public Measurement firstSamples(Model model) {
        completions = subject.collector().episodes().isEmpty() ? Collapse.ENOUGH : 0;
        return sampled(model);
    }

    private Measurement sampled(Model model) {
        RolloutCollector collector = collector((Decoder) model.backbone());
        List<RolloutGroup> groups = new ArrayList<>();
        while (groups.size() < completions || unspent.isPresent() && addRound(unspent.get(), groups)) {
            guard.run();
            List<PromptRow> next = IntStream.range(groups.size(), completions).limit(TOGETHER_LATER)
                    .mapToObj(this::asked).toList();
            groups.addAll(collector.collect(next, 1, RolloutSampling.VERDICT, 0).groups());
        }
        unspent = Optional.empty();
        double[] rewards = groups.stream().mapToDouble(group -> value(group.scores().getFirst(), group.byName()))
                .toArray();
        double[] costs = groups.stream().filter(group -> !group.costs().isEmpty())
                .mapToDouble(group -> value(group.costs().getFirst(), group.byName())).toArray();
        return new Measurement(Metric.REWARD, Map.of(Metric.REWARD, rewards, Metric.COST, costs),
                groups.stream().map(group -> reply(group.prompt(), group.rollouts().getFirst())).toList());
    }

    /** A policy's greedy answers can all take a shortcut that few of its samples take. */
    private List<Measurement.Reply> greedy(Decoder policy) {
        List<PromptRow> rows = prompts.stream().limit(Math.clamp(completions / 2, CheckBudget.LEAST_ROWS, TOGETHER))
                .toList();
        List<Rollout> answers = new ReplyWriter(policy, subject.text().modelText(), guard).generate(
                rows.stream().map(PromptRow::ids).toList(), Collections.nCopies(rows.size(), limit), Sampling.GREEDY,
                _ -> subject.collector().sampling().stop());
        return IntStream.range(0, rows.size()).mapToObj(i -> reply(rows.get(i), answers.get(i))).toList();
    }

    /** The prompt of a completion. Its random draws do not depend on the other prompts of a call. */
    private PromptRow asked(int completion) {
        PromptRow row = prompts.get(completion % prompts.size());
        return new PromptRow(RolloutCollector.drawIndex(row, completion / prompts.size()), row.prompt(), row.ids());
    }

    /** Tests the reward models on the initial policy's answers, unless a gate has tested them. */
    @Override public List<Notice> warnings(Measurement initial) {
        RewardFunctions functions = subject.collector().functions();
        if (functions.gateWarnings().isPresent()) { return List.of(); }
        guard.run();
        return SpoiledWins.warnings(functions.models(),
                initial.replies().stream().map(Measurement.Reply::input).toList(), TOGETHER,
                "the policy's first answers");
    }

    /** Scores one answer for all prompts. The first call chooses it, so that all comparisons have the same rival. */
    @Override public Map<Alternative, Measurement> alternatives(Model initial, Measurement measured) {
        if (subject.collector().episodes().isPresent()) { return Map.of(); }
        String answer = constantAnswer.or(this::commonestExpected).orElseGet(() -> usualAnswer(measured));
        constantAnswer = Optional.of(answer);
        int[] ids = subject.text().tokenizer().encode(answer);
        float[] logProbs = new float[ids.length];
        List<RewardInput> inputs = measured.replies().stream().map(Measurement.Reply::input)
                .map(input -> new RewardInput(input.messages(), input.prompt(), answer, ids, logProbs,
                        StopReason.END_TOKEN, input.facts(), 0))
                .toList();
        RewardFunctions functions = subject.collector().functions();
        return Map.of(Alternative.CONSTANT_ANSWER,
                new Measurement(Metric.REWARD, Map.of(Metric.REWARD, totals(functions.rewards().score(inputs)),
                        Metric.COST, functions.costs().map(costs -> totals(costs.score(inputs))).orElse(new double[0])),
                        List.of()).showing(List.of(new Measurement.Scored(answer, "", ""))));
    }

    @Override public Optional<GuidelineTable> guidelines(Measurement before, Measurement after) {
        return GuidelineReward.among(subject.collector().functions().rewards().rewards())
                .map(reward -> GuidelineTable.of(reward,
                        before.replies().stream().limit(after.replies().size()).map(Measurement.Reply::input).toList(),
                        after.replies()));
    }

    private static double[] totals(RewardScores scores) {
        return scores.totals().stream().mapToDouble(Score::totalOrNaN).toArray();
    }

    private Optional<String> commonestExpected() {
        return CheckRows.commonest(training().stream().limit(MOST_COUNTED)
                .flatMap(row -> ExpectedAnswer.texts(row.expected()).stream().limit(1))
                .filter(text -> !text.isBlank()));
    }

    /** The commonest answer of a model. Of equally common ones, the one nearest to the mean reward. */
    private static String usualAnswer(Measurement measured) {
        double[] rewards = measured.of(Metric.REWARD);
        double mean = measured.mean(Metric.REWARD);
        return CheckRows.commonest(IntStream.range(0, rewards.length).boxed()
                .sorted(Comparator.comparingDouble(i -> Math.abs(rewards[i] - mean)))
                .map(i -> measured.replies().get(i).input().completion())).orElse("");
    }

    /** Training can make completions longer, so each counts at least a quarter of the limit. */
    private boolean addRound(CheckBudget budget, List<RolloutGroup> done) {
        double length = Math.max(limit / 4.0,
                done.stream().mapToInt(group -> group.rollouts().getFirst().completionIds().length).average()
                        .orElse(limit));
        int fitting = Math.min(MOST_PER_PROMPT * prompts.size(),
                budget.rows(trainedPromptTokens + length, promptTokens + CheckBudget.GENERATED * length));
        int more = Math.min(TOGETHER, fitting - done.size());
        if (more < CheckBudget.LEAST_ROWS && !done.isEmpty()) { return false; }
        completions += Math.max(more, CheckBudget.LEAST_ROWS);
        return true;
    }

    /** An answer that cannot be read is wrong, as in an evaluation. */
    private static double value(Score score, Map<String, List<Score>> byName) {
        boolean unreadable = byName.size() == 1
                && byName.containsValue(List.of(Score.unusable(AnswerGrader.UNREADABLE)));
        return score.usable() ? score.total() : unreadable ? 0 : Double.NaN;
    }

    private Measurement.Reply reply(PromptRow prompt, Rollout rollout) {
        RolloutCollector collector = subject.collector();
        Sample row = prompt.prompt();
        RewardInput input = collector.sampling().stop().replies().filter(_ -> collector.episodes().isEmpty())
                .map(replies -> RewardInput.of(row.prompt(), rollout, row.facts(), replies))
                .orElseGet(() -> RewardInput.of(row.messages(), rollout, row.facts()));
        return Measurement.Reply.of(Arrays.hashCode(rollout.promptIds()), row, prompt.text(), input);
    }
}
