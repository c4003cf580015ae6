package dev.hone.train.online;

import module java.base;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;
import dev.hone.train.data.BatchSource;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.data.PromptOrder;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.RowColumns;
import dev.hone.train.data.UnavailableException;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.online.collect.CompletionSource;
import dev.hone.train.online.collect.Generation;
import dev.hone.train.online.collect.GenerationsAhead;
import dev.hone.train.online.collect.RolloutCollector;
import dev.hone.train.online.collect.RolloutGroup;
import dev.hone.train.online.collect.StoredGeneration;
import dev.hone.train.online.experience.ExperienceMaker;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.report.RolloutPicks;
import dev.hone.train.report.RunListener;
import dev.hone.train.settings.RolloutSettings;

/**
 * Batches of completions that the policy generates. Each generation is used for a fixed number of steps. Its index
 * determines the prompts and the random draws, so a resumed run generates the same completions. Completions that are
 * still in use are saved in the {@linkplain #stateDict state}.
 */
final class RolloutBatches implements BatchSource, AutoCloseable {
    private static final String POSITION = "position";
    private static final String PROMPTS = "prompts_per_generation";
    private static final String STEPS = "steps_per_generation";
    private static final String CYCLE = "generations_per_cycle";
    private static final String SAMPLES = "completions_per_prompt";
    private static final String OFFSET = "offset_in_prompts";
    private static final String AHEAD = "ahead";
    private static final String BACKGROUND = "background/";
    private static final String STALENESS = "sampling/staleness";

    private static final int MOST_TRIES = 8;
    private final PromptOrder prompts;
    private final RolloutCollector collector;
    private final Optional<GenerationsAhead<Generation>> ahead;
    private final ExperienceMaker maker;
    private final OnlinePlan plan;
    private final RolloutSettings rollouts;
    private final int microbatchTokens;
    private final RunListener listener;
    private final UnscoredCompletions unscored;
    private long current = -1;
    private long next;
    /** Prompts by which the position differs from that of a run whose generations always had their current size. */
    private long offset;
    private List<Example> rows = List.of();
    private Map<String, Double> generationMetrics = Map.of();

    /**
     * The sources of the generations that are completed during the steps.
     *
     * @param sources one for each generation; empty if generation and training take turns
     * @param scores whether each rank can score completions without the other ranks
     */
    record Background(List<CompletionSource> sources, boolean scores) {}

    /**
     * @param collector for completions of the current weights
     * @param steps micro-batches and end of the run
     */
    RolloutBatches(OnlinePlan plan, PromptOrder prompts, RolloutCollector collector, Background background,
            ExperienceMaker maker, StepPlan steps, RunListener listener) {
        this.plan = plan;
        this.rollouts = plan.rollouts();
        this.prompts = prompts;
        this.collector = collector;
        this.maker = maker;
        this.microbatchTokens = steps.microbatches().tokens();
        this.listener = listener;
        this.unscored = new UnscoredCompletions(plan.prompts() * plan.samples());
        this.next = steps.from();
        List<GenerationsAhead.Place<Generation>> places = new ArrayList<>();
        for (CompletionSource source : background.sources()) {
            places.add(
                    (generation, version) -> start(collector.with(source), generation, version, background.scores()));
        }
        this.ahead = places.isEmpty()
                ? Optional.empty()
                : Optional.of(new GenerationsAhead<>(places, Math.ceilDiv(steps.to(), rollouts.steps())));
    }

    /** With several ranks, each does its part of the first attempt in the background. The training thread does the rest. */
    private Callable<Supplier<Generation>> start(RolloutCollector from, long generation, long version, boolean scores) {
        from.source().update(version);
        if (from.ranks().size() == 1) {
            return () -> {
                Generation all = collect(from, generation, Generation.NONE);
                return () -> all;
            };
        }
        RolloutCollector.Round first = from.round(prompts.at(position(generation), plan.prompts()), plan.samples(),
                generation, 0);
        return () -> {
            first.generate();
            if (scores) { first.score(); }
            return () -> collect(from, generation, Generation.NONE.plus(first.finish(), this::isWanted));
        };
    }

