package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Manual;
import dev.hone.cli.RankProcess;
import dev.hone.cli.Terminal;
import dev.hone.config.ConfigReader;
import dev.hone.model.HubConfig;
import dev.hone.objective.registry.Objectives;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.LostPeerException;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.report.Interrupts;
import dev.hone.train.run.Launcher;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;

/** A command for each objective: {@code hone sft}, {@code hone dpo}, {@code hone reward}, {@code hone ppo} … */
public final class TrainCommand extends Command {
    /** Exit code of a run that exceeded kl_limit and restored an earlier checkpoint. */
    private static final int ROLLED_BACK = 3;

    private final Objectives.Entry entry;
    private final Optional<TrainingChoice> choice;

    public TrainCommand(Objectives.Entry entry) { this(entry, Optional.empty()); }

    /** The command that {@code hone train} has chosen, with its settings and its task. */
    TrainCommand(TrainingChoice choice) { this(choice.entry(), Optional.of(choice)); }

    private TrainCommand(Objectives.Entry entry, Optional<TrainingChoice> choice) {
        super(new TrainingStage(entry));
        this.entry = entry;
        this.choice = choice;
    }

    @Override public Manual manual() {
        if (!Objectives.commands().contains(entry)) {
            return Manual.of("plug-in", name(), Optional.of(entry.summary()));
        }
        return switch (entry.kind()) {
            case DEMONSTRATIONS, DISTILLATION -> super.manual();
            case PAIRS, LABELS, OFFLINE_RL, REWARD_MODEL -> Manual.of("labelled", name(), Optional.of(entry.summary()));
            case POLICY_GRADIENT, SELECTION, ONLINE_PAIRS ->
                Manual.of("rewarded", name(), Optional.of(entry.summary()));
        };
    }

    @Override public ConfigReader reader() {
        return choice.map(TrainingChoice::methodReader).orElseGet(() -> Methods.reader(entry));
    }

    @Override public int run(Call call, Terminal terminal) {
        JobSettings settings = JobSettings.of(call.config(), Methods.settings(entry));
        HubConfig.requireFolder(settings.model().model());
        RankProcess process = RankProcess.here();
        try (Interrupts interrupts = terminal.listen();
                Collective ranks = process.join(settings.training().contextParallelSize())) {
            BooleanSupplier released = process.released();
            RunSummary summary = new Launcher(entry, call.config(), choice).onDevice(process.device())
                    .run(new TrainingJob.RunContext(call.words(), terminal.err(),
                            () -> interrupts.requested() || released.getAsBoolean(), ranks));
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
