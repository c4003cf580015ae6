package dev.hone.pipeline.stage;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.objective.registry.MethodKind;
import dev.hone.objective.registry.Objectives;
import dev.hone.reward.NamedReward;
import dev.hone.train.data.PromptText;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.plan.ProgramInputs;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.run.Launcher;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;

/** Trains a policy or a reward model. */
public class TrainingStage implements Stage {
    private final Objectives.Entry method;
    private final List<NamedReward> rewards;

    public TrainingStage(Objectives.Entry method) { this(method, List.of()); }

    /** @param rewards the functions of a Java program */
    public TrainingStage(Objectives.Entry method, List<NamedReward> rewards) {
        this.method = method;
        this.rewards = rewards;
    }

    public Objectives.Entry method() { return method; }

    public List<NamedReward> rewards() { return rewards; }

    @Override public String identity() {
        return rewards.stream().map(each -> " " + each.name() + ":" + each.weight()).reduce(name(), String::concat);
    }

    @Override public String name() { return method.name(); }

    @Override
    public Makes makes() { return method.kind() == MethodKind.REWARD_MODEL ? Makes.REWARD_MODEL : Makes.POLICY; }

    @Override
    public List<Class<? extends Record>> settings() { return JobSettings.types(Methods.settings(method)); }

    @Override public ConfigReader reader() { return Methods.reader(method); }

    @Override public void require(Config config) {
        RunPlan.of(job(config), new ProgramInputs(rewards, List.of(), Optional.empty())).require();
    }

    @Override public void requireData(Config config) {
        JobSettings job = job(config);
        if (rewards.isEmpty()) {
            Recipes.requireData(job);
        } else { // the settings alone may lack a reward
            PromptText.load(job.text(), job.data());
        }
    }

    @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
        RunSummary summary = Launcher.of(method, config).with(rewards, List.of(), Optional.empty()).run(context);
        return new Outcome(summary.end() != RunLoop.End.INTERRUPTED, summary.metrics());
    }

    public JobSettings job(Config config) { return JobSettings.of(config, Methods.settings(method)); }
}
