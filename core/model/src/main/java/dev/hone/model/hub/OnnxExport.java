package dev.hone.model.hub;

import module java.base;

import dev.hone.config.io.AtomicFiles;
import dev.hone.decision.RowLayout;
import dev.hone.model.AdapterFolder;
import dev.hone.model.GgufArchitecture;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.TrainingRecord;
import dev.hone.model.family.Families;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.onnx.InputFiles;
import dev.hone.model.onnx.OnnxGraph;
import dev.hone.model.onnx.ScoreGraph;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.databind.node.ObjectNode;

/** Exports an encoder that classifies or scores to a folder for ONNX Runtime. An adapter is merged into its base. */
public final class OnnxExport {
    private static final String MODEL = "model.onnx";
    /** The description is last, because it makes a folder usable. */
    private static final List<String> FILES = List.of(MODEL, MODEL + OnnxGraph.DATA, "tokenizer.json", "config.json",
            RowLayout.FILE);

    private OnnxExport() {}

    /** @param input one line on how the model reads texts */
    public record Written(long bytes, boolean classifies, String input) {}

    /** Whether a folder has an encoder with a score head. */
    public static boolean accepts(Path folder) {
        return Families.isEncoder(HubConfig.read(folder)) && scores(folder);
    }

    private static boolean scores(Path folder) {
        return AdapterFolder.isAdapter(folder)
                ? AdapterFolder.scores(folder)
                : ScoreConfig.scores(HubConfig.read(folder));
    }

    /** @throws ModelException for another kind of model, or if {@code out} has files and is no earlier export */
    public static Written write(Path folder, Path out) { return write(folder, out, OnnxGraph.MOST_INLINE_BYTES); }

    /** @param mostInline if the weights have more bytes, they get their own file */
    public static Written write(Path folder, Path out, long mostInline) {
        if (!accepts(folder)) { throw refusal(folder); }
        if (Files.exists(out) && !Files.exists(out.resolve(RowLayout.FILE))
                && !(Files.isDirectory(out) && AtomicFiles.names(out).isEmpty())) {
            throw new ModelException(out + " exists and is no ONNX export: name a new or empty folder");
        }
        Path text = AdapterFolder.text(folder);
        Tokenizer tokenizer = Tokenizer.load(text);
        Optional<ChatTemplate> template = TrainingRecord.template(folder, tokenizer.vocabulary(), "");
        try (RewardModel model = Models.reward(folder, DType.FLOAT32, Device.CPU)) {
            ObjectNode config = model.savedConfig();
            OnnxGraph graph = ScoreGraph.of(model, ModelFolder.entries(model, config, DType.FLOAT32, Parameter::value));
            InputFiles input = new InputFiles(model, tokenizer, template);
            int window = Families.window(text, model.classifier().window(model.backbone().longest()));
            HubFolder.create(out);
            Path aside = out.resolve("unfinished.tmp");
            try {
                if (!Files.exists(out.resolve(RowLayout.FILE))) { markUnfinished(out); }
                HubFolder.remove(aside);
                Files.createDirectory(aside);
                graph.write(aside.resolve(MODEL), mostInline);
                Files.write(aside.resolve("tokenizer.json"), input.tokenizerJson(Tokenizer.json(text)));
                HubFolder.write(aside.resolve("config.json"), config);
                HubFolder.write(aside.resolve(RowLayout.FILE), input.description(window));
                return new Written(install(aside, out), InputFiles.classifies(model), model.describeInput(template));
            } catch (IOException | UncheckedIOException e) {
                throw new ModelException(out + " cannot be written (" + e + "): choose a writable folder with room", e);
            } finally {
                HubFolder.remove(aside);
            }
        }
    }

    /** hone-onnx refuses such a folder, and the next export may replace it. */
    private static void markUnfinished(Path out) throws IOException {
        Files.writeString(out.resolve(RowLayout.FILE), "{}");
    }

    private static long install(Path aside, Path out) throws IOException {
        markUnfinished(out);
        long bytes = 0;
        for (String name : FILES) {
            if (Files.exists(aside.resolve(name))) {
                bytes += Files.size(aside.resolve(name));
                AtomicFiles.install(aside.resolve(name), out.resolve(name));
            } else {
                Files.deleteIfExists(out.resolve(name));
            }
        }
        return bytes;
    }

    private static ModelException refusal(Path folder) {
        HubConfig config = HubConfig.read(folder);
        String formats = !scores(folder) && GgufArchitecture.exports(config.modelType())
                ? "Export this model as GGUF, with --type f16, q8_0, q6_k, q5_k_m, q4_k_m or q4_k"
                : "This model has only its folder of safetensors: run it with hone serve or hone-runtime";
        return new ModelException(Families.isEncoder(config)
                ? folder + " has an encoder without a head, expected a classifier or a reward model: train it with hone train"
                : folder + " has the model_type " + config.modelType() + ", but ONNX is for encoders that classify or"
                        + " score (" + String.join(", ", new TreeSet<>(Families.encoders())) + "). " + formats);
    }
}
