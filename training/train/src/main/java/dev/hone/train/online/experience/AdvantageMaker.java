package dev.hone.train.online.experience;

import module java.base;
import dev.hone.model.head.ActorCritic;
import dev.hone.objective.Estimate;
import dev.hone.objective.KlEstimator;
import dev.hone.objective.advantage.Advantage.Gae;
import dev.hone.objective.advantage.Experience;
import dev.hone.objective.advantage.KlController;
import dev.hone.objective.policy.Lagrangian.Estimates;
import dev.hone.reward.Score;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.data.RowColumns;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.online.collect.Attempt;
import dev.hone.train.online.collect.RolloutGroup;
import dev.hone.train.online.step.KlLimit;
import dev.hone.train.online.step.RolloutInputBuilder;
import dev.hone.train.plan.AdvantagePlan;
import dev.hone.train.plan.Corrections;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RolloutSettings.Asynchronous.Correction;

/** Computes the advantages of a generation's completions from rewards, KL penalties and critic values. */
public final class AdvantageMaker implements ExperienceMaker {
    /** Renames the metrics of shaped rewards, because TRL uses {@code reward} for rewards before costs and limits. */
    private static final Map<String, String> SHAPED = Map.of("reward", "objective/rlhf_reward", "reward_std",
            "objective/rlhf_reward_std");

    private final ActorCritic model;
    private final Optional<ReferenceModel> reference;
    private final AdvantagePlan method;
    private final UnaryOperator<RolloutGroup> totals;
    private final Corrections corrections;
    private final OptimalValues expected;
    private final RolloutSettings rollouts;
    private final Microbatches microbatches;
    private final ModelPlacement placement;
    private final boolean sharesPrompt;
    private final Optional<CostConstraint> constraint;
    private KlController kl;
    private RunningMeanStd scores = RunningMeanStd.NONE;

    /**
     * Rows with the number of their sequences that belong to each completion: an episode can have several.
     */
    private record Rows(List<Example> examples, int[] sequences) {
        static Rows of(List<Example> examples, List<RolloutGroup> groups) {
            return new Rows(examples, groups.stream().flatMap(group -> group.attempts().stream())
                    .mapToInt(attempt -> attempt.rows().size()).toArray());
        }

        /** The values of a column for each completion of all rows. */
        List<float[]> each(Column column) {
            return joined(examples.stream().flatMap(row -> row.packed().split(row.column(column)).stream()).toList());
        }

        /** Joins the values of the sequences that belong to a completion. */
        List<float[]> joined(List<float[]> parts) {
            if (parts.size() == sequences.length) { return parts; }
            List<float[]> all = new ArrayList<>();
            int from = 0;
            for (int count : sequences) { all.add(Example.concat(parts.subList(from, from += count))); }
            return all;
        }
    }

    /**
     * @param reference empty if neither rewards nor loss need it
     * @param totals gives the completions of a group the totals that are compared
     * @param expected values of the prompts, for methods without critics and groups
     * @param sharesPrompt whether completions share the forward pass of their prompt
     */
    public AdvantageMaker(ActorCritic model, Optional<ReferenceModel> reference, AdvantagePlan method,
            UnaryOperator<RolloutGroup> totals, Corrections corrections, OptimalValues expected,
            RolloutSettings rollouts, Microbatches microbatches, ModelPlacement placement, boolean sharesPrompt) {
        this.model = model;
        this.reference = reference;
        this.method = method;
        this.totals = totals;
        this.corrections = corrections;
        this.expected = expected;
        this.rollouts = rollouts;
        this.microbatches = microbatches;
        this.placement = placement;
        this.sharesPrompt = sharesPrompt;
        this.kl = method.kl();
        this.constraint = method.costBound().map(CostConstraint::new);
    }