    /** Tries other prompts until there is a group, or with dynamic sampling until no group is missing. */
    private Generation collect(RolloutCollector from, long generation, Generation before) {
        Generation all = before;
        while (all.attempts() < MOST_TRIES && all.groups().size() < (rollouts.dynamicSampling() ? plan.prompts() : 1)) {
            List<PromptRow> chosen = prompts.at(position(generation) + (long) all.attempts() * (prompts.size() / 2 + 1),
                    plan.prompts() - all.groups().size());
            all = all.plus(from.collect(chosen, plan.samples(), generation, all.attempts()), this::isWanted);
        }
        return all;
    }

    private Generation collectNow(long generation, Generation before) {
        collector.source().update(generation);
        return collect(collector, generation, before);
    }

    private boolean isWanted(RolloutGroup group) {
        return group.usable() && !(rollouts.dynamicSampling() && group.flat());
    }

    /** The number of prompts that the run has used before a generation. */
    private long position(long generation) { return offset + generation / plan.cycle() * plan.prompts(); }

    @Override public long stepsPerEpoch() { return plan.stepsPerEpoch(prompts.size()); }

    @Override public Batch batch(long step) {
        long generation = step / rollouts.steps();
        if (generation != current) { generate(generation, step); }
        next = step + 1;
        int within = (int) (step % rollouts.steps());
        List<Example> examples = part(within / rollouts.numMiniBatches(), within % rollouts.numMiniBatches());
        double seen = (double) (position(generation) + plan.prompts()) / prompts.size();
        return new Batch(microbatches(examples), seen,
                List.of("completions of generation " + (generation + 1)),
                within == 0 ? generationMetrics : untimed(generationMetrics));
    }

    /** Puts groups without an advantage last, in separate micro-batches, because they need no backward pass. */
    private List<List<Example>> microbatches(List<Example> examples) {
        return Stream
                .of(examples.stream().filter(row -> !RowColumns.isFlat(row)),
                        examples.stream().filter(RowColumns::isFlat))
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
        collector.source().prepare(generation);
        Generation collected = ahead.isPresent()
                ? taken(ahead.get(), generation)
                : collectNow(generation, Generation.NONE);
        ExperienceMaker.Result made = make(collected, generation);
        while (made.rows().isEmpty() && collected.attempts() < MOST_TRIES) { // no training signal: try other prompts
            collected = collectNow(generation, collected.withoutGroups());
            made = make(collected, generation);
        }
        if (made.rows().isEmpty()) {
            listener.answers(step + 1, answers(step + 1, collected, ExperienceMaker.Result.NONE));
            throw new UnavailableException("no completion to learn from in " + MOST_TRIES
                    + " tries of " + plan.prompts() + " prompts: "
                    + cause(collected));
        }
        current = generation;
        rows = made.rows();
        generationMetrics = new LinkedHashMap<>(collected.metrics());
        generationMetrics.putAll(made.metrics());
        generationMetrics.putAll(collector.source().metrics());
        collected.groups().stream().flatMap(group -> group.rollouts().stream())
                .flatMapToInt(rollout -> collector.source().version(rollout).stream()).min()
                .ifPresent(oldest -> generationMetrics.put(STALENESS, (double) generation - oldest));
        unscored.add(collected).ifPresent(listener::notice);
        if (generation == 0) { EqualSamples.warning(collected.groups()).ifPresent(listener::notice); }
        listener.answers(step + 1, answers(step + 1, collected, made));
    }

