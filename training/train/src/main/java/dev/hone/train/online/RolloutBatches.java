package dev.hone.train.online;

import module java.base;
import dev.hone.text.encode.Example;
import dev.hone.text.DataException;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;
import dev.hone.train.data.BatchSource;
import dev.hone.train.data.PromptOrder;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.data.RowColumns;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.offline.FollowingCopy;
import dev.hone.train.online.collect.GenerationsAhead;
import dev.hone.train.online.collect.GroupCollector.Collected;
import dev.hone.train.online.collect.GroupCollector.StoredGeneration;
import dev.hone.train.online.collect.GroupCollector;
import dev.hone.train.online.collect.OnlinePlan;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.collect.RolloutGroup;
import dev.hone.train.online.experience.ExperienceMaker;
import dev.hone.train.online.remote.Samplers;
import dev.hone.train.report.RolloutPicks;
import dev.hone.train.report.RunListener;
import dev.hone.train.settings.RolloutSettings;

/**
 * Batches of completions that the policy generates. Each generation is used for a fixed number of steps. Its index
 * determines the prompts and the random draws, so a resumed run generates the same completions. Completions that are
 * still in use are saved in the {@linkplain #stateDict state}.
 */
final class RolloutBatches implements BatchSource, AutoCloseable {
    private static final String AHEAD = "ahead";
    private static final String BACKGROUND = "background/";
    private static final String STALENESS = "sampling/staleness";

    private final PromptOrder prompts;
    private final RolloutCollector collector;
    private final Optional<Samplers> samplers;
    private final GroupCollector groups;
    private final Optional<GenerationsAhead<Collected>> ahead;
    private final ExperienceMaker maker;
    private final OnlinePlan plan;
    private final RolloutSettings rollouts;
    private final int microbatchTokens;
    private final RunListener listener;
    private long current = -1;
    private long next;
    private List<Example> rows = List.of();
    private Map<String, Double> generationMetrics = Map.of();

    /** A copy of the policy that completes generations in the background. */
    record BackgroundSampler(FollowingCopy copy, RolloutCollector collector) {
        /** The collector, after the copy has got the current weights. */
        RolloutCollector updated() {
            copy.follow(1);
            return collector;
        }
    }

    /**
     * Where completions are generated, other than by the policy itself.
     *
     * @param staleness number of generations in the background; 0 if generation and training take turns
     * @param copies one for each generation in the background; empty with samplers
     * @param scores whether each rank can score completions in the background, without the other ranks
     */
    record Elsewhere(Optional<Samplers> samplers, int staleness, List<BackgroundSampler> copies, boolean scores) {}

    /**
     * @param collector of the policy
     * @param steps micro-batches and end of the run
     */
    RolloutBatches(PromptOrder prompts, RolloutCollector collector, Elsewhere elsewhere, ExperienceMaker maker,
            OnlinePlan plan, RolloutSettings rollouts, StepPlan steps, RunListener listener) {
        this.prompts = prompts;
        this.collector = collector;
        this.samplers = elsewhere.samplers();
        this.groups = new GroupCollector(prompts, plan, rollouts.dynamicSampling(), maker.cycle());
        this.ahead = elsewhere.staleness() == 0
                ? Optional.empty()
                : Optional.of(new GenerationsAhead<>(
                        IntStream.range(0, elsewhere.staleness()).mapToObj(i -> place(elsewhere, i)).toList(),
                        Math.ceilDiv(steps.to(), rollouts.steps())));
        this.maker = maker;
        this.plan = plan;
        this.rollouts = rollouts;
        this.microbatchTokens = steps.microbatches().tokens();
        this.listener = listener;
    }

    private GenerationsAhead.Place<Collected> place(Elsewhere elsewhere, int index) {
        return (generation, version) -> groups.start(
                samplers.isPresent() ? collector(version) : elsewhere.copies().get(index).updated(), generation,
                elsewhere.scores());
    }

