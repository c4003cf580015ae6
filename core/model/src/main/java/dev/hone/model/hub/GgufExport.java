package dev.hone.model.hub;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.AdapterFolder;
import dev.hone.model.GgufArchitecture;
import dev.hone.model.GgufFolder;
import dev.hone.model.GgufTokenizer;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.RopeSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.family.ExpertLayout;
import dev.hone.model.family.Families;
import dev.hone.model.layer.ExpertTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.gguf.GgmlType;
import dev.hone.tensor.gguf.GgufWriter;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.text.encode.Packed;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.databind.node.ObjectNode;

/**
 * Exports a model with its tokenizer and chat template to one GGUF file. Then reads the file and compares the outputs.
 */
public final class GgufExport {
    private static final String WORDS = "token_embd.weight";
    private static final String HEAD = "output.weight";
    /** Test texts for the comparison: prose, code, numbers, and letters that small vocabularies encode as bytes. */
    private static final List<String> TEXTS = List.of(
            "The capital of France is Paris, and the river that runs through it is the Seine.",
            "for (int i = 0; i < 10; i++) {\n    System.out.println(i * i);\n}",
            "In 1969, 2 people walked on the moon; 3 + 4 = 7.", "Größe, naïve, 東京 and Москва.");
    private static final int LONGEST = 64;
    /** Parts of a specification that only matter for training and are not in GGUF files. */
    private static final Set<String> TRAINING = Set.of("dropout", "initialDeviation", "lossCoefficient");
    /** Tolerance for comparing numbers, because GGUF stores them in float32. */
    private static final double ROUNDING = 1e-5;

    /** The number format of matrices in the file. */
    public enum Kind {
        /** 16 bits per weight. */
        F16(GgmlType.F16, 1, 0.02),
        /** 8.5 bits per weight. */
        Q8_0(GgmlType.Q8_0, 7, 0.3),
        /**
         * 4.5 bits per weight. Embedding and head use Q8_0, because they have the largest influence on the selected
         * token.
         */
        Q4_K(GgmlType.Q4_K, 14, 1);

        private final GgmlType type;
        private final int fileType;
        private final double bound;

        /**
         * @param fileType its number in {@code general.file_type}
         * @param bound maximum mean difference of the log-probs in nats. Rounding causes at most 0.004 with F16 and 0.1
         *     with Q8_0; with Q4_K it causes 0.08 for SmolLM2-135M and 0.8 for random weights. A wrong row order of
         *     queries and keys causes 1.2 (SmolLM2-135M) to 2.3
         */
        Kind(GgmlType type, int fileType, double bound) {
            this.type = type;
            this.fileType = fileType;
            this.bound = bound;
        }

        /**
         * The type of one tensor. Vectors, convolutions and routers are in float32. If the row length is not a multiple
         * of the block size, the next larger type with a fitting block size is used.
         */
        GgmlType of(String name, long[] shape) {
            boolean matrices = shape.length == 2 || shape.length == 3 && name.contains("_exps.");
            if (!matrices || name.contains(".ffn_gate_inp")) { return GgmlType.F32; }
            boolean decides = name.equals(WORDS) || name.equals(HEAD);
            return Stream.of(type, GgmlType.Q8_0, GgmlType.F16).filter(each -> !decides || each != GgmlType.Q4_K)
                    .filter(each -> shape[shape.length - 1] % each.count() == 0).findFirst().orElseThrow();
        }
    }

    /**
     * The result of an export.
     *
     * @param difference mean absolute difference between the log-probs of the file and the model, in nats
     */
    public record Written(long bytes, double difference) {}

    private GgufExport() {}

