package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Descriptions;
import dev.hone.config.ForeignFile;
import dev.hone.config.Problem;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.train.settings.Methods;

/**
 * {@code hone config}: prints the settings of a command as a template or schema, or converts another tool's
 * configuration.
 */
public final class ConfigCommand extends Command {
    @SettingGroup("Output")
    record Settings(
            @Setting(value = "template", doc = "template = a commented YAML file to start from; schema = a JSON"
                    + " schema for editors; import = another tool's configuration, converted for Hone.")
            Form show,
            @Setting(value = "sft", doc = "Command whose settings to print.")
            String command,
            @Setting(doc = "File to import: YAML, or a shell script with the other tool's command.")
            Optional<Path> file,
            @Setting(doc = "Tool that the file belongs to, such as axolotl; empty = detected from its keys.")
            String tool) {
        enum Form {
            TEMPLATE, SCHEMA, IMPORT
        }
    }

    private static final String IMPORT = "import";
    private static final List<String> FORMS = List.of("template", "schema", IMPORT);

    public ConfigCommand() { super("config", List.of(Settings.class)); }

    /** The format is optional. */
    @Override public List<String> bare(List<String> words) {
        if (words.stream().findFirst().equals(Optional.of(IMPORT))) { return List.of("show", "file"); }
        boolean one = words.size() == 1 || words.size() > 1 && words.get(1).startsWith("-");
        return one && !FORMS.contains(words.getFirst()) ? List.of("command") : List.of("show", "command");
    }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        if (settings.show() == Settings.Form.IMPORT) {
            convert(settings, call, terminal);
            return 0;
        }
        Command command = call.commands().require(settings.command());
        if (settings.show() == Settings.Form.SCHEMA) {
            terminal.result(Descriptions.jsonSchema(command.reader()));
        } else {
            terminal.result("# hone " + command.name() + ": " + command.manual().summary() + "\n# Usage: hone "
                    + command.name() + " FILE.yaml [--key value …]\n");
            terminal.out().print(Descriptions.yamlTemplate(command.reader()));
        }
        return 0;
    }

    private static void convert(Settings settings, Call call, Terminal terminal) {
        new Checks().require(settings.file().isPresent(), "file", "nothing", "a file of another tool",
                "For example: hone config import their.yaml > mine.yaml").done();
        Path path = settings.file().orElseThrow();
        ForeignFile file = ForeignFile.read(path, settings.tool(), Methods.TOOLS);
        ForeignFile.Converted converted = file.convert(call.commands().require(file.command()).reader());
        terminal.result("# " + path.getFileName() + " of " + file.tool() + ", converted for Hone. Run it with:"
                + " hone "
                + file.command() + " FILE.yaml\n");
        terminal.out().print(converted.yaml());
        List<String> missing = converted.missing().stream().map(Problem::text).toList();
        if (!missing.isEmpty()) {
            terminal.result("\n# Not converted, so the result may differ:");
            missing.forEach(line -> terminal.result("# " + line));
            terminal.note(missing.size() + " of the settings were not converted, so the result may differ:");
            missing.forEach(line -> terminal.note("  " + line));
        }
        converted.notes().forEach(terminal::note);
    }
}
