package dev.hone;

import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Log;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.rlhf.Rlhf;
import dev.hone.pipeline.rlhf.RlhfFunctions;
import dev.hone.pipeline.rlhf.RlhfSettings;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.report.RunListener;
import dev.hone.train.run.RunSummary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Learns from preferences or from a rater, as {@code hone rlhf} does: SFT, a reward model, and reinforcement
 * learning. {@link #with} also sets a key of all stages, such as {@code seed}, or of one, such as
 * {@code grpo.max_steps}. A builder is mutable and not thread-safe.
 *
 * <pre>{@code
 * Trained run = Hone.rlhf(model).preferences(pairs).out(Path.of("runs/rlhf")).run();
 * }</pre>
 */
public final class RlhfBuilder implements Configurable<RlhfBuilder> {
    private static final ConfigReader READER = ConfigReader.of(RlhfSettings.class);

    private final Inputs inputs = new Inputs();
    private final List<Consumer<Progress>> observers = new ArrayList<>();
    private final List<NamedReward> rewards = new ArrayList<>();
    private Optional<RewardFunction> rater = Optional.empty();

    RlhfBuilder(String model) { with("model", model); }

    @Override public RlhfBuilder with(String key, Object value) {
        inputs.set(key, value);
        return this;
    }

    /** A file with pairs, rankings or ratings of answers. */
    public RlhfBuilder preferences(Path file) { return with("preferences", List.of(file)); }

    /**
     * Rows such as {@link Preference}, {@link SafetyPreference}, {@link Ranking} or {@link ScoredAnswer}, or your own
     * records with such columns.
     */
    public RlhfBuilder preferences(Collection<? extends Record> rows) { return records("preferences", rows); }

    /** A file with prompts and good answers, which SFT learns before the preferred answers. */
    public RlhfBuilder demonstrations(Path file) { return with("demonstrations", List.of(file)); }

    /** Rows such as {@link Demonstration}; see {@link #demonstrations(Path)}. */
    public RlhfBuilder demonstrations(Collection<? extends Record> rows) { return records("demonstrations", rows); }

    /** A file with prompts for reinforcement learning. Default: the prompts of the preferences. */
    public RlhfBuilder prompts(Path file) { return with("prompts", List.of(file)); }

    /** Records with a component {@code prompt}; see {@link #prompts(Path)}. */
    public RlhfBuilder prompts(Collection<? extends Record> rows) { return records("prompts", rows); }

    private RlhfBuilder records(String key, Collection<? extends Record> rows) {
        inputs.records(key, RowSource.of(rows));
        return this;
    }

    /**
     * Who rates the model's own answers and chooses the result: {@code "people"}, a judge, or another reward. With
     * people, a run ends as {@link Trained.End#STOPPED} whenever it needs ratings, and logs the command for them.
     */
    public RlhfBuilder rater(String selection) { return with("rater", selection); }

    /**
     * A function that rates answers; higher is better. If it throws in a round, the run ends and keeps the ratings so
     * far. Stored ratings also hold for a changed function, so give such a function another folder.
     */
    public RlhfBuilder rater(RewardFunction function) {
        rater = Optional.of(function);
        return rater(Rater.PROGRAM);
    }

    /** A Markdown file with a list of guidelines. */
    public RlhfBuilder guidelines(Path file) { return with("guidelines", file); }

    /** Adds a guideline that the rater checks. One that begins with "Never" or "Always" is hard. */
    public RlhfBuilder guideline(String sentence) {
        inputs.guidelines.add(sentence);
        return this;
    }

    /** Adds a guideline that an answer keeps if the function returns true. */
    public RlhfBuilder guideline(String sentence, Predicate<Completion> kept) {
        inputs.guideline(sentence, kept);
        return this;
    }

    /** The model that writes the first replies by the guidelines: a URL, {@code judge(url=…)}, a folder or a name on the hub. */
    public RlhfBuilder teacher(String model) { return with("teacher", model); }

    /** The system message of all stages, which the trained model keeps. */
    public RlhfBuilder systemPrompt(String text) { return with("system_prompt", text); }

    /** The number of threads that compute. Default: all cores. */
    public RlhfBuilder threads(int count) { return with("threads", count); }

    /** The time for all trainings, such as {@code "30m"}. */
    public RlhfBuilder timeBudget(String time) { return with("time_budget", time); }

    /** The most answers that the rater rates for the training, in all rounds. A pair has two. */
    public RlhfBuilder ratings(int answers) { return with("ratings", answers); }

    /** The rounds of ratings, reward model and reinforcement learning. */
    public RlhfBuilder rounds(int rounds) { return with("rounds", rounds); }

    /** Whether an automatic rater is the reward itself, without rounds and without training a reward model. */
    public RlhfBuilder raterAsReward(boolean direct) { return with("rater_as_reward", direct); }

    /** Whether to add SFT on the answers that the rater prefers in the first round. */
    public RlhfBuilder imitateRated(boolean imitate) { return with("imitate_rated", imitate); }

    /** The folder or the hub name of your reward model. The gate tests it if there are preferences. */
    public RlhfBuilder rewardModel(String model) { return with("reward_model", model); }

    /** Like {@link #rewardModel(String)}. */
    public RlhfBuilder rewardModel(Path model) { return with("reward_model", model); }

    /** Adds built-in rewards or plug-ins to reinforcement learning: {@code "length(target=50):0.1"}. */
    public RlhfBuilder reward(String... selections) {
        inputs.add("reward", List.of(selections));
        return this;
    }

    /** Adds a reward. The first one is called {@code custom} in the metrics, the second {@code custom_2}. */
    public RlhfBuilder reward(RewardFunction function) {
        return reward(rewards.isEmpty() ? "custom" : "custom_" + (rewards.size() + 1), 1, function);
    }

    /** Adds a reward with a name for the metrics, and with its factor in the total reward. */
    public RlhfBuilder reward(String name, double weight, RewardFunction function) {
        rewards.add(new NamedReward(name, function, weight));
        return reward(Rater.PROGRAM);
    }

    /** Leaves out SFT, so the later stages start from your model. */
    public RlhfBuilder skipSft() { return with("skip", List.of("sft")); }

    /**
     * The folder or the hub name of the model that the reward model starts from. Default: a small encoder from the hub
     * for a small model and short English pairs, otherwise the SFT model.
     */
    public RlhfBuilder rewardBase(String model) { return with("reward_base", model); }

    /** Starts the reward model from the SFT model, even if an encoder suits the task. */
    public RlhfBuilder rewardFromSft() { return with("reward_from_sft", true); }

    /**
     * The method of reinforcement learning: grpo, ppo, rloo, raft or ppo-lag. Default: ppo-lag with a cost model if the
     * preferences have safety labels, otherwise grpo.
     */
    public RlhfBuilder method(String name) { return with("method", name); }

    /** A built-in chat template, a .jinja file, or none for plain text. Default: the model's template. */
    public RlhfBuilder chatTemplate(String template) { return with("chat_template", template); }

    /** The maximum tokens of an answer in reinforcement learning. Default: room for the preferred answers. */
    public RlhfBuilder maxCompletionLength(int tokens) { return with("max_completion_length", tokens); }

    /** The folder for the pipeline file, the stages and the final model. */
    public RlhfBuilder out(Path folder) { return with("out", folder); }

    /** Whether to continue the interrupted stage from its last checkpoint. */
    public RlhfBuilder resume(boolean resume) { return with("resume", resume); }

    /** Whether to replace the pipeline in the folder. Only stages whose settings or rows have changed run again. */
    public RlhfBuilder overwrite(boolean overwrite) { return with("overwrite", overwrite); }

    /** Calls a function after each step, on the training thread. The steps of each stage count from 1. */
    public RlhfBuilder onProgress(Consumer<Progress> observer) {
        observers.add(observer);
        return this;
    }

    /**
     * Trains and waits for the end. The result is the model that the rater or the reward model prefers.
     *
     * @throws dev.hone.config.ConfigException with all invalid and missing values
     * @throws dev.hone.eval.GateException if the ratings give no usable reward model. An earlier model is saved.
     */
    public Trained run() { return launch().await(); }

    /** Checks the settings and writes the program's rows on this thread, then trains in the background. */
    public Training start() { return launch().logFailure(); }

    private Training launch() { return BuilderNames.in(getClass(), this::prepare); }

    private Training prepare() {
        Config given = config(inputs.settings());
        RlhfSettings checked = given.get(RlhfSettings.class);
        if (checked.writeOnly()) { throw new IllegalArgumentException("write_only is a flag of hone rlhf: remove it"); }
        Rlhf.refuseOwnModels(given, Overrides.of(inputs.settings())); // before the program's rows are written
        Map<String, Object> values = inputs.settings(inputs.write(checked.out()));
        Config config = config(values);
        values.keySet().removeIf(READER::knows);
        ProgressLog log = new ProgressLog(getClass());
        Rlhf rlhf = new Rlhf(config, Overrides.of(values), new RlhfFunctions(rater, List.copyOf(rewards)), Log.NOTICES);
        List<RunListener> listeners = new ArrayList<>(List.of(log));
        observers.forEach(observer -> listeners.add(log.notifying(observer)));
        return new Training(log, stop -> {
            RunSummary summary = BuilderNames.in(getClass(), () -> {
                try (OutFolder _ = rlhf.claim()) {
                    return inputs.guidelines.during(() -> rlhf.write().run(listeners, stop)).requireComplete()
                            .summary();
                }
            });
            return new Trained(checked.out(), summary, BuilderNames.verdict(summary, getClass()));
        });
    }

    private static Config config(Map<String, Object> values) {
        Map<String, Object> known = new LinkedHashMap<>(values);
        known.keySet().removeIf(key -> !READER.knows(key));
        return READER.bind(known, "Java program");
    }
}
