package dev.hone.model.hub;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.AdapterFolder;
import dev.hone.model.GgufArchitecture;
import dev.hone.model.GgufFolder;
import dev.hone.model.GgufGeneration;
import dev.hone.model.GgufStripping;
import dev.hone.model.GgufTokenizer;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.RopeSpec;
import dev.hone.model.TrainingRecord;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.family.Families;
import dev.hone.model.family.StoredNames;
import dev.hone.model.gguf.ProjectorFile;
import dev.hone.model.gguf.TextFile;
import dev.hone.model.gguf.TypeMix;
import dev.hone.model.head.QValueHeads;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.StoredTensors;
import dev.hone.model.vision.ProcessorConfig;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.gguf.GgmlType;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.text.image.ImageProcessor;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ThinkingSwitch;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.databind.node.ObjectNode;

/**
 * Exports a model with its tokenizer and chat template to one GGUF file. Then reads the file and compares its log-probs
 * with those that the run has stored, or else with the model's. A model that sees gets a second file with its tower.
 */
public final class GgufExport {
    /** The number format of matrices in the file. */
    public enum Kind {
        /** 16 bits per weight. */
        F16(GgmlType.F16, false, 1, 0.02),
        /** 8.5 bits per weight. */
        Q8_0(GgmlType.Q8_0, false, 7, 0.3),
        /**
         * 4.5 bits per weight. Embedding and head use Q8_0, because they have the largest influence on the selected
         * token.
         */
        Q4_K(GgmlType.Q4_K, false, 14, 1),
        /** llama.cpp's mix of Q4_K and Q6_K, about 4.9 bits per weight. */
        Q4_K_M(GgmlType.Q4_K, true, 15, 1),
        /** llama.cpp's mix of Q5_K and Q6_K, about 5.7 bits per weight. */
        Q5_K_M(GgmlType.Q5_K, true, 17, 0.7),
        /** 6.6 bits per weight. */
        Q6_K(GgmlType.Q6_K, true, 18, 0.5);

        private final GgmlType type;
        private final boolean medium;
        private final int fileType;
        private final double bound;

        /**
         * @param fileType its number in {@code general.file_type}
         * @param bound maximum mean difference of the log-probs in nats. Rounding causes at most 0.004 with F16 and 0.1
         *     with Q8_0; with Q4_K it causes 0.08 for SmolLM2-135M and 0.8 for random weights. Each further bit halves
         *     the error of a weight. A wrong row order of queries and keys causes 1.2 (SmolLM2-135M) to 2.3
         */
        Kind(GgmlType type, boolean medium, int fileType, double bound) {
            this.type = type;
            this.medium = medium;
            this.fileType = fileType;
            this.bound = bound;
        }
    }

    /**
     * The result of an export.
     *
     * @param difference mean absolute difference between the log-probs of the file and the model, in nats
     */
    public record Written(long bytes, double difference) {}

    /**
     * All that an export has to tell.
     *
     * @param stored whether the file was compared with the log-probs that the run has stored
     * @param warnings what the files leave out
     */
    public record Report(Written written, boolean stored, Optional<Path> projector, List<String> warnings) {}

    private static final Set<GgufArchitecture> NEWER_PROJECTORS = Set.of(GgufArchitecture.QWEN3,
            GgufArchitecture.QWEN35, GgufArchitecture.QWEN35MOE, GgufArchitecture.GEMMA4);

    private final Path folder;
    private final Path text;
    private final Kind kind;
    private final boolean images;
    private final HubConfig config;
    private final GgufArchitecture architecture;
    private final Tokenizer tokenizer;
    private final Optional<ModelProbe> stored;
    private final List<String> warnings = new ArrayList<>();

    private GgufExport(Path folder, Kind kind, boolean images) {
        this.images = images;
        this.folder = folder;
        this.kind = kind;
        this.config = HubConfig.read(folder);
        this.architecture = GgufArchitecture.of(config);
        this.text = AdapterFolder.text(folder);
        this.tokenizer = Tokenizer.load(text);
        this.stored = ModelProbe.read(folder);
    }

    /**
     * Exports a model. An adapter is merged into its base, in the form that the base had in training. The file is written
     * under a temporary name and renamed after the comparison. The name of a tower's file starts with {@code mmproj-}.
     *
     * @param folder of a language model or an adapter
     * @param endTokens the tokens that end a reply
     * @param images whether to export the tower of a model that sees
     * @param check gets the new file under its temporary name. If it throws, an earlier file stays.
     * @throws ModelException if llama.cpp does not support the model (before any file is written), or if the file's
     *     outputs differ from the model's
     * @throws dev.hone.text.DataException if llama.cpp does not support the tokenizer
     */
    @Internal
    public static Report write(Path folder, Path out, Kind kind, Collection<Integer> endTokens, boolean images,
            BiConsumer<Path, Report> check) {
        if (Files.exists(folder.resolve(QValueHeads.FILE))) {
            throw new ModelException(
                    folder + " samples with the Q and V heads of ILQL, which GGUF cannot store. The file"
                            + " would lack what ILQL has learned: run the folder with hone serve");
        }
        return new GgufExport(folder, kind, images).export(out, endTokens, check);
    }