    private String cause(Generation collected) {
        if (rollouts.maskTruncatedCompletions()
                && collected.metrics().getOrDefault("completions/clipped_ratio", 0.0) == 1) {
            return "every completion was truncated at max_completion_length, and mask_truncated_completions leaves"
                    + " such completions out. Raise max_completion_length";
        }
        String reasons = UnscoredCompletions.reasons(collected);
        return (reasons.isEmpty()
                ? "all rewards of every group are equal"
                : "the rewards were unusable: " + reasons) + ". Check the reward, or rollouts.jsonl";
    }

    private ExperienceMaker.Result make(Generation collected, long generation) {
        return collected.groups().isEmpty()
                ? ExperienceMaker.Result.NONE
                : maker.make(collected.groups(), new ExperienceMaker.Turn(generation, collected.attempts() - 1));
    }

    /** The time of this step is the time that the trainer waits. */
    private static Generation taken(GenerationsAhead<Generation> ahead, long generation) {
        long begun = System.nanoTime();
        GenerationsAhead.Result<Generation> result = ahead.take(generation);
        Map<String, Double> metrics = new LinkedHashMap<>();
        result.value().metrics().forEach((name, value) -> metrics.put(name.replaceFirst("^time/", BACKGROUND), value));
        metrics.put(STALENESS, (double) result.staleness());
        metrics.put("time/rollout", (System.nanoTime() - begun) / 1e9);
        return result.value().with(metrics);
    }

    /** The completions of the policy. If there is a rival, its completions follow each group. Groups without scores come last. */
    private List<Map<String, Object>> answers(long step, Generation collected, ExperienceMaker.Result made) {
        List<RolloutGroup> groups = Stream.concat(collected.groups().stream(), collected.unscored().stream()).toList();
        List<Map<String, Object>> rows = new ArrayList<>();
        for (int g = 0; g < groups.size(); g++) {
            for (int i = 0; i < groups.get(g).rollouts().size(); i++) {
                boolean logged = g < made.log().size() && i < made.log().get(g).size();
                Map<String, Object> row = groups.get(g).row(step, i, logged ? made.log().get(g).get(i) : Map.of());
                collector.source().version(groups.get(g).rollouts().get(i))
                        .ifPresent(version -> row.put("version", version));
                rows.add(row);
            }
            if (g < made.rivals().size()) {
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
        StateDict state = learnedAgain.with("maker", maker.stateDict())
                .with(POSITION, StateDict.ofValues(units()).and(StateDict.ofValues(Map.of(OFFSET, offset))));
        return ahead.isEmpty()
                ? state
                : state.withRecords(AHEAD, ahead.get().finished().stream()
                        .filter(each -> !each.value().groups().isEmpty()) // a resumed run asks the rewards again
                        .map(StoredGeneration::of).toList());
    }

    private Map<String, Long> units() {
        return new TreeMap<>(Map.of(PROMPTS, (long) plan.prompts(), STEPS, rollouts.steps(), CYCLE, (long) plan.cycle(),
                SAMPLES, (long) plan.samples()));
    }

    /** Generations of another size continue with the first prompt that the policy has not finished with. */
    @Override public void loadStateDict(StateDict state) {
        maker.loadStateDict(state.part("maker"));
        StateDict stored = state.part(POSITION);
        if (stored.has(OFFSET)) {
            long used = stored.whole(OFFSET) + next / stored.whole(STEPS) / stored.whole(CYCLE) * stored.whole(PROMPTS);
            offset += used - position(next / rollouts.steps());
            boolean resized = units().entrySet().stream()
                    .anyMatch(unit -> stored.whole(unit.getKey()) != unit.getValue());
            if (resized) { return; } // the stored completions do not fit
        }
        if (state.has("generation")) {
            current = state.whole("generation");
            rows = state.records("rows", Example.class);
            generationMetrics = state.part("told").numbers();
        }
        ahead.ifPresent(each -> each.restore(state.tensors().containsKey(AHEAD)
                ? state.records(AHEAD, StoredGeneration.class).stream().map(saved -> saved.result(prompts)).toList()
                : List.of()));
    }

    @Override public void close() { ahead.ifPresent(GenerationsAhead::close); }
}
