package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Terminal;
import dev.hone.config.Config;
import dev.hone.model.hub.Models;
import dev.hone.objective.registry.Supervision;
import dev.hone.pipeline.io.Results;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.run.Launcher;
import dev.hone.train.run.MethodChoice;

/** {@code hone train}: runs the command that fits the data, and chooses the settings that are open. */
public final class InferredCommand extends Command {
    public InferredCommand() { super("train", Launcher.COMMON); }

    @Override protected List<String> choosableKeys() { return TrainingChoice.choosableKeys(); }

    @Override public Command meant(List<String> words, Commands commands, String caller, Consumer<String> notes) {
        Config given = Launcher.common(reader().given(words, bare(words)));
        Supervision found = MethodChoice.of(Models.names(notes).resolve(given), false);
        return announce(found, caller, new Invocation(commands.require(found.method()), words, List.of()), notes)
                .command();
    }

    @Override
    public Invocation resolve(List<String> words, Commands commands, IntSupplier ranks, Consumer<String> notes) {
        TrainingChoice choice = Launcher.choose(words, bare(words),
                TrainingChoice.Site.local(ranks.getAsInt(), notes));
        Invocation invocation = announce(choice.supervision(), "hone",
                new Invocation(new TrainCommand(choice), words, choice.flags()), notes);
        choice.report(notes);
        return invocation;
    }

    static Invocation announce(Supervision found, String caller, Invocation invocation, Consumer<String> notes) {
        notes.accept(found == Supervision.CLASSES // the name of its method would mean nothing to the user
                ? "training a classifier" + (invocation.chosen().isEmpty()
                        ? ""
                        : "; chosen settings: " + Results.commandLine(invocation.chosen()))
                : "training on " + found.title() + "; equivalent command: " + caller + " "
                        + Results.commandLine(invocation.words()));
        return invocation;
    }

    @Override public int run(Call call, Terminal terminal) {
        throw new IllegalStateException("hone train must be resolved to a training command before it runs");
    }
}
