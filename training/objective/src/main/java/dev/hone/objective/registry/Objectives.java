package dev.hone.objective.registry;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.config.Plugins;
import dev.hone.objective.Objective;
import dev.hone.objective.advantage.Advantage.BatchNormalized;
import dev.hone.objective.advantage.Selection.BestOfN;
import dev.hone.objective.advantage.MissingEosPenalty;
import dev.hone.objective.advantage.Advantage.Gae;
import dev.hone.objective.advantage.Advantage.GroupRelative;
import dev.hone.objective.advantage.Advantage.LeaveOneOut;
import dev.hone.objective.advantage.Advantage.MeanBaseline;
import dev.hone.objective.advantage.Advantage.OptimalValue;
import dev.hone.objective.advantage.RewardShaping;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.objective.advantage.Selection.RisingQuantile;
import dev.hone.objective.distillation.Gkd;
import dev.hone.objective.distillation.Gold;
import dev.hone.objective.distillation.MiniLlm;
import dev.hone.objective.distillation.Opd;
import dev.hone.objective.distillation.Sdft;
import dev.hone.objective.policy.A2c;
import dev.hone.objective.policy.A2po;
import dev.hone.objective.policy.FlowRl;
import dev.hone.objective.policy.Gmpo;
import dev.hone.objective.policy.Grpo;
import dev.hone.objective.policy.Ilql;
import dev.hone.objective.policy.Lagrangian;
import dev.hone.objective.policy.NashMd;
import dev.hone.objective.policy.MixturePolicy;
import dev.hone.objective.policy.Ppo;
import dev.hone.objective.policy.Reinforce;
import dev.hone.objective.policy.ReinforcePlusPlus;
import dev.hone.objective.policy.Rloo;
import dev.hone.objective.policy.Sdpo;
import dev.hone.objective.policy.Sft;
import dev.hone.objective.policy.SolutionHint;
import dev.hone.objective.policy.TargetPo;
import dev.hone.objective.policy.TopMask;
import dev.hone.objective.policy.Trpo;
import dev.hone.objective.policy.Xpo;
import dev.hone.objective.preference.Bco;
import dev.hone.objective.preference.Cpo;
import dev.hone.objective.preference.CpoSimpo;
import dev.hone.objective.preference.Dpo;
import dev.hone.objective.preference.Kto;
import dev.hone.objective.preference.Orpo;
import dev.hone.objective.preference.Simpo;
import dev.hone.objective.preference.Tpo;
import dev.hone.objective.reward.RewardObjectives.BinnedReward;
import dev.hone.objective.reward.RewardObjectives.CostModel;
import dev.hone.objective.reward.RewardObjectives.PairwiseReward;
import dev.hone.objective.reward.RewardObjectives.ProcessReward;
import dev.hone.objective.reward.RewardObjectives.RankedReward;
import dev.hone.objective.reward.RewardObjectives.RegressionReward;
import dev.hone.objective.reward.RewardObjectives.TokenwiseReward;

/** All objectives, by the names of their commands. */
public final class Objectives {
    /** The default method. */
    public static final String DEMONSTRATIONS = "sft";
    private static final List<Entry> ALL = List.of(
            new Entry(DEMONSTRATIONS, Sft.class, "supervised fine-tuning on demonstrations"),
            new Entry("gkd", Gkd.class, "distillation: learn the token probabilities of a teacher"),
            new Entry("sdft", Sdft.class, "self-distillation: the model teaches itself with a hint in its prompt"),
            new Entry("opd", Opd.class, "on-policy distillation: a teacher's log-probs reward the student's tokens"),
            new Entry("minillm", MiniLlm.class, "on-policy distillation with the reverse KL divergence"),
            new Entry("gold", Gold.class, "distillation from a teacher with a different tokenizer"),
            new Entry("dpo", Dpo.class, "preference pairs, with a reference model (direct preference optimisation)"),
            new Entry("cpo", Cpo.class, "preference pairs, without a reference model, plus cross-entropy"),
            new Entry("simpo", Simpo.class, "preference pairs, without a reference model, on mean log-probs"),
            new Entry("cpo-simpo", CpoSimpo.class, "SimPO plus cross-entropy on the chosen completions"),
            new Entry("orpo", Orpo.class, "fine-tuning and preference pairs in one loss, without a reference model"),
            new Entry("kto", Kto.class, "single completions labelled good or bad (Kahneman-Tversky optimisation)"),
            new Entry("bco", Bco.class, "single completions labelled good or bad, with a binary classifier loss"),
            new Entry("tpo", Tpo.class, "preference pairs with a third, gold completion"),
            new Entry("ilql", Ilql.class,
                    "offline RL: learn Q and V heads from scored completions and use them for sampling"),
            new Entry("reward", PairwiseReward.class, "reward model from preference pairs"),
            new Entry("reward-tokens", TokenwiseReward.class,
                    "reward model from preference pairs, with a score at every token"),
            new Entry("reward-ranked", RankedReward.class, "reward model from ranked lists of completions"),
            new Entry("reward-regression", RegressionReward.class, "reward model that predicts given scores"),
            new Entry("reward-bins", BinnedReward.class, "reward model that predicts the class (bin) of a score"),
            new Entry("cost", CostModel.class, "cost model for safety: a cost above 0 means unsafe"),
            new Entry("prm", ProcessReward.class, "process reward model: scores each step of a solution"));

