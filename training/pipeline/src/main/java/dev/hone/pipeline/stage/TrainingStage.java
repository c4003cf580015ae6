package dev.hone.pipeline.stage;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.objective.registry.MethodKind;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.run.Launcher;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;

/** Trains a policy or a reward model. */
public record TrainingStage(Objectives.Entry method) implements Stage {
    @Override public String name() { return method.name(); }

    @Override
    public Makes makes() { return method.kind() == MethodKind.REWARD_MODEL ? Makes.REWARD_MODEL : Makes.POLICY; }

    @Override
    public List<Class<? extends Record>> settings() { return JobSettings.types(Methods.settings(method)); }

    @Override public ConfigReader reader() { return Methods.reader(method); }

    @Override public void require(Config config) { Recipes.require(job(config)); }

    @Override public void requireData(Config config) { Recipes.requireData(job(config)); }

    @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
        RunSummary summary = Launcher.of(method, config).run(context);
        return new Outcome(summary.end() != RunLoop.End.INTERRUPTED, summary.metrics());
    }

    public JobSettings job(Config config) { return JobSettings.of(config, Methods.settings(method)); }
}