    private Report export(Path out, Collection<Integer> endTokens, BiConsumer<Path, Report> check) {
        if (Files.isDirectory(out)) {
            throw new ModelException(out + " is a folder, expected the name of a file, such as " + out + "/model.gguf");
        }
        Optional.ofNullable(out.toAbsolutePath().getParent()).ifPresent(HubFolder::create);
        Path aside = aside(out);
        try {
            Files.deleteIfExists(projectorOf(aside));
            ModelProbe expected = writeFiles(aside, out.getFileName().toString().replaceFirst("\\.gguf$", ""),
                    endTokens);
            Written written = new Written(Files.size(aside), difference(aside, expected));
            Optional<Path> projector = Optional.of(projectorOf(out)).filter(any -> Files.exists(projectorOf(aside)));
            Report report = new Report(written, stored.isPresent(), projector, List.copyOf(warnings));
            check.accept(aside, report);
            if (projector.isPresent()) { AtomicFiles.rename(projectorOf(aside), projector.get()); }
            AtomicFiles.rename(aside, out);
            return report;
        } catch (IOException e) {
            throw new ModelException(out + " cannot be written (" + e + "): choose a writable folder", e);
        } finally {
            HubFolder.remove(aside);
            HubFolder.remove(projectorOf(aside));
        }
    }

    /** The files that an export to {@code out} can replace, beginning with that one. */
    @Internal
    public static Stream<Path> files(Path out) {
        return Stream.of(out, aside(out)).flatMap(file -> Stream.of(file, projectorOf(file)));
    }

    private static Path aside(Path out) { return out.resolveSibling(out.getFileName() + ".tmp"); }

    private static Path projectorOf(Path file) { return file.resolveSibling("mmproj-" + file.getFileName()); }

    /** Dense layers stay in their files until they are read. Returns the outputs that the new file must give. */
    private ModelProbe writeFiles(Path file, String name, Collection<Integer> endTokens) {
        try (Decoder model = CheckpointSource.leaving(new ArrayList<>(),
                () -> Models.decoder(folder, DType.FLOAT32, Device.CPU));
                StoredTensors base = StoredTensors.ofModel(AdapterFolder.weights(folder))) {
            ObjectNode saved = model.savedConfig();
            List<SafetensorsEntry> tensors = ModelFolder.entries(model, saved, DType.FLOAT32,
                    parameter -> parameter.value().here());
            Optional<ProjectorFile> projector = images ? projector(tensors, base) : Optional.empty();
            boolean positions = projector.filter(ProjectorFile::hasImagePositions).isPresent();
            TextFile language = new TextFile(HubConfig.parse(saved.toString()),
                    positions ? architecture.withImagePositions() : architecture, tensors);
            if (projector.isPresent() && NEWER_PROJECTORS.contains(architecture)) {
                warnings.add("Ollama runs this family with a projector file only from version 0.30: for an older one,"
                        + " export the text side with --images false");
            }
            projector.ifPresent(tower -> tower.complete(language.keys()));
            language.keys().put("general.file_type", kind.fileType).put("general.quantization_version", 2)
                    .setAll(tokenizerKeys(model.vocabulary(), endTokens))
                    .setAll(GgufGeneration.keys(text, model.vocabulary()))
                    .put(GgufStripping.NAME, GgufStripping.name(name, text, warnings::add));
            warnOfLosses(language);
            ModelProbe measured = ModelProbe.measure(model, tokenizer);
            stored.flatMap(run -> run.mismatch(measured)).ifPresent(mismatch -> {
                throw new ModelException(folder + " is not the model that was trained: " + mismatch + ". Restore its"
                        + " files, or remove the key probe from its " + TrainingRecord.FILE + " to export it as it is");
            });
            language.write(file, new TypeMix(kind.type, kind.medium));
            projector.ifPresent(tower -> tower.write(projectorOf(file)));
            return stored.orElse(measured);
        }
    }

