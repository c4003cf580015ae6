package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.LoadedModel;
import dev.hone.cli.Manual;
import dev.hone.cli.RankProcess;
import dev.hone.cli.StageCommand;
import dev.hone.cli.Terminal;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.objective.IlqlInputs;
import dev.hone.objective.PreferenceObjective;
import dev.hone.objective.UnpairedObjective;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.LostPeerException;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.report.Interrupts;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;

/** A command for each objective: {@code hone sft}, {@code hone dpo}, {@code hone reward}, {@code hone ppo} … */
public final class TrainCommand extends StageCommand {
    /** Exit code of a run that exceeded kl_limit and restored an earlier checkpoint. */
    private static final int ROLLED_BACK = 3;

    private final Objectives.Entry entry;

    public TrainCommand(Objectives.Entry entry) {
        super(entry.name(), makes(entry), JobSettings.types(Methods.settings(entry)));
        this.entry = entry;
    }

    /** Whether the data is plain demonstrations, not labels or rewards. */
    private static boolean imitates(Objectives.Entry entry) {
        return entry.name().equals(Objectives.DEMONSTRATIONS);
    }

    /** The type of the trained model: reward models are trained on data that scores answers. */
    private static Makes makes(Objectives.Entry entry) {
        boolean policy = imitates(entry) || !entry.extraSettings().isEmpty()
                || PreferenceObjective.class.isAssignableFrom(entry.type())
                || UnpairedObjective.class.isAssignableFrom(entry.type())
                || Objectives.inputs(entry.type()) == IlqlInputs.class || Methods.learnsFromTeacher(entry);
        return policy ? Makes.POLICY : Makes.REWARD_MODEL;
    }

    @Override public Manual manual() {
        return imitates(entry) || Methods.learnsFromTeacher(entry)
                ? super.manual()
                : Manual.of(entry.extraSettings().isEmpty() ? "labelled" : "rewarded", name(),
                        Optional.of(entry.summary()));
    }

    @Override public ConfigReader reader() { return Methods.reader(entry); }

    @Override
    public void require(Config config) { Recipes.require(JobSettings.of(config, Methods.settings(entry))); }

    @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
        RunSummary summary = train(config, context);
        return new Outcome(summary.end() != RunLoop.End.INTERRUPTED, summary.metrics());
    }

    private RunSummary train(Config config, TrainingJob.RunContext context) {
        return Recipes.job(settings(config), context).run();
    }

    private JobSettings settings(Config config) { return JobSettings.of(config, Methods.settings(entry)); }

    @Override public int run(Call call, Terminal terminal) {
        JobSettings settings = settings(call.config());
        LoadedModel.requireFolder(settings.model().model());
        RankProcess process = RankProcess.here();
        try (Interrupts interrupts = terminal.listen();
                Collective ranks = process.join(settings.training().contextParallelSize())) {
            BooleanSupplier released = process.released();
            RunSummary summary = Recipes.job(settings.on(process.device()), new TrainingJob.RunContext(call.words(),
                    terminal.err(), () -> interrupts.requested() || released.getAsBoolean(), ranks,
                    call.config().origins())).run();
            if (!ranks.isFirst()) { return interrupts.exitCode().orElse(0); }
            boolean rolledBack = summary.end() == RunLoop.End.ROLLED_BACK;
            if (summary.end() == RunLoop.End.INTERRUPTED) {
                terminal.note("stopped after step " + summary.steps() + "; run the same command with --resume to"
                        + " continue");
            } else {
                terminal.result("model:  " + summary.model()
                        + (rolledBack ? " (after step " + summary.steps() + ")" : ""));
            }
            terminal.result("report: " + summary.report());
            return interrupts.exitCode().orElse(rolledBack ? ROLLED_BACK : 0);
        } catch (LostPeerException lost) {
            if (!process.launched()) { throw lost; }
            return RankProcess.LOST_PEER;
        }
    }
}
