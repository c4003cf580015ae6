package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.LoadedModel;
import dev.hone.cli.Terminal;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.AdapterFolder;
import dev.hone.model.hub.GgufExport;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Vocabulary;

/** {@code hone export}: writes a model as a GGUF file for llama.cpp and programs based on it. */
public final class ExportCommand extends Command {
    @SettingGroup("Export")
    record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Folder of the model, or of an adapter,"
                    + " which is merged into its base.")
            Path model,
            @Setting(required = true, doc = "GGUF file to write; an existing file is replaced.")
            Path out,
            @Setting(value = "q8_0", doc = "Format of the matrices: f16, q8_0 (8.5 bits per weight) or q4_k"
                    + " (4.5 bits per weight).")
            GgufExport.Kind type) {}

    public ExportCommand() { super("export", List.of(Settings.class)); }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        LoadedModel.requireFolder(settings.model());
        Path text = AdapterFolder.text(settings.model());
        Vocabulary vocabulary = Vocabulary.read(text);
        String modelfile = Modelfile.of(settings.out(), ChatTemplate.of(text, vocabulary, ""), vocabulary,
                GenerationDefaults.read(text));
        GgufExport.Written written = GgufExport.write(settings.model(), settings.out(), settings.type());
        terminal.note(
                String.format(Locale.ROOT, "%.1f MB; log-probs of tokens differ from the model's by %.4f on average",
                        written.bytes() / 1e6, written.difference()));
        Path modelfilePath = settings.out().resolveSibling(settings.out().getFileName() + ".Modelfile");
        try {
            Files.writeString(modelfilePath, modelfile);
        } catch (IOException e) {
            throw new UncheckedIOException(modelfilePath + " cannot be written: " + e, e);
        }
        terminal.result("file:   " + settings.out());
        terminal.result("ollama: ollama create NAME -f " + modelfilePath);
        return 0;
    }
}
