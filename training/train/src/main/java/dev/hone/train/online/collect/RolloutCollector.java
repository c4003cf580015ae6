package dev.hone.train.online.collect;

import module java.base;
import dev.hone.environment.Task;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Score;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.data.Passage;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.RowGroups;
import dev.hone.train.data.UnavailableException;
import dev.hone.train.settings.ModelRole;

/**
 * Generates and scores completions.
 *
 * @param episodes present if the policy plays episodes instead of single completions
 * @param ranks that generate together
 * @param placement says which ranks have the reward models
 * @param rowGroups each gets its own mean reward
 */
public record RolloutCollector(CompletionSource source, RolloutSampling sampling, Optional<Episodes> episodes,
        RewardFunctions functions, Collective ranks, ModelPlacement placement, RowGroups rowGroups) {
    /** The mean reward with the {@link OutlierPenalty}. The metric {@code reward} leaves that penalty out. */
    public static final String PENALISED = "penalised_reward";
    private static final String COST = "cost/";
    private static final String ROLLOUT = "time/rollout";
    private static final String REWARD = "time/reward";
    private static final int REPEATED = 1_000_003;

    /**
     * @param groups in the order of the prompts
     * @param metrics of lengths and rewards, with TRL's names
     * @param unusable number of missing scores, by reward and reason
     */
    public record Result(List<RolloutGroup> groups, Map<String, Double> metrics,
            Map<String, Map<String, Integer>> unusable) {}

    /** Rewards and costs of some completions. */
    private record Judged(RewardScores scores, List<RewardScores> costs) {
        static final Judged NONE = new Judged(RewardScores.NONE, List.of());

        /** The scores of all attempts. Those without a score were not judged. */
        Judged among(List<Attempt> attempts) {
            return attempts.stream().allMatch(attempt -> attempt.failure().isEmpty())
                    ? this
                    : new Judged(among(scores, attempts), costs.stream().map(each -> among(each, attempts)).toList());
        }

        private static RewardScores among(RewardScores scores, List<Attempt> attempts) {
            Map<String, List<Score>> byName = new LinkedHashMap<>();
            scores.byName().forEach((name, all) -> byName.put(name, among(all, attempts)));
            byName.putIfAbsent(Attempt.ENVIRONMENT, among(Collections.nCopies(scores.totals().size(), Score.of(0)),
                    attempts)); // its reasons are reported even if nothing was judged
            return new RewardScores(byName, among(scores.totals(), attempts));
        }

        private static List<Score> among(List<Score> judged, List<Attempt> attempts) {
            Iterator<Score> next = judged.iterator();
            return attempts.stream().map(attempt -> attempt.failure().orElseGet(next::next)).toList();
        }

        Judged plus(Judged other) {
            return new Judged(scores.plus(other.scores),
                    costs.isEmpty()
                            ? other.costs
                            : other.costs.isEmpty() ? costs : List.of(costs.getFirst().plus(other.costs.getFirst())));
        }
    }

    public RolloutCollector with(CompletionSource other) {
        return new RolloutCollector(other, sampling, episodes, functions, ranks, placement, rowGroups);
    }

    public RolloutCollector with(RewardFunctions other) {
        return new RolloutCollector(source, sampling, episodes, other, ranks, placement, rowGroups);
    }

    public RolloutCollector with(RolloutSampling other) {
        return new RolloutCollector(source, other, episodes, functions, ranks, placement, rowGroups);
    }

    /**
     * Generates and scores completions. Each rank completes a part of the prompts, and each rank with reward models
     * scores a part of the completions. All ranks receive all results.
     *
     * @param samples completions per prompt
     * @param generation index of the generation, which determines the random draws
     * @param attempt number of earlier attempts at this generation
     */
    public Result collect(List<PromptRow> prompts, int samples, long generation, int attempt) {
        Round round = round(prompts, samples, generation, attempt);
        round.generate();
        return round.finish();
    }

    /** Starts {@link #collect}, so that a background thread can do this rank's part. All ranks call it together. */
    public Round round(List<PromptRow> prompts, int samples, long generation, int attempt) {
        return new Round(prompts, samples, generation, attempt);
    }

    /** One attempt at a generation. Only its constructor and {@link #finish} communicate with other ranks. */
    public final class Round {
        private final List<PromptRow> prompts;
        private final List<Task> tasks;
        private final GenerationConfig config;
        private final long generation;
        private final int attempt;
        /** Empty for evaluations, which have a negative generation. */
        private final Optional<EpisodeStore> store;
        private final List<Attempt> stored;
        private final Map<String, Double> times = new LinkedHashMap<>();
        private List<Attempt> local = List.of();
        private Optional<List<Judged>> localScores = Optional.empty();
        private Optional<String> unavailable = Optional.empty();

        private Round(List<PromptRow> prompts, int samples, long generation, int attempt) {
            this.prompts = prompts;
            this.tasks = tasks(prompts);
            this.config = sampling.config(samples, generation, attempt); // updates masks on every rank
            this.generation = generation;
            this.attempt = attempt;
            this.store = episodes.filter(each -> generation >= 0 && !each.source().isRepeatable()).map(Episodes::store);
            this.stored = store
                    .map(each -> gathered(ranks.isFirst() ? each.read(generation, attempt, tasks) : List.of()))
                    .orElse(List.of());
        }

        /** Generates this rank's part. Even an empty part is needed: other ranks may generate together with this one. */
        public void generate() {
            if (!stored.isEmpty()) { return; }
            List<Task> part = source.share(tasks, ranks);
            try {
                local = timed(ROLLOUT,
                        () -> attempts(part, config));
            } catch (UnavailableException away) {
                if (ranks.size() == 1) { throw away; }
                unavailable = Optional.of(String.valueOf(away.getMessage()));
            }
        }

        /** Scores this rank's part. Otherwise {@link #finish} shares the scoring among the ranks. */
        public void score() {
            if (!stored.isEmpty() || unavailable.isPresent()) { return; }
            localScores = Optional.of(timed(REWARD, () -> judged(source.share(prompts, ranks), local)));
        }

        /** @throws UnavailableException on all ranks if the source has failed, so that all write the checkpoint */
        public Result finish() {
            List<Attempt> attempts = timed(ROLLOUT, () -> stored.isEmpty() ? joined() : stored);
            Judged all = timed(REWARD, () -> localScores.map(part -> Microbatches.joined(ranks, part, Judged.class))
                    .orElseGet(() -> judgedTogether(prompts, attempts)).stream().reduce(Judged.NONE, Judged::plus)
                    .among(attempts));
            return result(prompts, config.samplesPerPrompt(), attempts, all, times);
        }

        private List<Attempt> joined() {
            List<String> reasons = Microbatches.joined(ranks, unavailable.stream().toList(), String.class);
            if (!reasons.isEmpty()) { throw new UnavailableException(reasons.getFirst()); }
            List<Attempt> all = gathered(local);
            if (ranks.isFirst()) { store.ifPresent(each -> each.write(generation, attempt, tasks, all)); }
            return all;
        }

        private <T> T timed(String name, Supplier<T> work) {
            long begun = System.nanoTime();
            T result = work.get();
            times.merge(name, (System.nanoTime() - begun) / 1e9, Double::sum);
            return result;
        }
    }

    private Result result(List<PromptRow> prompts, int samples, List<Attempt> attempts, Judged all,
            Map<String, Double> times) {
        RewardScores scores = all.scores();
        Optional<RewardScores> caused = all.costs().stream().findFirst();
        Map<String, Double> metrics = new LinkedHashMap<>(scores.metrics());
        for (NamedReward reward : functions.rewards().rewards()) {
            if (reward.function() instanceof OutlierPenalty && scores.usable() > 0) { // its fall must not look like a gain
                List<Score> penalties = scores.byName().getOrDefault(reward.name(), List.of());
                metrics.put(PENALISED, metrics.put("reward", IntStream.range(0, penalties.size())
                        .filter(i -> scores.totals().get(i).usable())
                        .mapToDouble(i -> scores.totals().get(i).total() - reward.weight() * penalties.get(i).total())
                        .average().orElseThrow()));
            }
        }
        caused.ifPresent(each -> each.metrics()
                .forEach((name, value) -> metrics.put(name.replaceFirst("^reward", "cost"), value)));
        metrics.putAll(Rollout.lengths(
                attempts.stream().filter(each -> !each.rows().isEmpty()).map(Attempt::whole).toList()));
        metrics.putAll(means(attempts));
        rowGroups
                .divide(IntStream.range(0, attempts.size()).boxed().toList(),
                        i -> prompts.get(i / samples).prompt().origin())
                .forEach((name, rows) -> rows.stream().map(scores.totals()::get).filter(Score::usable)
                        .mapToDouble(Score::total).average()
                        .ifPresent(mean -> metrics.put("groups/" + name + "/reward", mean)));
        metrics.putAll(times);
        Map<String, Map<String, Integer>> unusable = new LinkedHashMap<>(scores.unusable());
        caused.ifPresent(each -> each.unusable().forEach((name, reasons) -> unusable.put(COST + name, reasons)));
        return new Result(
                groups(prompts, samples, attempts, caused.map(each -> with(scores, each)).orElse(scores),
                        caused.map(RewardScores::totals).orElse(List.of())),
                metrics, unusable);
    }

    /** The means of the metrics of episodes. */
    private static Map<String, Double> means(List<Attempt> attempts) {
        List<Map<String, Double>> all = attempts.stream().map(Attempt::metrics).filter(each -> !each.isEmpty())
                .toList();
        Map<String, Double> sums = new LinkedHashMap<>();
        all.forEach(each -> each.forEach((name, value) -> sums.merge(name, value, Double::sum)));
        sums.replaceAll((name, sum) -> sum / all.size());
        return sums;
    }

    private List<Attempt> attempts(List<Task> tasks, GenerationConfig config) {
        if (episodes.isPresent()) { return source.play(engine -> episodes.get().play(engine, tasks, config)); }
        List<PromptTokens> prompts = tasks.stream().map(task -> new PromptTokens(task.index(), task.promptIds()))
                .toList();
        return source.generate(prompts, config).stream().map(Attempt::of).toList();
    }

    private List<Attempt> gathered(List<Attempt> local) { return Microbatches.joined(ranks, local, Attempt.class); }

    /** The scores of all attempts, in one part for each rank that has the reward models. */
    private List<Judged> judgedTogether(List<PromptRow> prompts, List<Attempt> attempts) {
        int samples = attempts.size() / prompts.size();
        return placement.reads(ModelRole.REWARD, Judged.class, () -> {
            List<Attempt> local = placement.peers().share(IntStream.range(0, prompts.size()).boxed().toList()).stream()
                    .flatMap(place -> attempts.subList(place * samples, (place + 1) * samples).stream()).toList();
            return Microbatches.joined(placement.peers(), judged(placement.peers().share(prompts), local),
                    Judged.class);
        }).get();
    }

    /** The scores of the attempts that have not failed; an empty list if there are none. */
    private List<Judged> judged(List<PromptRow> prompts, List<Attempt> attempts) {
        List<RewardInput> inputs = new ArrayList<>();
        for (int i = 0; i < attempts.size(); i++) {
            if (attempts.get(i).failure().isPresent()) { continue; }
            inputs.add(attempts.get(i).input(prompts.get(i / (attempts.size() / prompts.size())),
                    sampling.stop().replies()));
        }
        return inputs.isEmpty() ? List.of() : List.of(judged(inputs));
    }

    /** Generations in the background take turns, because rewards are called by one thread at a time. */
    private Judged judged(List<RewardInput> inputs) {
        synchronized (functions) {
            return new Judged(functions.score(inputs),
                    functions.costs().map(each -> each.score(inputs)).stream().toList());
        }
    }

    /** Gives repeated prompts in a generation different random draws. */
    private static List<Task> tasks(List<PromptRow> prompts) {
        Map<Integer, Integer> seen = new HashMap<>();
        return prompts.stream()
                .map(prompt -> task(prompt, drawIndex(prompt, seen.merge(prompt.index(), 1, Integer::sum) - 1)))
                .toList();
    }

    /** The index that gives a prompt new random draws after it was asked some times. */
    public static int drawIndex(PromptRow prompt, int asked) {
        return (prompt.index() + REPEATED * asked) & Integer.MAX_VALUE;
    }

    public static Task task(PromptRow prompt, int index) {
        Passage.Dialogue asked = prompt.prompt().prompt() instanceof Passage.Dialogue dialogue
                ? dialogue
                : new Passage.Dialogue(List.of());
        return new Task(index, prompt.prompt().messages(), asked.tools(), prompt.ids(), prompt.prompt().fields(),
                asked.variables());
    }

    /** The scores of all rewards and costs by name. A completion with an unknown cost has no total. */
    private static RewardScores with(RewardScores scores, RewardScores costs) {
        Map<String, List<Score>> byName = new LinkedHashMap<>(scores.byName());
        costs.byName().forEach((name, all) -> byName.put(COST + name, all));
        List<Score> totals = new ArrayList<>();
        for (int i = 0; i < scores.totals().size(); i++) {
            totals.add(costs.totals().get(i).usable() ? scores.totals().get(i) : Score.unusable("no cost"));
        }
        return new RewardScores(byName, totals);
    }

    private static List<RolloutGroup> groups(List<PromptRow> prompts, int samples, List<Attempt> attempts,
            RewardScores scores, List<Score> costs) {
        List<RolloutGroup> groups = new ArrayList<>();
        for (int p = 0; p < prompts.size(); p++) {
            int from = p * samples;
            int to = from + samples;
            Map<String, List<Score>> byName = new HashMap<>();
            scores.byName().forEach((name, all) -> byName.put(name, all.subList(from, to)));
            List<Attempt> group = attempts.subList(from, to);
            groups.add(new RolloutGroup(prompts.get(p), group.stream().map(Attempt::whole).toList(),
                    scores.totals().subList(from, to), costs.isEmpty() ? List.of() : costs.subList(from, to), byName,
                    group));
        }
        return groups;
    }
}