    /** The collector for the current weights, which have learned from this number of generations. */
    private RolloutCollector collector(long version) {
        return samplers.map(each -> collector.onSamplers(each.engine(version))).orElse(collector);
    }

    @Override public long stepsPerEpoch() {
        return Math.max(1, Math.ceilDiv(prompts.size(), plan.prompts()) * rollouts.steps() * maker.cycle());
    }

    @Override public Batch batch(long step) {
        long generation = step / rollouts.steps();
        if (generation != current) { generate(generation, step); }
        next = step + 1;
        int within = (int) (step % rollouts.steps());
        List<Example> own = part(within / rollouts.numMiniBatches(), within % rollouts.numMiniBatches());
        double seen = (double) (generation / maker.cycle() + 1) * plan.prompts() / prompts.size();
        return new Batch(microbatches(own), seen,
                List.of("completions of generation " + (generation + 1)),
                within == 0 ? generationMetrics : untimed(generationMetrics));
    }

    /** Puts groups without an advantage last, in separate micro-batches, because they need no backward pass. */
    private List<List<Example>> microbatches(List<Example> own) {
        return Stream.of(own.stream().filter(row -> !RowColumns.isFlat(row)), own.stream().filter(RowColumns::isFlat))
                .flatMap(part -> EpochBatches.inOrder(part.toList(), microbatchTokens).stream()).toList();
    }

    /** Sets times to 0, because only the first step of a generation reports them. */
    private static Map<String, Double> untimed(Map<String, Double> generationMetrics) {
        Map<String, Double> rest = new LinkedHashMap<>(generationMetrics);
        rest.replaceAll((name, value) -> name.startsWith("time/") ? 0 : value);
        return rest;
    }

    private List<Example> part(int trainStep, int part) {
        int[] order = PromptOrder.shuffled(rows.size(), prompts.seed() + 31 * (current + 1), trainStep);
        int from = (int) ((long) rows.size() * part / rollouts.numMiniBatches());
        int to = (int) ((long) rows.size() * (part + 1) / rollouts.numMiniBatches());
        int first = from == to ? Math.min(from, rows.size() - 1) : from; // too few rows: some are used twice
        return IntStream.range(first, Math.max(to, first + 1)).mapToObj(i -> rows.get(order[i]))
                .sorted(Comparator.comparingInt((Example row) -> -row.packed().tokens())).toList();
    }

    private void generate(long generation, long step) {
        samplers.ifPresent(each -> each.write(generation)); // while the samplers work on earlier generations
        Collected collected = ahead.isPresent()
                ? taken(ahead.get(), generation)
                : groups.collect(collector(generation), generation, Collected.NONE);
        ExperienceMaker.Result made = make(collected, generation);
        while (made.rows().isEmpty() && !collected.isLast()) { // no training signal: try other prompts
            collected = groups.collect(collector(generation), generation, collected);
            made = make(collected, generation);
        }
        if (made.rows().isEmpty()) {
            throw new DataException("no completion to learn from in " + GroupCollector.MOST_TRIES
                    + " tries of " + plan.prompts() + " prompts: "
                    + cause(collected) + ". The weights from before this step are intact");
        }
        current = generation;
        rows = made.rows();
        generationMetrics = new LinkedHashMap<>(collected.metrics());
        generationMetrics.putAll(made.metrics());
        if (samplers.isPresent()) {
            generationMetrics.putAll(samplers.get().metrics());
            generationMetrics.put(STALENESS, (double) generation - collected.groups().stream()
                    .flatMap(group -> group.rollouts().stream())
                    .flatMapToInt(rollout -> IntStream.of(rollout.versions()))
                    .min().orElseThrow());
        }
        listener.answers(step + 1, answers(step + 1, collected.groups(), made));
    }