    private ObjectNode tokenizerKeys(int rows, Collection<Integer> endTokens) {
        ObjectNode keys = GgufTokenizer.keys(text, rows, architecture);
        Set<Integer> recognised = GgufGeneration.endsByName(keys);
        Deque<Integer> others = endTokens.stream().sorted()
                .filter(id -> id < rows && !tokenizer.vocabulary().eos().equals(OptionalInt.of(id)))
                .collect(Collectors.toCollection(ArrayDeque::new));
        if (others.size() > 2) { others.removeAll(recognised); }
        for (String role : List.of("eot", "eom")) { // beside the end of a text: that of a turn and of a message
            if (!others.isEmpty()) { keys.put("tokenizer.ggml." + role + "_token_id", others.pop()); }
        }
        others.forEach(id -> warnings.add("GGUF names at most three end tokens, so llama.cpp may not stop at "
                + tokenizer.vocabulary().token(id).orElse("token " + id) + ": give it as a stop string there"));
        TrainingRecord.template(folder, tokenizer.vocabulary(), "").ifPresent(template -> {
            keys.put("tokenizer.chat_template", template.source());
            if (switchesReasoningOff(template)) {
                warnings.add("the chat template switches reasoning off by default, but llama-server and Ollama 0.30 or"
                        + " newer can switch it on. To get the model's usual prompts, use llama-server --reasoning off"
                        + " or ollama run --think=false");
            }
            String forTools = template.forTools(List.of(Map.of())).source();
            if (!forTools.equals(template.source())) { keys.put("tokenizer.chat_template.tool_use", forTools); }
        });
        return keys;
    }

    /** Both programs set the switch themselves, which overrides a default in the template. */
    private static boolean switchesReasoningOff(ChatTemplate template) {
        return ThinkingSwitch.isNeeded(template, ThinkingSwitch.of(template).orElse("enable_thinking"), true);
    }

    private void warnOfLosses(TextFile language) {
        if (kind == Kind.F16 && architecture == GgufArchitecture.GRANITE_HYBRID) {
            warnings.add("llama.cpp can compute NaN from an F16 file of Granite 4, as it does for granite-4.0-350m:"
                    + " use --type q8_0");
        }
        if (config.wrapper().filter(whole -> whole.has("audio_config")).isPresent()) {
            warnings.add("the exported model cannot hear: Hone does not export the part for audio");
        }
        if ((architecture == GgufArchitecture.GEMMA3 || architecture == GgufArchitecture.GEMMA4)
                && language.keys().path("tokenizer.ggml.model").asString("").equals("gpt2")) {
            warnings.add(
                    "Ollama before 0.30 expects a SentencePiece tokenizer for this family and would encode texts"
                            + " wrongly: run the file with a newer Ollama or with llama.cpp");
        }
        if (architecture != GgufArchitecture.PHI3 && !language.spec().attention().windows().contains(0)) {
            warnings.add(
                    "all layers of this model have a sliding window, and llama.cpp may fail to open such a file: use"
                            + " a model with at least one layer of full attention");
        }
        if (language.spec().attention().ropes().stream().flatMap(Optional::stream)
                .anyMatch(rope -> rope.scaling() instanceof RopeSpec.Yarn yarn && !yarn.whole())) {
            warnings.add("llama.cpp may round the limits of YaRN although the model has truncate: false. This changes"
                    + " some rotary frequencies slightly, as in every GGUF file of such a model");
        }
    }

    /** Empty, with a warning, if the model has a tower that cannot be exported. */
    private Optional<ProjectorFile> projector(List<SafetensorsEntry> trained, StoredTensors base) {
        if (config.wrapper().filter(whole -> whole.has("vision_config")).isEmpty()) { return Optional.empty(); }
        StoredNames names = Families.of(config).names().stored();
        Map<String, SafetensorsEntry> tensors = new HashMap<>();
        trained.forEach(tensor -> tensors.put(tensor.name(), tensor));
        try {
            ImageProcessor processor = ProcessorConfig.open(folder, text, tokenizer.vocabulary(), Map.of()).orElseThrow(
                    () -> new ModelException("Hone does not compute this tower, or the folder has no image processor"));
            ProjectorFile file = new ProjectorFile(config, processor, name -> tensors.containsKey(name)
                    ? Optional.of(tensors.get(name))
                    : names.find(name, base::contains).map(found -> entry(base, found)));
            file.warning().ifPresent(warnings::add);
            return Optional.of(file);
        } catch (ModelException unsupported) {
            warnings.add("the exported model reads only text, no images: " + unsupported.getMessage());
            return Optional.empty();
        }
    }

    private static SafetensorsEntry entry(StoredTensors base, String name) {
        return HubFolder.entry(name, DType.FLOAT32, base.info(name).shape(), () -> base.read(name));
    }

    /** Opens the written file like any other model and returns the mean difference of the log-probs. */
    private double difference(Path file, ModelProbe expected) {
        Path extracted = GgufFolder.of(file);
        try {
            ModelProbe found = ModelProbe.measure(extracted);
            expected.otherTokens(found).ifPresent(tokens -> {
                throw new ModelException("in the exported file, " + tokens + ": GGUF cannot represent this tokenizer");
            });
            double difference = expected.difference(found);
            double bound = kind.bound + expected.tolerance();
            if (difference <= bound) { return difference; }
            throw new ModelException(String.format(Locale.ROOT, "the exported file's log-probs differ from those of %s:"
                    + " found a mean difference of %.4f, expected at most %.4f for %s. The file was removed; %s",
                    folder,
                    difference, bound, kind,
                    kind == Kind.F16 ? "use the model's folder instead" : "choose a type with more bits"));
        } finally {
            HubFolder.remove(extracted);
        }
    }
}
