package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.pipeline.stage.Gate;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.run.TrainingJob;

/** {@code hone gate}: tests a reward model before a policy is trained with it. */
public final class GateCommand extends Command {
    public GateCommand() { super(new Gate()); }

    @Override public OutFolder claim(Call call, Consumer<String> notes) {
        return OutFolder.claim(call.get(Gate.Settings.class).out(), notes, OutFiles.STAGE);
    }

    @Override public int run(Call call, Terminal terminal) {
        new Gate().perform(call.config(), new TrainingJob.RunContext(call.words(), terminal.out(), () -> false));
        return 0;
    }
}