    private static final List<Entry> ONLINE = List.of(
            new Entry("ppo", Ppo.class, "proximal policy optimisation with a critic", Gae.class, ValueBins.class,
                    RewardShaping.class),
            new Entry("ppo-lag", Ppo.class, "PPO with a limit on costs (PPO-Lagrangian)", Gae.class,
                    ValueBins.class, RewardShaping.class, Lagrangian.class),
            new Entry("nlpo", Ppo.class, "PPO that samples only tokens that an earlier policy finds likely",
                    Gae.class, ValueBins.class, RewardShaping.class, TopMask.class),
            new Entry("grpo", Grpo.class, "compare each completion with the others of its prompt; no critic",
                    GroupRelative.class),
            new Entry("sdpo", Sdpo.class,
                    "learn from rewards and from the model itself with a correct solution in its prompt",
                    GroupRelative.class, SolutionHint.class),
            new Entry("target-po", TargetPo.class,
                    "learn a target distribution over the completions of a prompt",
                    GroupRelative.class),
            new Entry("flowrl", FlowRl.class,
                    "sample each completion in proportion to its exponentiated reward, for variety",
                    GroupRelative.class),
            new Entry("a2po", A2po.class,
                    "one completion per prompt; the reference model estimates the expected reward",
                    OptimalValue.class),
            new Entry("gmpo", Gmpo.class, "GRPO with the geometric mean of importance ratios", GroupRelative.class),
            new Entry("rloo", Rloo.class, "REINFORCE with the other completions of the prompt as baseline",
                    LeaveOneOut.class, RewardShaping.class),
            new Entry("reinforce", Reinforce.class, "plain policy gradient with the mean reward as baseline",
                    MeanBaseline.class,
                    RewardShaping.class),
            new Entry("reinforce++", ReinforcePlusPlus.class,
                    "clipped policy gradient with batch-normalised advantages; no critic", BatchNormalized.class,
                    RewardShaping.class),
            new Entry("a2c", A2c.class, "advantage actor-critic; uses each completion once", Gae.class,
                    ValueBins.class, RewardShaping.class),
            new Entry("trpo", Trpo.class, "the largest step within a KL limit, with a critic",
                    Gae.class, ValueBins.class, RewardShaping.class),
            new Entry("raft", Sft.class, "fine-tune on the policy's best completions", BestOfN.class),
            new Entry("rft", Sft.class, "fine-tune on completions above a rising quantile of the rewards",
                    RisingQuantile.class),
            new Entry("online-dpo", Dpo.class, "DPO on two completions of the policy, ranked by reward",
                    MissingEosPenalty.class),
            new Entry("xpo", Xpo.class,
                    "online DPO on a completion of the policy and one of the reference model, with exploration",
                    MissingEosPenalty.class),
            new Entry("nash-md", NashMd.class, "learn to win against a mixture of policy and reference model",
                    MissingEosPenalty.class, MixturePolicy.class));

    private Objectives() {}

    /**
     * An objective with its command.
     *
     * @param name of the command
     * @param type a record that is an {@link Objective}; its components are settings
     * @param summary short description for the list of commands
     * @param extraSettings further records with settings, such as the advantage or the selection
     */
    public record Entry(String name, Class<? extends Record> type, String summary,
            List<Class<? extends Record>> extraSettings) {
        @SafeVarargs
        Entry(String name, Class<? extends Record> type, String summary, Class<? extends Record>... extraSettings) {
            this(name, type, summary, List.of(extraSettings));
        }

        /** How the method trains. Only methods on rewards have extra settings. */
        public MethodKind kind() { return MethodKind.of(type, ONLINE.contains(this) || !extraSettings.isEmpty()); }

        /** Creates the objective with its defaults. */
        public Objective<?> make() { return make(Map.of()); }

        /** Creates the objective with these settings; missing ones have their defaults. */
        public Objective<?> make(Map<String, ?> settings) {
            return (Objective<?>) ConfigReader.record(type, settings);
        }
    }

    /** All methods; each has a command. */
    public static List<Entry> commands() { return Stream.concat(ALL.stream(), ONLINE.stream()).toList(); }

    /** Objectives on labelled data. */
    public static List<Entry> all() { return ALL; }

    /** Objectives on rewards. */
    public static List<Entry> online() { return ONLINE; }

    /** Finds an objective on labelled data or on rewards, or an {@link ObjectivePlugin}. */
    public static Optional<Entry> find(String name) {
        List<String> names = commands().stream().map(Entry::name).toList();
        return names.contains(name)
                ? Optional.of(commands().get(names.indexOf(name)))
                : Optional.ofNullable(Plugins.load(ObjectivePlugin.class, names).get(name)).map(Objectives::entry);
    }

    /** @throws dev.hone.config.PluginException if the plug-in's record is not an {@link Objective} */
    public static Entry entry(ObjectivePlugin plugin) {
        if (!Objective.class.isAssignableFrom(plugin.type())) {
            throw Plugins.refuse(plugin, "has the type " + plugin.type().getName() + ", expected an Objective.");
        }
        return new Entry(plugin.name(), plugin.type(), plugin.summary(), List.copyOf(plugin.extraSettings()));
    }

    /** The type of an objective's inputs, that is, the type argument of {@link Objective}. */
    public static Class<?> inputs(Class<?> type) {
        for (Type parent : type.getGenericInterfaces()) {
            if (parent instanceof ParameterizedType of && of.getRawType() == Objective.class) {
                return (Class<?>) of.getActualTypeArguments()[0];
            }
            if (parent instanceof Class<?> wider && Objective.class.isAssignableFrom(wider)) { return inputs(wider); }
        }
        throw new IllegalArgumentException(type.getName() + " is not an Objective with a single input type");
    }
}
