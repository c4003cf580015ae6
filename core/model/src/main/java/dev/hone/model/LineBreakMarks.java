package dev.hone.model;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.text.template.ScorerFolder;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.TokenizerFile;
import tools.jackson.databind.node.ObjectNode;

/** Shows line breaks to an encoder whose tokenizer reads them as blanks. The saved tokenizer does so in other programs too. */
public final class LineBreakMarks {
    private static final String CONFIG = "tokenizer_config.json";
    /** The copies by the names and times of their sources. */
    private static final Map<String, Path> COPIES = new ConcurrentHashMap<>();

    private LineBreakMarks() {}

    /** A temporary folder with a model's configuration, and a tokenizer that sees line breaks. It has no weights. */
    public static Path text(Path model) {
        if (Tokenizer.file(model).isEmpty()) { return model; }
        List<Path> files = AtomicFiles.childrenIfReadable(model.toAbsolutePath()).stream()
                .filter(file -> file.toString().endsWith(".json")
                        || HubFolder.companions().contains(file.getFileName().toString()))
                .sorted().toList();
        String state = files.stream().map(file -> file + " " + file.toFile().lastModified()).toList().toString();
        return COPIES.computeIfAbsent(state, _ -> copy(model, files));
    }

    private static Path copy(Path model, List<Path> files) {
        try {
            Path copy = AtomicFiles.temporaryFolder("hone-tokenizer-");
            files.forEach(file -> HubFolder.copy(model, copy, file.getFileName().toString()));
            Tokenizer words = Tokenizer.load(model);
            if (Arrays.equals(words.encode("a\nb"), words.encode("a b"))) { mark(model, copy); }
            return copy;
        } catch (IOException e) {
            throw new ModelException(
                    "cannot copy the tokenizer of " + model + " (" + e + "): set java.io.tmpdir to a writable folder",
                    e);
        }
    }

    private static void mark(Path model, Path copy) {
        TokenizerFile file = TokenizerFile.read(model);
        file.markLineBreaks();
        file.write(copy);
        if (new ScorerFolder(model).writesTokenTypes()) { // in transformers, only the class of a family knows this
            ObjectNode config = HubConfig.readFile(copy.resolve(CONFIG)).json();
            config.putArray("model_input_names").add("input_ids").add("token_type_ids").add("attention_mask");
            HubFolder.write(copy.resolve(CONFIG), config);
        }
    }
}