    private String cause(Collected collected) {
        if (rollouts.maskTruncatedCompletions()
                && collected.metrics().getOrDefault("completions/clipped_ratio", 0.0) == 1) {
            return "every completion was truncated at max_completion_length, and mask_truncated_completions leaves"
                    + " such completions out. Raise max_completion_length";
        }
        return (collected.unusable().isEmpty()
                ? "all rewards of every group are equal"
                : "the rewards were unusable: " + collected.unusable()) + ". Check the reward, or rollouts.jsonl";
    }

    private ExperienceMaker.Result make(Collected collected, long generation) {
        return collected.groups().isEmpty()
                ? new ExperienceMaker.Result(List.of(), Map.of(), List.of())
                : maker.make(collected.groups(), new ExperienceMaker.Turn(generation, collected.attempts() - 1));
    }

    /** The time of this step is the time that the trainer waits. */
    private static Collected taken(GenerationsAhead<Collected> ahead, long generation) {
        long begun = System.nanoTime();
        GenerationsAhead.Result<Collected> result = ahead.take(generation);
        Map<String, Double> metrics = new LinkedHashMap<>();
        result.value().metrics().forEach((name, value) -> metrics.put(name.replaceFirst("^time/", BACKGROUND), value));
        metrics.put(STALENESS, (double) result.staleness());
        metrics.put("time/rollout", (System.nanoTime() - begun) / 1e9);
        return result.value().with(metrics);
    }

    /** The completions of the policy. If there is a rival, its completions follow each group. */
    private List<Map<String, Object>> answers(long step, List<RolloutGroup> groups, ExperienceMaker.Result made) {
        List<Map<String, Object>> rows = new ArrayList<>();
        for (int g = 0; g < groups.size(); g++) {
            for (int i = 0; i < groups.get(g).rollouts().size(); i++) {
                boolean logged = g < made.log().size() && i < made.log().get(g).size();
                Map<String, Object> row = groups.get(g).row(step, i, logged ? made.log().get(g).get(i) : Map.of());
                if (samplers.isPresent()) { // the oldest version, if an episode has several
                    IntStream.of(groups.get(g).rollouts().get(i).versions()).min()
                            .ifPresent(version -> row.put("version", version));
                }
                rows.add(row);
            }
            if (!made.rivals().isEmpty()) {
                RolloutGroup rivals = made.rivals().get(g);
                for (int i = 0; i < rivals.rollouts().size(); i++) {
                    Map<String, Object> row = rivals.row(step, i, Map.of());
                    row.put(RolloutPicks.BY, RolloutPicks.RIVAL);
                    rows.add(row);
                }
            }
        }
        return rows;
    }

    @Override public void beforeCheckpoint() {
        if (collector.ranks().size() > 1) { ahead.ifPresent(GenerationsAhead::complete); }
    }

    /** Waits for the completions in the background, so that a resumed run continues with them. */
    @Override public StateDict stateDict() {
        StateDict learnedAgain = next / rollouts.steps() == current
                ? StateDict.ofValues(Map.of("generation", current, "told", generationMetrics)).withRecords("rows", rows)
                : StateDict.NONE;
        StateDict state = learnedAgain.with("maker", maker.stateDict());
        return ahead.isEmpty()
                ? state
                : state.withRecords(AHEAD, ahead.get().finished().stream().map(StoredGeneration::of).toList());
    }

    @Override public void loadStateDict(StateDict state) {
        maker.loadStateDict(state.part("maker"));
        if (state.has("generation")) {
            current = state.whole("generation");
            rows = state.records("rows", Example.class);
            generationMetrics = state.part("told").numbers();
        }
        ahead.ifPresent(each -> each.restore(state.tensors().containsKey(AHEAD)
                ? state.records(AHEAD, StoredGeneration.class).stream().map(stored -> stored.result(prompts)).toList()
                : List.of()));
    }

    @Override public void close() { ahead.ifPresent(GenerationsAhead::close); }
}
