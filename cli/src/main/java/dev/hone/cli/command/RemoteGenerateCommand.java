package dev.hone.cli.command;

import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.pipeline.io.Results;
import dev.hone.reward.judge.chat.ChatReply;
import dev.hone.reward.registry.Judges;
import dev.hone.text.data.Sample;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.settings.ColumnSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** {@code hone generate --url}: a model on a server answers the prompts. {@link GenerateCommand} hands over to it. */
final class RemoteGenerateCommand extends Command {
    @SettingGroup("Output")
    record Settings(
            @Setting(value = "false", doc = "Print a JSON object for each completion instead of text.")
            boolean json,
            @Setting(doc = "File for the completions, as JSON Lines. A repeated command pays for no reply twice. Default: standard output.")
            Optional<Path> out) {}

    RemoteGenerateCommand() { super("generate", List.of(Endpoint.class, ColumnSettings.class, Settings.class)); }

    @Override public OutFolder claim(Call call, Consumer<String> notes) {
        return OutFolder.claimFile(call.get(Settings.class).out());
    }

    @Override public int run(Call call, Terminal terminal) {
        Endpoint endpoint = call.get(Endpoint.class);
        Settings settings = call.get(Settings.class);
        List<Sample> prompts = endpoint.prompts(call.get(ColumnSettings.class));
        List<ChatReply> replies = endpoint.answer(prompts,
                settings.out().isPresent()
                        ? Judges.beside(settings.out(), terminal::note)
                        : Judges.withoutCache(terminal::note));
        try (Results results = new Results(settings.out(), terminal::result)) {
            for (int i = 0; i < prompts.size(); i++) {
                String text = replies.get(i).text().orElse(null);
                if (text == null) { continue; }
                if (settings.json() || settings.out().isPresent()) {
                    results.write(GenerateCommand.row(prompts.get(i), i, 0, text));
                } else {
                    terminal.result(endpoint.prompt().isPresent()
                            ? text
                            : GenerateCommand.quoted(prompts.get(i)) + text + "\n");
                }
            }
            results.complete();
        }
        return 0;
    }
}
