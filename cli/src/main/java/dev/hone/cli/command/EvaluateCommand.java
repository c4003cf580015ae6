package dev.hone.cli.command;

import module java.base;

import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Terminal;
import dev.hone.pipeline.stage.EvaluationStage;

/** {@code hone evaluate}: scores a model's answers to questions, and compares them with another model's. */
public final class EvaluateCommand extends Command {
    public EvaluateCommand() { super(new EvaluationStage()); }

    @Override public int run(Call call, Terminal terminal) {
        EvaluationStage.perform(call.config(), terminal::note, terminal::result);
        return 0;
    }

    @Override public Command meant(List<String> words, Commands commands, String caller, Consumer<String> notes) {
        return Endpoint.isNamed(words) ? new RemoteEvaluateCommand() : this;
    }
}