    @Override public Result make(List<RolloutGroup> all, Turn turn) {
        long begun = System.nanoTime();
        List<RolloutGroup> groups = all.stream().filter(RolloutGroup::usable).toList();
        if (groups.isEmpty()) { return new Result(List.of(), Map.of(), List.of(), List.of()); }
        Map<String, Double> metrics = new LinkedHashMap<>();
        List<RolloutGroup> judged = scaled(groups).stream().map(RolloutGroup::judged).toList();
        List<Example> rows = read(judged.stream().map(this::row).toList(), metrics);
        Rows read = Rows.of(rows, judged);
        List<double[]> kl = kl(read);
        double[] distances = distances(read);
        Estimates estimates = estimates(judged.stream().map(totals).toList(), read, kl, metrics);
        estimates.rewards().metrics().reported()
                .forEach((name, value) -> metrics.put(SHAPED.getOrDefault(name, name), value));
        metrics.put("reward_std", RunningMeanStd.NONE
                .plus(judged.stream().flatMap(group -> group.scores().stream()).mapToDouble(Score::total).toArray())
                .standardDeviation());
        if (reference.isPresent()) { steer(distances, metrics); }
        List<Example> finished = finished(judged, rows, estimates);
        metrics.put("time/experience", (System.nanoTime() - begun) / 1e9);
        return new Result(finished, metrics, log(groups, estimates, distances), List.of());
    }

    private List<RolloutGroup> scaled(List<RolloutGroup> groups) {
        if (!method.scales()) { return groups; }
        scores = scores.plus(groups.stream().flatMap(group -> group.scores().stream()).filter(Score::usable)
                .mapToDouble(Score::total).toArray());
        return groups.stream()
                .map(group -> group
                        .with(group.scores().stream().map(score -> score.dividedBy(scores.divisor())).toList()))
                .toList();
    }

    /** Prompt and completions of a group, with the log-probs of the sampler. */
    private Example row(RolloutGroup group) {
        List<Rollout> completions = group.rollouts();
        List<TokenSet> supports = completions.stream().flatMap(rollout -> rollout.supports().stream()).toList();
        Example row = Attempt
                .example(group.prompt().ids(),
                        group.attempts().stream().flatMap(attempt -> attempt.rows().stream()).toList())
                .shared(sharesPrompt).withAllowed(supports);
        List<float[]> whole = completions.stream().map(Rollout::policyLogProbs).toList();
        return supports.isEmpty()
                ? row.with(Column.SAMPLED, whole)
                : row.with(Column.SAMPLED, completions.stream().map(Rollout::logProbs).toList())
                        .with(Column.WHOLE, whole);
    }

    private boolean readsAgain() {
        return method.readsAgain(rollouts.steps(), corrections.offPolicy() || !model.policy().quantised().isEmpty(),
                model.critics().stream().anyMatch(critic -> critic.model().isEmpty()));
    }

    /** The column with the log-probs before the first step. */
    private Column policyColumn() { return readsAgain() ? Column.BEHAVIOUR : Column.SAMPLED; }

    private RolloutReader reader() {
        return new RolloutReader(model, rollouts.drawnAt(), method.bins(), microbatches, placement);
    }

    /** Adds the log-probs and values of policy, critics and reference. */
    private List<Example> read(List<Example> rows, Map<String, Double> metrics) {
        Supplier<List<Example>> reading = readsAgain() ? reader().reading(rows) : reader().valuing(rows);
        Supplier<List<float[]>> references = referenceReading(rows);
        List<Example> read = reading.get();
        if (readsAgain()) { compare(read, metrics); }
        List<float[]> logProbs = references.get();
        return reference.isEmpty() ? read : Example.with(read, Column.REFERENCE, logProbs);
    }

    /** Measures the difference between the log-probs of sampler and trainer. */
    private static void compare(List<Example> rows, Map<String, Double> metrics) {
        double sum = 0;
        double most = 0;
        long tokens = 0;
        for (Example row : rows) {
            float[] policy = row.column(Column.BEHAVIOUR);
            float[] sampled = row.column(Column.SAMPLED);
            for (int t = 0; t < policy.length; t++) {
                double gap = Math.abs(policy[t] - sampled[t]);
                sum += gap;
                most = Math.max(most, gap);
                tokens++;
            }
        }
        metrics.put("sampling/sampling_logp_difference/mean", sum / Math.max(1, tokens));
        metrics.put("sampling/sampling_logp_difference/max", most);
    }

    /** Starts to compute the reference's log-probs on the ranks that have it; empty without a reference. */
    private Supplier<List<float[]>> referenceReading(List<Example> rows) {
        return reference
                .map(other -> KlMeter.referenceLogProbs(other, rows, rollouts.drawnAt(), microbatches, placement))
                .orElse(List::of);
    }

    /** Log-probs of each completion over the whole vocabulary. */
    private List<float[]> whole(Rows rows) {
        return rows.each(rows.examples().getFirst().has(Column.WHOLE) ? Column.WHOLE : policyColumn());
    }

