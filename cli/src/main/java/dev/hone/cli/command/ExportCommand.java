package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notice;
import dev.hone.model.GgufArchitecture;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.hub.GgufExport;
import dev.hone.model.hub.OnnxExport;
import dev.hone.rollout.ModelText;
import dev.hone.tensor.Engine;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.verdict.ExportCheck;
import dev.hone.train.report.NoVerdictException;

/** {@code hone export}: writes a model as a GGUF file for llama.cpp, or as a folder for ONNX Runtime. */
public final class ExportCommand extends Command {
    /** A larger mean difference of the log-probs changes a token's probability by more than a third. */
    private static final double HARMLESS_DIFFERENCE = 0.3;
    private static final int CHECK_ROWS = 100;

    /** The constants of {@link GgufExport.Kind}, and ONNX. */
    enum Type {
        F16, Q8_0, Q4_K, Q4_K_M, Q5_K_M, Q6_K, ONNX
    }

    @SettingGroup("Export")
    record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Folder of the model, or of an adapter,"
                    + " which is merged into its base.")
            Path model,
            @Setting(required = true, doc = "GGUF file or ONNX folder to write; an earlier export is replaced.")
            Path out,
            @Setting(doc = "Format of the matrices, from the largest to the smallest: f16, q8_0, q6_k,"
                    + " q5_k_m, q4_k_m. q4_k has 4.5 bits per weight in all layers. onnx is for encoders that classify or score."
                    + " Default: q8_0, or f16 if that file answers differently from the model.")
            Optional<Type> type,
            @Setting(value = "true", doc = "Also write the projector file of a model that sees.")
            boolean images,
            @Setting(value = "true", doc = "Convert the chat template to a TEMPLATE in the Modelfile. Without one,"
                    + " Ollama 0.30 or newer runs the model's own template.")
            boolean ollamaTemplate,
            @Setting(value = ""
                    + CHECK_ROWS, doc = "Compare a GGUF file with the model on at most this many held-out rows of"
                            + " its run; 0 accepts the file without a comparison.")
            int checkRows,
            @Setting(value = "0", min = 0, doc = "CPU threads per operation; 0 = the number of physical cores.")
            int threads) {
        Settings {
            boolean gguf = !type.equals(Optional.of(Type.ONNX));
            String unset = "no value with type onnx, because it is a setting of GGUF files";
            new Checks().require(checkRows >= 0, "check_rows", checkRows, "0 or more")
                    .require(gguf || checkRows == CHECK_ROWS, "check_rows", checkRows, unset)
                    .require(gguf || images, "images", images, unset)
                    .require(gguf || ollamaTemplate, "ollama_template", ollamaTemplate, unset).done();
        }

        Settings withType(Type other) {
            return new Settings(model, out, Optional.of(other), images, ollamaTemplate, checkRows, threads);
        }

        boolean isOnnx() { return type.equals(Optional.of(Type.ONNX)); }
    }

    public ExportCommand() { super("export", List.of(Settings.class)); }

    @Override public OutFolder claim(Call call, Consumer<String> notes) {
        Settings settings = call.get(Settings.class);
        if (settings.isOnnx()) {
            OutFolder.require(settings.out(), OutFiles.ONNX);
            return OutFolder.none();
        }
        return OutFolder
                .claimFiles(Stream.concat(GgufExport.files(settings.out()), Stream.of(modelfile(settings))).toList());
    }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        HubConfig.requireFolder(settings.model());
        if (settings.threads() > 0) { Engine.threads(settings.threads()); }
        return settings.isOnnx() ? onnx(settings, terminal) : gguf(settings, terminal);
    }

    private static int onnx(Settings settings, Terminal terminal) {
        OnnxExport.Written written = OnnxExport.write(settings.model(), settings.out());
        terminal.note(String.format(Locale.ROOT, "%.1f MB in fp32, without rounding; %s", written.bytes() / 1e6,
                written.input()));
        terminal.result("folder: " + settings.out());
        terminal.result("java:   " + (written.classifies() ? "OnnxClassifier" : "OnnxScorer")
                + ".open(folder), of dev.hone:hone-onnx");
        return 0;
    }

    private static int gguf(Settings settings, Terminal terminal) {
        if (OnnxExport.accepts(settings.model())) {
            throw new ModelException(
                    settings.model() + " has an encoder, but GGUF is for language models: export it with --type onnx");
        }
        GgufArchitecture architecture = GgufArchitecture.of(HubConfig.read(settings.model()));
        ModelText text = ModelText.open(settings.model(), "");
        GgufExport.Report report;
        try {
            report = write(settings, settings.type().orElse(Type.Q8_0), text, terminal);
        } catch (Disagreement rounded) {
            // llama.cpp cannot run some F16 files of Granite 4.
            if (settings.type().isPresent() || architecture == GgufArchitecture.GRANITE_HYBRID) {
                throw rounded.refusal(settings);
            }
            terminal.note(rounded.getMessage() + ", so Hone writes f16");
            return gguf(settings.withType(Type.F16), terminal);
        }
        Modelfile modelfile = Modelfile.of(settings.out(), report.projector(), text, architecture,
                settings.ollamaTemplate());
        Stream.concat(report.warnings().stream(), modelfile.warnings().stream())
                .forEach(warning -> terminal.note(Notice.warning("export", warning).line()));
        Path modelfilePath = modelfile(settings);
        try {
            Files.writeString(modelfilePath, modelfile.text());
        } catch (IOException e) {
            throw new UncheckedIOException(modelfilePath + " cannot be written: " + e, e);
        }
        terminal.result("file:   " + settings.out());
        report.projector()
                .ifPresent(file -> terminal.result("images: " + file + " (--mmproj of llama.cpp)"));
        terminal.result("ollama: ollama create NAME -f " + modelfilePath);
        return 0;
    }

    private static Path modelfile(Settings settings) {
        return settings.out().resolveSibling(settings.out().getFileName() + ".Modelfile");
    }

    private static GgufExport.Report write(Settings settings, Type type, ModelText text, Terminal terminal) {
        return GgufExport.write(settings.model(), settings.out(), GgufExport.Kind.valueOf(type.name()),
                text.endTokens(),
                settings.images(), (file, report) -> {
                    double difference = report.written().difference();
                    terminal.note(String.format(Locale.ROOT,
                            "%.1f MB; log-probs of tokens differ from the %s by %.4f on average",
                            report.written().bytes() / 1e6, report.stored() ? "run's" : "model's", difference));
                    if (settings.checkRows() == 0) { return; }
                    doubt(settings, file, text, difference, terminal).ifPresent(doubt -> {
                        throw new Disagreement(type, doubt);
                    });
                });
    }

    /** Returns the reason to doubt that the file does the model's task. */
    private static Optional<String> doubt(Settings settings, Path file, ModelText text, double difference,
            Terminal terminal) {
        try {
            ExportCheck check = new ExportCheck(settings.model(), text, settings.checkRows());
            terminal.note("comparing file and model on " + check.rows() + " held-out rows (--check_rows)");
            ExportCheck.Result result = check.compare(file);
            terminal.note(result.figures());
            return Optional.of("the file often answers differently from the model").filter(_ -> !result.agrees());
        } catch (NoVerdictException impossible) {
            terminal.note("the file's answers were not checked: " + impossible.getMessage()
                    + ". Compare them with hone evaluate --model FILE --before MODEL");
            return Optional.of("the file's log-probs differ so much that it may answer worse than the model")
                    .filter(_ -> difference > HARMLESS_DIFFERENCE);
        }
    }

    /** Rounding has changed the model too much. */
    @SuppressWarnings("serial")
    private static final class Disagreement extends RuntimeException {
        private final Type type;

        Disagreement(Type type, String doubt) {
            super("with " + type.name().toLowerCase(Locale.ROOT) + ", " + doubt);
            this.type = type;
        }

        ModelException refusal(Settings settings) {
            String remedy = switch (type) {
                case F16 -> "Use the model's folder";
                case Q8_0 -> "Try --type f16";
                default -> "Try --type q8_0";
            };
            return new ModelException(getMessage() + ", so " + settings.out() + " was not written. " + remedy
                    + ", or accept the file with --check_rows 0");
        }
    }
}
