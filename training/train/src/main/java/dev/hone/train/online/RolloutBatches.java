package dev.hone.train.online;

import module java.base;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.DataException;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;
import dev.hone.train.data.BatchSource;
import dev.hone.train.data.PromptOrder;
import dev.hone.train.data.EpochBatches;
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

    private final PromptOrder prompts;
    private final RolloutCollector collector;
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
    record BackgroundSampler(FollowingCopy copy, RolloutCollector collector) {}

    /**
     * @param collector of the policy
     * @param copies one for each generation in the background; empty if generation and training take turns
     * @param steps micro-batches and end of the run
     */
    RolloutBatches(PromptOrder prompts, RolloutCollector collector, List<BackgroundSampler> copies,
            ExperienceMaker maker, OnlinePlan plan, RolloutSettings rollouts, StepPlan steps, RunListener listener) {
        this.prompts = prompts;
        this.collector = collector;
        this.groups = new GroupCollector(prompts, plan, rollouts.dynamicSampling(), maker.cycle());
        this.ahead = copies.isEmpty()
                ? Optional.empty()
                : Optional.of(new GenerationsAhead<>(copies.stream().map(this::place).toList(),
                        Math.ceilDiv(steps.to(), rollouts.steps())));
        this.maker = maker;
        this.plan = plan;
        this.rollouts = rollouts;
        this.microbatchTokens = steps.microbatches().tokens();
        this.listener = listener;
    }

    private GenerationsAhead.Place<Collected> place(BackgroundSampler sampler) {
        return new GenerationsAhead.Place<>() {
            @Override public void update() { sampler.copy().follow(1); }

            @Override public Collected compute(long generation) {
                return groups.collect(sampler.collector(), generation, Collected.NONE);
            }
        };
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
        return Stream.of(own.stream().filter(row -> !isFlat(row)), own.stream().filter(RolloutBatches::isFlat))
                .flatMap(part -> EpochBatches.inOrder(part.toList(), microbatchTokens).stream()).toList();
    }

    private static boolean isFlat(Example row) {
        if (!row.has(Column.ADVANTAGE)) { return false; }
        for (float advantage : row.column(Column.ADVANTAGE)) { if (advantage != 0) { return false; } }
        return true;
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
        Collected collected = ahead.isPresent()
                ? taken(ahead.get(), generation)
                : groups.collect(collector, generation, Collected.NONE);
        ExperienceMaker.Result made = make(collected, generation);
        while (made.rows().isEmpty() && !collected.isLast()) { // no training signal: try other prompts
            collected = groups.collect(collector, generation, collected);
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
        metrics.put("sampling/staleness", (double) result.staleness());
        metrics.put("time/rollout", (System.nanoTime() - begun) / 1e9);
        return result.value().with(metrics);
    }

    /** The completions of the policy. If there is a rival, its completions follow each group. */
    private static List<Map<String, Object>> answers(long step, List<RolloutGroup> groups,
            ExperienceMaker.Result made) {
        List<Map<String, Object>> rows = new ArrayList<>();
        for (int g = 0; g < groups.size(); g++) {
            for (int i = 0; i < groups.get(g).rollouts().size(); i++) {
                boolean logged = g < made.log().size() && i < made.log().get(g).size();
                rows.add(groups.get(g).row(step, i, logged ? made.log().get(g).get(i) : Map.of()));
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
