package dev.hone.reward.metric;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Log;
import dev.hone.hub.HubException;
import dev.hone.model.ModelException;
import dev.hone.model.hub.Models;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.pickle.TorchFile;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/**
 * The files of a COMET model. {@code hparams.yaml} names the model's class and its encoder. The other hyperparameters
 * come from {@code model.ckpt}, as in the package unbabel-comet.
 */
final class CometCheckpoint implements AutoCloseable {
    private static final String HPARAMS = "hparams.yaml";
    private static final String WEIGHTS = "checkpoints/model.ckpt";
    private static final String REGRESSION = "regression_metric";
    private static final String REFERENCE_FREE = "referenceless_regression_metric";
    private static final String CHOOSE = "choose a regression model such as Unbabel/wmt22-comet-da";

    private final Path folder;
    private final Map<String, String> described;
    private final TorchFile file;
    private final Map<String, String> saved;

    /** The name of the encoder as a setting, which the hub resolves to a folder without weights. */
    @SettingGroup("comet")
    public record Pretrained(
            @Setting(names = Setting.Names.TOKENIZER, required = true, doc = "Name of the encoder.")
            Path model) {}

    private CometCheckpoint(Path folder, Map<String, String> described, TorchFile file) {
        this.folder = folder;
        this.described = described;
        this.file = file;
        this.saved = file.scalars("hyper_parameters");
    }

    /** @throws ModelException if a file is missing or the model is not a regression model */
    static CometCheckpoint open(Path folder) {
        Map<String, String> described = scalars(existing(folder, HPARAMS));
        String kind = described.getOrDefault("class_identifier", "missing");
        if (!kind.equals(REGRESSION) && !kind.equals(REFERENCE_FREE)) {
            String cause = switch (kind) {
                case "unified_metric", "xcomet_metric" -> " (this class encodes all texts as one sequence, which Hone"
                        + " does not implement)";
                case "ranking_metric" -> " (this class scores by distances, which Hone does not implement)";
                default -> "";
            };
            throw new ModelException("class_identifier is %s in %s%s, expected %s or %s: %s".formatted(kind,
                    folder.resolve(HPARAMS), cause, REGRESSION, REFERENCE_FREE, CHOOSE));
        }
        return new CometCheckpoint(folder, described, TorchFile.open(existing(folder, WEIGHTS)));
    }

    private static Path existing(Path folder, String name) {
        if (Files.isRegularFile(folder.resolve(name))) { return folder.resolve(name); }
        throw new ModelException("found no " + (Files.isDirectory(folder) ? name + " in " : "folder ") + folder
                + ", expected a COMET model with " + HPARAMS + " and " + WEIGHTS
                + ": download both files and give the folder that holds " + HPARAMS);
    }

    /** Reads only the top-level scalars, because other values can have Python's tags. */
    private static Map<String, String> scalars(Path yaml) {
        Map<String, String> scalars = new HashMap<>();
        try {
            if (new Compose(LoadSettings.builder().build()).composeString(Files.readString(yaml))
                    .orElse(null) instanceof MappingNode mapping) {
                for (NodeTuple pair : mapping.getValue()) {
                    if (pair.getKeyNode() instanceof ScalarNode key
                            && pair.getValueNode() instanceof ScalarNode value) {
                        scalars.put(key.getValue(), value.getValue());
                    }
                }
            }
        } catch (IOException | YamlEngineException unreadable) {
            throw new ModelException(yaml + " cannot be read (" + unreadable.getMessage()
                    + "), expected YAML: download the file again", unreadable);
        }
        return scalars;
    }

    Path weights() { return folder.resolve(WEIGHTS); }

    boolean readsReference() { return REGRESSION.equals(described.get("class_identifier")); }

    /** Returns the folder with the encoder's configuration and tokenizer, and fetches them if necessary. */
    Path encoder() {
        String name = described.getOrDefault("pretrained_model", value("pretrained_model", "xlm-roberta-large"));
        String problem = "pretrained_model is " + name + " in " + folder.resolve(HPARAMS)
                + ", expected a model with config.json and tokenizer.json";
        String advice = "give a folder with both files as comet(encoder=FOLDER)";
        try {
            Path found = Models.names(Log.NOTICES).resolve(new Pretrained(Path.of(name))).model();
            if (Files.isDirectory(found)) { return found; }
        } catch (HubException | InvalidPathException missing) {
            throw new ModelException(problem + " (" + missing.getMessage() + "): " + advice, missing);
        }
        throw new ModelException(problem + ", but it is neither a folder nor available on the hub: " + advice);
    }

    /** Returns a hyperparameter as text. */
    String value(String key, String otherwise) { return saved.getOrDefault(key, otherwise); }

    /**
     * Returns a hyperparameter in lower case.
     *
     * @param supported the first value is the package's default
     */
    String choice(String key, String... supported) {
        String found = value(key, supported[0]);
        if (Stream.of(supported).noneMatch(found::equalsIgnoreCase)) {
            throw unsupported(key, String.join(" or ", supported));
        }
        return found.toLowerCase(Locale.ROOT);
    }

    /** Whether the layers are mixed by sparsemax. With {@code sparsemax_patch}, hparams.yaml selects softmax. */
    boolean sparsemax() {
        return !"sparsemax_patch".equals(described.get("layer_transformation"))
                && choice("layer_transformation", "softmax", "sparsemax", "sparsemax_patch").equals("sparsemax");
    }

    ModelException unsupported(String key, String expected) {
        return new ModelException("%s is %s in %s, expected %s: %s".formatted(key, value(key, "missing"), weights(),
                expected, CHOOSE));
    }

    /** The model's tensors. Those of the encoder have the names of transformers. */
    StoredTensors tensors() {
        Map<String, TorchFile.Entry> entries = new LinkedHashMap<>();
        file.tensors("state_dict").forEach((name, entry) -> entries.put(name.replaceFirst("^encoder\\.model\\.", ""),
                entry));
        if (entries.isEmpty()) {
            throw new ModelException("found no tensors under state_dict in " + weights()
                    + ", expected a checkpoint of PyTorch Lightning: " + CHOOSE);
        }
        return new StoredTensors.Torch(file, entries);
    }

    @Override public void close() { file.close(); }
}
