package dev.hone.train.plan;

import module java.base;
import dev.hone.objective.PreferenceObjective;
import dev.hone.objective.XpoInputs;
import dev.hone.objective.advantage.MissingEosPenalty;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.advantage.Selection;
import dev.hone.objective.registry.MethodKind;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.KlSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RolloutSettings.Asynchronous;
import dev.hone.train.settings.SamplerSettings;

/**
 * How a run gets scored completions, and what it makes of them.
 *
 * @param rollouts with the temperature of the method
 * @param prompts per generation
 * @param samples completions per prompt
 * @param asynchronous as the user has set it; {@code corrections} has the effective values
 * @param rival whether a second policy completes the same prompts, as an opponent
 * @param gradient present for methods that follow the gradient of rewards
 * @param selection present for methods that imitate their best completions
 * @param penalty for completions that do not end
 * @param klLimit in nats per completion; 0 = none
 * @param klSamples the most completions of a generation that the reference reads only for the KL metric
 */
public record OnlinePlan(RolloutSettings rollouts, int prompts, int samples, Source source, Asynchronous asynchronous,
        SamplerSettings samplers, Corrections corrections, RewardPlan rewards, boolean rival,
        Optional<PolicyGradientPlan> gradient, Optional<Selection> selection, MissingEosPenalty penalty,
        double klLimit, int klSamples) {
    private static final double SELECTION_TEMPERATURE = 0.85;
    private static final double COMPARISON_TEMPERATURE = 0.9;

    /** Who generates the completions for training. */
    public enum Source {
        /** The policy, between two steps. */
        LOCAL,
        /** Copies of the policy, during the steps. */
        BACKGROUND,
        /** Inference servers. */
        REMOTE
    }

    /**
     * Whether the policy surely does not read its completions again. The models are not loaded yet, so this assumes
     * that the sampler computes differently and that a critic is shared.
     */
    boolean keepsSampledLogProbs() {
        return gradient.flatMap(each -> each.advantages()
                .filter(method -> !method.readsAgain(rollouts.steps(), true, each.critic().isPresent()))).isPresent();
    }

    static OnlinePlan of(JobSettings settings, MethodKind kind, RolloutSettings chosen, ProgramInputs program) {
        RewardPlan rewards = RewardPlan.of(settings, program);
        Optional<PolicyGradientPlan> gradient = kind == MethodKind.POLICY_GRADIENT
                ? Optional.of(PolicyGradientPlan.of(settings, rewards))
                : Optional.empty();
        Optional<Selection> selection = settings.find(Selection.class);
        boolean rival = gradient.flatMap(PolicyGradientPlan::opponent).isPresent()
                || Objectives.inputs(settings.objective().getClass()) == XpoInputs.class;
        RolloutSettings rollouts = chosen.usually(kind == MethodKind.SELECTION
                ? SELECTION_TEMPERATURE
                : kind == MethodKind.ONLINE_PAIRS || rival ? COMPARISON_TEMPERATURE : 1);
        int samples = rollouts.numGenerations()
                .or(() -> gradient.flatMap(PolicyGradientPlan::advantages).map(each -> each.advantage().usualAnswers()))
                .or(() -> selection.map(Selection::usualAnswers))
                .orElse(settings.objective() instanceof PreferenceObjective ? 2 : 1);
        int prompts = Math.multiplyExact(settings.training().rowsPerStep(), rollouts.numMiniBatches()) / samples;
        Asynchronous asynchronous = settings.find(Asynchronous.class).orElse(Asynchronous.OFF);
        SamplerSettings samplers = SamplerSettings.of(settings);
        Source source = samplers.isOn() ? Source.REMOTE : asynchronous.isOn() ? Source.BACKGROUND : Source.LOCAL;
        Corrections corrections = Corrections.of(asynchronous, samplers,
                gradient.flatMap(PolicyGradientPlan::onPolicyReason).isEmpty());
        double klLimit = settings.find(KlSettings.class).map(KlSettings::klLimit)
                .or(() -> settings.find(KlSettings.KlBound.class).map(KlSettings.KlBound::klLimit)).orElse(0.0);
        int klSamples = klLimit > 0
                ? Integer.MAX_VALUE
                : settings.find(KlSettings.KlMetric.class).map(KlSettings.KlMetric::klSamples).orElse(0);
        return new OnlinePlan(rollouts, prompts, samples, source, asynchronous, samplers, corrections, rewards, rival,
                gradient, selection, penalty(settings), klLimit, klSamples);
    }

    /** The {@code missing_eos_penalty} of a run. Methods that shape their rewards have it among those settings. */
    public static MissingEosPenalty penalty(JobSettings settings) {
        return settings.find(MissingEosPenalty.class).orElseGet(() -> new MissingEosPenalty(
                settings.find(RewardShaping.class).flatMap(RewardShaping::missingEosPenalty)));
    }

    /** Whether a penalty in the rewards or a limit needs the KL divergence of all completions. */
    public boolean limitsKl() {
        return klLimit > 0 || gradient.flatMap(PolicyGradientPlan::kl).filter(kl -> kl.klCoef() > 0).isPresent();
    }

    /** The number of generations that are completed during the steps. */
    public int staleness() { return asynchronous.maxStaleness(); }

    /** The number of consecutive generations that use the same prompts. */
    public int cycle() { return selection.map(Selection::cycle).orElse(1); }

    /** Optimizer steps for one pass over this number of prompts. */
    public long stepsPerEpoch(int allPrompts) {
        return Math.max(1, Math.ceilDiv(allPrompts, prompts) * rollouts.steps() * cycle());
    }

    /** The most completions of this number of prompts that a selection keeps, if no scores are equal. */
    int selected(int count) {
        int most = 1;
        for (int generation = 0; generation < cycle(); generation++) {
            int pool = count * samples * (generation + 1);
            boolean[] kept = selection.orElseThrow().keep(IntStream.range(0, pool).map(i -> i % count).toArray(),
                    IntStream.range(0, pool).asDoubleStream().toArray(), generation);
            most = Math.max(most, (int) IntStream.range(0, pool).filter(i -> kept[i]).count());
        }
        return most;
    }
}