    /** The estimated KL divergence from the reference at each token of each completion; 0 without a reference. */
    private List<double[]> kl(Rows rows) {
        List<float[]> policy = whole(rows);
        if (reference.isEmpty()) { return policy.stream().map(tokens -> new double[tokens.length]).toList(); }
        List<float[]> others = rows.each(Column.REFERENCE);
        List<float[]> full = method.shaping().klEstimator() == KlEstimator.FULL
                ? rows.joined(reader().divergence(rows.examples(), reference.get()).stream().flatMap(List::stream)
                        .toList())
                : List.of();
        return IntStream.range(0, policy.size()).mapToObj(n -> {
            double[] kl = new double[policy.get(n).length];
            for (int t = 0; t < kl.length; t++) {
                kl[t] = method.shaping().klEstimator().of(policy.get(n)[t] - others.get(n)[t],
                        full.isEmpty() ? 0 : full.get(n)[t]);
            }
            return kl;
        }).toList();
    }

    /** The summed log-prob difference between policy and reference for each completion; 0 without a reference. */
    private double[] distances(Rows rows) {
        List<float[]> policy = whole(rows);
        double[] distances = new double[policy.size()];
        if (reference.isEmpty()) { return distances; }
        List<float[]> others = rows.each(Column.REFERENCE);
        for (int n = 0; n < distances.length; n++) {
            for (int t = 0; t < policy.get(n).length; t++) { distances[n] += policy.get(n)[t] - others.get(n)[t]; }
        }
        return distances;
    }

    /** Updates the KL weight. This comes last, because the rewards of these completions use the previous weight. */
    private void steer(double[] distances, Map<String, Double> metrics) {
        double mean = Arrays.stream(distances).average().orElseThrow();
        metrics.put(KlLimit.DISTANCE, mean);
        metrics.put("objective/kl_coef", kl.beta());
        kl = kl.after(mean, distances.length);
    }

    /** Mean advantage and KL of each completion for {@code rollouts.jsonl}; empty for completions without a score. */
    private List<List<Map<String, Double>>> log(List<RolloutGroup> groups, Estimates estimates, double[] distances) {
        List<List<Map<String, Double>>> log = new ArrayList<>();
        int place = 0;
        for (RolloutGroup group : groups) {
            List<Map<String, Double>> ofGroup = new ArrayList<>();
            for (Score score : group.scores()) {
                Map<String, Double> made = new LinkedHashMap<>();
                if (score.usable()) {
                    made.put("advantage", Arrays.stream(estimates.advantages()[place]).average().orElse(0));
                    if (reference.isPresent()) { made.put("kl", distances[place]); }
                    place++;
                }
                ofGroup.add(made);
            }
            log.add(ofGroup);
        }
        return log;
    }

    private Estimates estimates(List<RolloutGroup> groups, Rows rows, List<double[]> kl,
            Map<String, Double> metrics) {
        Experience rewards = experience(groups, rows, 0, rewards(groups, kl));
        if (constraint.isEmpty() || !(method.advantage() instanceof Gae gae)) {
            Estimate estimate = method.advantage().of(rewards);
            return new Estimates(List.of(estimate), estimate.advantages());
        }
        double[] costs = groups.stream().flatMap(group -> group.costs().stream()).mapToDouble(Score::total).toArray();
        double[] totals = groups.stream().flatMap(group -> group.scores().stream())
                .mapToDouble(score -> method.shaping().score(score.total(), true)).toArray();
        metrics.putAll(constraint.get().update(totals, costs));
        double[][] shaped = new double[costs.length][];
        for (int n = 0; n < costs.length; n++) {
            shaped[n] = constraint.get().tokenCosts(method.shaping(), costs[n], beta(), kl.get(n));
        }
        return constraint.get().estimate(gae, rewards, experience(groups, rows, 1, shaped), beta());
    }

    @Override public Optional<String> finalWarning() { return constraint.flatMap(CostConstraint::warning); }

    private Experience experience(List<RolloutGroup> groups, Rows rows, int critic, double[][] rewards) {
        int[] owners = IntStream.range(0, groups.size())
                .flatMap(g -> groups.get(g).rollouts().stream().mapToInt(rollout -> g)).toArray();
        return new Experience(owners, rewards, values(groups, rows, critic));
    }

