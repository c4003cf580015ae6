package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Terminal;
import dev.hone.config.Config;
import dev.hone.model.hub.Models;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.train.run.MethodChoice;
import dev.hone.train.run.TrainingChoice;
import dev.hone.train.settings.Methods;

/** {@code hone train}: runs the command that fits the data, and chooses the settings that are open. */
public final class InferredCommand extends Command {
    public InferredCommand() { super("train", TrainingChoice.TYPES); }

    @Override public Command meant(List<String> words, Commands commands, Consumer<String> notes) {
        Config given = Methods.reader(MethodChoice.SETTINGS).pick(reader().given(words, bare(words)));
        return announce(MethodChoice.of(Models.names(notes).resolve(given), false), words, commands, notes).command();
    }

    @Override public Invocation resolve(List<String> words, Commands commands, Consumer<String> notes) {
        TrainingChoice choice = TrainingChoice.of(words, bare(words), notes);
        List<String> all = Stream.concat(words.stream(), choice.flags().stream()).toList();
        announce(choice.supervision(), all, commands, notes);
        choice.task().kindNote().ifPresent(notes);
        return new Invocation(
                new TrainCommand(Objectives.find(choice.method()).orElseThrow(), Optional.of(choice.task())), all);
    }

    private static Invocation announce(Supervision found, List<String> words, Commands commands,
            Consumer<String> notes) {
        Invocation invocation = new Invocation(commands.require(found.method()), words);
        notes.accept(
                "training on " + found.title() + "; equivalent command: hone " + Commands.typed(invocation.words()));
        return invocation;
    }

    @Override public int run(Call call, Terminal terminal) {
        throw new IllegalStateException("hone train must be resolved to a training command before it runs");
    }
}
