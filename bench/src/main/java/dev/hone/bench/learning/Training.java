package dev.hone.bench.learning;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;

/** Runs Hone's training commands. */
final class Training {
    private static final Map<String, Object> ALL = Map.of("chat_template", "none", "dtype", "fp32", "threads", 1,
            "logging_steps", 1, "samples", 0, "tensorboard", false, "overwrite", true);

    private Training() {}

    /** Runs {@code hone sft}, for pre-training and fine-tuning. */
    static RunSummary demonstrations(Path out, Map<String, ?> settings) {
        List<String> words = words(out, settings);
        return Recipes.job(Methods.settings("sft", words), quiet(words)).run();
    }

    /** Runs {@code hone COMMAND} for a method with labels or rewards. */
    static RunSummary of(String command, Path out, Map<String, ?> settings) {
        List<String> words = words(out, settings);
        List<Class<? extends Record>> types = Methods.settings(Objectives.find(command).orElseThrow());
        Config config = ConfigReader.of(JobSettings.types(types)).parse(words);
        return Recipes.job(JobSettings.of(config, types), quiet(words)).run();
    }

    private static List<String> words(Path out, Map<String, ?> settings) {
        Map<String, Object> whole = new LinkedHashMap<>(ALL);
        whole.putAll(settings);
        whole.put("out", out);
        return whole.entrySet().stream().map(each -> "--" + each.getKey() + "=" + each.getValue()).toList();
    }

    private static TrainingJob.RunContext quiet(List<String> words) {
        return new TrainingJob.RunContext(words, new PrintStream(PrintStream.nullOutputStream()), () -> false);
    }
}