    /** The values at the tokens of each completion, from a critic or from the value of the prompt. */
    private double[][] values(List<RolloutGroup> groups, Rows rows, int critic) {
        if (!expected.isEmpty()) {
            return groups.stream().flatMap(group -> group.rollouts().stream().map(rollout -> {
                double[] same = new double[rollout.completionIds().length];
                Arrays.fill(same, expected.of(group.prompt()));
                return same;
            })).toArray(double[][]::new);
        }
        return model.critics().isEmpty()
                ? new double[0][]
                : rows.each(RolloutInputBuilder.VALUES.get(critic)).stream().map(AdvantageMaker::wide)
                        .toArray(double[][]::new);
    }

    private double beta() { return method.kl().beta() == 0 ? 0 : kl.beta(); }

    /** The shaped rewards of each completion's tokens. */
    private double[][] rewards(List<RolloutGroup> groups, List<double[]> kl) {
        Iterator<double[]> next = kl.iterator();
        List<double[]> rewards = new ArrayList<>();
        for (RolloutGroup group : groups) {
            for (int i = 0; i < group.rollouts().size(); i++) {
                double cost = group.costs().isEmpty() ? 0 : group.costs().get(i).total();
                rewards.add(rewards(group.scores().get(i), cost, ended(group.rollouts().get(i)), next.next()));
            }
        }
        return rewards.toArray(double[][]::new);
    }

    private double[] rewards(Score score, double cost, boolean ended, double[] kl) {
        double total = score.total() - method.costPrice() * cost;
        double[] rewards = method.shaping().rewards(method.shaping().score(total, ended), beta(), kl);
        if (score instanceof Score.Dense(float[] dense)) {
            rewards[rewards.length - 1] -= score.total();
            for (int t = 0; t < dense.length; t++) { rewards[t] += dense[t]; }
        }
        return rewards;
    }

    private static boolean ended(Rollout rollout) { return rollout.stop() != StopReason.LENGTH; }

    /** Adds advantages, loss weights and targets of the critics, and removes columns that no step reads. */
    private List<Example> finished(List<RolloutGroup> groups, List<Example> rows, Estimates estimates) {
        List<Example> finished = new ArrayList<>();
        int place = 0;
        for (int g = 0; g < rows.size(); g++) {
            List<Rollout> answers = groups.get(g).rollouts();
            int first = place;
            place += answers.size();
            Example row = rows.get(g).without(Column.WHOLE);
            if (readsAgain() && corrections.importance() == Correction.NONE) { row = row.without(Column.SAMPLED); }
            if (!method.referenceInLoss()) { row = row.without(Column.REFERENCE); }
            row = row.with(Column.ADVANTAGE, each(answers, i -> RowColumns.narrow(estimates.advantages()[first + i])))
                    .with(Column.WEIGHT,
                            each(answers, i -> weights(answers.get(i), estimates.rewards().usable()[first + i])));
            for (int c = 0; c < model.critics().size(); c++) {
                int critic = c;
                row = row.with(RolloutInputBuilder.RETURNS.get(c),
                        each(answers, i -> RowColumns.narrow(estimates.all().get(critic).returns()[first + i])));
            }
            finished.add(row);
        }
        return finished;
    }

    private static List<float[]> each(List<Rollout> answers, IntFunction<float[]> numbers) {
        return IntStream.range(0, answers.size()).mapToObj(numbers).toList();
    }

    private float[] weights(Rollout answer, boolean usable) {
        boolean trained = usable && (ended(answer) || !rollouts.maskTruncatedCompletions());
        return RowColumns.constant(answer.completionIds().length, trained ? 1 : 0);
    }

    private static double[] wide(float[] values) {
        double[] wide = new double[values.length];
        for (int i = 0; i < wide.length; i++) { wide[i] = values[i]; }
        return wide;
    }

    @Override public StateDict stateDict() {
        StateDict state = StateDict.ofValues(Map.of("beta", kl.beta()));
        if (method.scales()) { state = state.with("scaler", StateDict.of(scores)); }
        return constraint.isEmpty() ? state : state.with("multiplier", constraint.get().stateDict());
    }

    @Override public void loadStateDict(StateDict state) {
        kl = kl.withBeta(state.number("beta"));
        if (method.scales()) { scores = state.part("scaler").runningMeanStd(); }
        constraint.ifPresent(each -> each.loadStateDict(state.part("multiplier")));
    }
}
