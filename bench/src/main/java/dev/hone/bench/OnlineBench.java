package dev.hone.bench;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.objective.registry.Objectives;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Machine;
import dev.hone.train.report.RunHistory;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;

/**
 * Measures online RL and distillation for the comparison with other libraries:
 * {@code OnlineBench METHOD --model … --data …} with the settings of {@code hone METHOD}. The reward is the share of
 * even token ids, which takes no time. Prints JSON with steps per second, including generation, and the share of each
 * phase. The values are medians over all steps but the first two; the last step always counts.
 */
public final class OnlineBench {
    private static final int WARM_UP = 2;

    private OnlineBench() {}

    public static void main(String[] args) {
        Objectives.Entry entry = Objectives.find(args[0]).orElseThrow();
        List<String> words = new ArrayList<>(Arrays.asList(args).subList(1, args.length));
        words.addAll(List.of("--logging_steps", "1", "--save_steps", "0", "--samples", "0", "--overwrite", "true"));
        boolean judged = !Methods.learnsFromTeacher(entry);
        if (judged) { words.addAll(List.of("--chat_template", "none")); }
        List<Class<? extends Record>> own = Methods.settings(entry);
        Config config = ConfigReader.of(JobSettings.types(own)).parse(words);
        JobSettings settings = JobSettings.of(config, own);
        RunSummary summary = Recipes.job(settings, TrainingJob.RunContext.program(),
                judged ? List.of(NamedReward.of("even", OnlineBench::even)) : List.of()).run();
        Path metrics = settings.run().out().resolve("metrics.jsonl");
        System.out.println(line(RunHistory.read(metrics), summary));
    }

    private static Score even(RewardInput input) {
        long even = Arrays.stream(input.completionIds()).filter(id -> id % 2 == 0).count();
        return Score.of((double) even / Math.max(1, input.completionIds().length));
    }

    private static String line(RunHistory history, RunSummary summary) {
        double rollout = median(history, "time/rollout");
        double reward = median(history, "time/reward");
        double experience = median(history, "time/experience");
        double learning = median(history, "step_seconds");
        double whole = rollout + reward + experience + learning;
        return String.format(Locale.ROOT,
                "{\"case\": \"hone_online\", \"steps\": %d, \"steps_per_s\": %.4f, \"step_s\": %.3f,"
                        + " \"shares\": {\"rollout\": %.3f, \"reward\": %.3f, \"experience\": %.3f,"
                        + " \"learning\": %.3f}, \"new_tokens\": %.1f, \"peak_rss_mib\": %d, \"threads\": %d}",
                summary.steps(), 1 / whole, whole, rollout / whole, reward / whole, experience / whole,
                learning / whole, median(history, "completions/mean_length"), Machine.peakResident() >> 20,
                Engine.threads());
    }

    private static double median(RunHistory history, String name) {
        double[] all = history.curve(name).ys();
        double[] values = Arrays.stream(all).skip(Math.clamp(all.length - 1L, 0, WARM_UP)).sorted().toArray();
        return values.length == 0 ? 0 : values[values.length / 2]; // the phase took no time
    }
}
