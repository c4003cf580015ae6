package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.Terminal;
import dev.hone.config.Config;
import dev.hone.model.hub.Models;
import dev.hone.objective.registry.Supervision;
import dev.hone.train.run.MethodChoice;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.Methods;

/** {@code hone train}: runs the command that fits the data and settings. */
public final class InferredCommand extends Command {
    public InferredCommand() {
        super("train", JobSettings.types(List.of(MethodChoice.Given.class, LabelledSettings.class)));
    }

    @Override public Command meant(List<String> words, Commands commands, Consumer<String> notes) {
        Config given = Methods.reader(MethodChoice.SETTINGS).pick(reader().given(words, bare(words)));
        Supervision found = MethodChoice.of(Models.names(notes).resolve(given), false);
        List<String> same = Stream.concat(Stream.of("hone", found.method()), words.stream()).toList();
        notes.accept("training on " + found.title() + "; equivalent command: " + Commands.typed(same));
        return commands.require(found.method());
    }

    @Override public int run(Call call, Terminal terminal) {
        throw new IllegalStateException("hone train must be resolved to a training command before it runs");
    }
}