    /**
     * Exports a model. An active adapter is merged. The file is written under a temporary name and renamed after the
     * comparison.
     *
     * @param folder of a language model or an adapter
     * @throws ModelException if llama.cpp does not support the model (before any file is written), or if the file's
     *     outputs differ from the model's
     * @throws dev.hone.text.DataException if llama.cpp does not support the tokenizer
     */
    public static Written write(Path folder, Path out, Kind kind) {
        HubConfig config = HubConfig.read(folder);
        GgufArchitecture architecture = GgufArchitecture.of(config);
        Path text = AdapterFolder.text(folder);
        Tokenizer tokenizer = Tokenizer.load(text);
        ObjectNode keys = GgufTokenizer.keys(text, config.count("vocab_size"));
        Path generation = text.resolve("generation_config.json");
        if (Files.isRegularFile(generation)) { // GGUF has one end-of-text and one end-of-turn token
            HubConfig.readFile(generation).tokenIds("eos_token_id").stream()
                    .filter(id -> !tokenizer.vocabulary().eos().equals(OptionalInt.of(id))).findFirst()
                    .ifPresent(id -> keys.put("tokenizer.ggml.eot_token_id", id));
        }
        ChatTemplate.of(text, tokenizer.vocabulary(), "")
                .ifPresent(template -> keys.put("tokenizer.chat_template", template.source()));
        if (Files.isDirectory(out)) {
            throw new ModelException(out + " is a folder, expected the name of a file, such as " + out + "/model.gguf");
        }
        Optional.ofNullable(out.toAbsolutePath().getParent()).ifPresent(HubFolder::create);
        Path aside = out.resolveSibling(out.getFileName() + ".tmp");
        try {
            List<Reading> expected;
            try (Decoder model = Models.decoder(folder, DType.FLOAT32, Device.CPU)) {
                List<GgufWriter.Entry> tensors = tensors(model, architecture, keys, kind);
                expected = readings(model, tokenizer);
                GgufWriter.write(aside, keys, tensors);
            }
            Written written = new Written(Files.size(aside), difference(aside, expected));
            if (!(written.difference() <= kind.bound)) {
                throw new ModelException("the exported file's log-probs differ from those of " + folder + ": found a"
                        + " mean difference of " + written.difference() + ", expected at most " + kind.bound + " for "
                        + kind + ". The file was removed; choose a type with more bits");
            }
            AtomicFiles.rename(aside, out);
            return written;
        } catch (IOException e) {
            throw new ModelException(out + " cannot be written (" + e + "): choose a writable folder", e);
        } finally {
            HubFolder.remove(aside);
        }
    }

    /** The tensors of the file. Adds the keys that describe the model's architecture. */
    private static List<GgufWriter.Entry> tensors(Decoder model, GgufArchitecture architecture, ObjectNode keys,
            Kind kind) {
        ObjectNode saved = model.savedConfig();
        List<SafetensorsEntry> tensors = ExpertTensors
                .stacked(ModelFolder.entries(model, saved, DType.FLOAT32, Parameter::value), ExpertLayout.STACKED);
        HubConfig config = HubConfig.parse(saved.toString());
        ModelSpec spec = Families.decoder(config).spec().apply(config);
        ObjectNode tokenizer = keys.deepCopy();
        keys.removeAll().setAll(architecture.keys(spec)); // first, for readers that only parse the beginning
        keys.put("general.file_type", kind.fileType).put("general.quantization_version", 2).setAll(tokenizer);
        Map<String, List<Double>> factors = GgufArchitecture.factors(spec);
        List<GgufWriter.Entry> entries = new ArrayList<>();
        factors.forEach((name, values) -> entries.add(new GgufWriter.Entry(GgmlType.F32,
                HubFolder.entry(name, DType.FLOAT32, new long[]{values.size()}, () -> Tensors.of(values)))));
        for (SafetensorsEntry tensor : tensors) {
            String name = architecture.inFile(tensor.name()).orElseThrow(() -> new ModelException(tensor.name()
                    + " cannot be stored in a GGUF file: expected the tensors of a plain " + config.modelType()));
            entries.add(new GgufWriter.Entry(kind.of(name, tensor.shape()),
                    new SafetensorsEntry(name, DType.FLOAT32,
                            GgufArchitecture.shapeInFile(tensor.name(), tensor.shape()),
                            reader -> tensor.source().lend(memory -> {
                                try (Scope scope = Scope.open()) {
                                    reader.accept(architecture.toFile(tensor.name(),
                                            Tensors.view(memory, DType.FLOAT32, tensor.shape()), config).memory());
                                }
                            }))));
        }
        Map<String, long[]> shapes = entries.stream().map(GgufWriter.Entry::values)
                .collect(Collectors.toMap(SafetensorsEntry::name, SafetensorsEntry::shape));
        requireSame(spec, HubConfig
                .parse(architecture.config(keys, shapes, name -> factors.getOrDefault(name, List.of())).toString()));
        return entries;
    }

    /** Throws an exception if the file's keys do not describe the same computation as the model. */
    private static void requireSame(ModelSpec spec, HubConfig read) {
        difference("model", spec, Families.decoder(read).spec().apply(read)).findFirst().ifPresent(difference -> {
            throw new ModelException(
                    "llama.cpp would give different results, because GGUF cannot express " + difference + ": expected"
                            + " the standard architecture of the model's family");
        });
    }

    private static Stream<String> difference(String name, Object original, Object exported) {
        boolean same = switch (original) {
            case RopeSpec rope when exported instanceof RopeSpec read -> rope.adjacent() == read.adjacent()
                    && near(rope.length(), read.length()) && IntStream.of(1, 1 << 20).allMatch(
                            length -> near(rope.frequencies(length), read.frequencies(length)));
            case Double number when exported instanceof Double read -> near(number, read);
            default -> original.equals(exported);
        };
        if (same) { return Stream.empty(); }
        return switch (original) {
            case Optional<?> some when some.isPresent() && exported instanceof Optional<?> read && read.isPresent() ->
                difference(name, some.get(), read.get());
            case List<?> many when exported instanceof List<?> read && many.size() == read.size() ->
                IntStream.range(0, many.size()).boxed()
                        .flatMap(i -> difference(name + "[" + i + "]", many.get(i), read.get(i)));
            case Record record when !(record instanceof RopeSpec) && record.getClass() == exported.getClass() ->
                Stream.of(record.getClass().getRecordComponents()).filter(part -> !TRAINING.contains(part.getName()))
                        .flatMap(part -> difference(part.getName(), value(part, record), value(part, exported)));
            default -> Stream.of(name + " " + original + " (in the file it is " + exported + ")");
        };
    }

    private static boolean near(double[] some, double[] others) {
        return some.length == others.length
                && IntStream.range(0, some.length).allMatch(i -> near(some[i], others[i]));
    }

    private static boolean near(double one, double other) { return Math.abs(one - other) <= ROUNDING * Math.abs(one); }

    private static Object value(RecordComponent part, Object of) {
        try {
            return part.getAccessor().invoke(of);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(part + " of a public record cannot be read", e);
        }
    }

    private record Reading(int[] ids, float[] logProbs) {}

    private static List<Reading> readings(Decoder model, Tokenizer tokenizer) {
        return TEXTS.stream().map(text -> {
            int[] all = tokenizer.encodeWithSpecialTokens(text);
            int[] ids = Arrays.copyOf(all, Math.min(all.length, Math.min(LONGEST, model.longest())));
            float[] weight = new float[ids.length];
            Arrays.fill(weight, 1);
            try (Scope scope = Scope.open()) {
                TokenBatch row = TokenBatch.of(new Packed(ids, new int[]{0, ids.length}, weight), model.vocabulary(),
                        Device.CPU);
                Tape tape = Tape.inference();
                return new Reading(ids, model.head().logProbs(tape, model.hidden(tape, row), row).toFloats());
            }
        }).toList();
    }

    /** Opens the written file like any other model and returns the mean difference of the log-probs. */
    private static double difference(Path file, List<Reading> expected) {
        Path folder = GgufFolder.of(file);
        try (Decoder model = Models.decoder(folder, DType.FLOAT32, Device.CPU)) {
            List<Reading> found = readings(model, Tokenizer.load(folder));
            double sum = 0;
            int count = 0;
            for (int i = 0; i < found.size(); i++) {
                Reading one = expected.get(i);
                if (!Arrays.equals(one.ids(), found.get(i).ids())) {
                    throw new ModelException("the exported tokenizer encodes \"" + TEXTS.get(i) + "\" as "
                            + Arrays.toString(found.get(i).ids()) + ", expected " + Arrays.toString(one.ids()) + ":"
                            + " GGUF cannot represent this model's tokenizer");
                }
                for (int n = 0; n < one.logProbs().length; n++) {
                    sum += Math.abs(one.logProbs()[n] - found.get(i).logProbs()[n]);
                }
                count += one.logProbs().length;
            }
            return sum / count;
        } finally {
            HubFolder.remove(folder);
        }
    }
}
