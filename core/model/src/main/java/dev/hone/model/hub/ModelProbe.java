package dev.hone.model.hub;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelSpec;
import dev.hone.model.TokenBatch;
import dev.hone.model.TrainingRecord;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.DataException;
import dev.hone.text.encode.Packed;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The outputs of a model for a few built-in texts: log-probs of tokens, or the scores of a reward model. A run stores
 * them with its model, so that the folder and its conversions can be compared with the model that was trained.
 *
 * @param tolerance the mean difference that rounding may cause in the arithmetic that gave these outputs
 */
public record ModelProbe(List<Reading> readings, double tolerance) {
    private static final String KEY = "probe";
    /** Prose, code, numbers, and letters that small vocabularies encode as bytes. Stored probes depend on them. */
    private static final List<String> TEXTS = List.of(
            "The capital of France is Paris, and the river that runs through it is the Seine.",
            "for (int i = 0; i < 10; i++) {\n    System.out.println(i * i);\n}",
            "In 1969, 2 people walked on the moon; 3 + 4 = 7.", "Größe, naïve, 東京 and Москва.");
    private static final int LONGEST = 64;
    /** Float32 only changes the order of sums; each has a relative error near 2^-20. */
    private static final double FLOAT32 = 1e-3;
    /** Products with quantised matrices may round their inputs to 8 bits, and a GPU to the 11 bits of TF32. */
    private static final double ROUNDED_INPUTS = 0.03;
    /** Bfloat16 rounds a logit between 16 and 32 to a multiple of this value. */
    private static final double BFLOAT16 = 0.125;

    /** The tokens of a text with the model's outputs. Both are empty if the model cannot read the text. */
    public record Reading(List<Integer> ids, List<Double> values) {
        public Reading {
            ids = List.copyOf(ids);
            values = List.copyOf(values);
        }
    }

    public ModelProbe { readings = List.copyOf(readings); }

    /** Runs a language model or a reward model on the texts. */
    public static ModelProbe measure(Model model, Tokenizer tokenizer) {
        List<Reading> readings = TEXTS.stream().map(text -> reading(model, ids(text, model.backbone(), tokenizer)))
                .toList();
        boolean exact = model.quantised().isEmpty() && model.backbone().device().isCpu();
        return new ModelProbe(readings, exact ? FLOAT32 : ROUNDED_INPUTS).roundedTo(model.dtype());
    }

    /** Opens a folder on the CPU and runs it on the texts. Only one dense layer is in memory at a time. */
    public static ModelProbe measure(Path folder) {
        boolean scores = AdapterFolder.isAdapter(folder)
                ? AdapterFolder.scores(folder)
                : ScoreConfig.scores(HubConfig.read(folder));
        Supplier<Model> open = () -> scores
                ? Models.reward(folder, DType.FLOAT32, Device.CPU)
                : Models.decoder(folder, DType.FLOAT32, Device.CPU, WeightFormat.AUTO);
        try (Model model = CheckpointSource.leaving(new ArrayList<>(), open)) {
            return measure(model, Tokenizer.load(AdapterFolder.text(folder)));
        }
    }

    private static int[] ids(String text, Backbone model, Tokenizer tokenizer) {
        try {
            return IntStream.of(tokenizer.encodeWithSpecialTokens(text)).filter(id -> id < model.vocabulary())
                    .limit(Math.min(LONGEST, model.longest())).toArray();
        } catch (DataException unknownLetters) {
            return new int[0];
        }
    }

    private static Reading reading(Model model, int[] ids) {
        if (ids.length < 3) { return new Reading(List.of(), List.of()); }
        Backbone backbone = model.backbone();
        float[] weight = new float[ids.length];
        int first = 1;
        if (backbone.spec().architecture() instanceof ModelSpec.Architecture.EncoderDecoder sides) {
            ids[ids.length / 2] = sides.start(); // the encoder reads the first half
            first += ids.length / 2;
        }
        Arrays.fill(weight, first, ids.length, 1);
        try (Scope scope = Scope.open()) {
            TokenBatch row = TokenBatch.of(new Packed(ids, new int[]{0, ids.length}, weight), backbone.vocabulary(),
                    backbone.device());
            Tape tape = Tape.inference();
            Tensor values = model instanceof RewardModel reward
                    ? reward.scores(tape, row)
                    : ((Decoder) backbone).head().logProbs(tape, ((Decoder) backbone).hidden(tape, row), row);
            return new Reading(IntStream.of(ids).boxed().toList(),
                    DoubleStream.of(values.toDoubles()).boxed().toList());
        }
    }

    /** Widens the tolerance for weights or computations in this type. */
    public ModelProbe roundedTo(DType dtype) {
        return dtype.bytes() < Float.BYTES ? new ModelProbe(readings, Math.max(tolerance, BFLOAT16)) : this;
    }

    /** Describes the first text that another model has encoded differently. */
    public Optional<String> otherTokens(ModelProbe other) {
        return IntStream.range(0, readings.size()).filter(i -> !readings.get(i).ids.equals(other.readings.get(i).ids))
                .mapToObj(i -> "the tokenizer encodes \"" + TEXTS.get(i) + "\" as " + other.readings.get(i).ids
                        + ", expected " + readings.get(i).ids)
                .findFirst();
    }

    /** The mean absolute difference of the outputs; infinite if their numbers differ. */
    public double difference(ModelProbe other) {
        double[] expected = values();
        double[] found = other.values();
        if (expected.length != found.length) { return Double.POSITIVE_INFINITY; }
        return IntStream.range(0, found.length).mapToDouble(i -> Math.abs(found[i] - expected[i])).average().orElse(0);
    }

    /** Describes how another model differs from this trained one; empty if rounding explains the difference. */
    public Optional<String> mismatch(ModelProbe other) {
        double limit = Math.max(tolerance, other.tolerance);
        return otherTokens(other).or(() -> difference(other) <= limit
                ? Optional.empty()
                : Optional.of(String.format(Locale.ROOT, "its outputs differ from those of the run by %.4f on average,"
                        + " expected at most %.4f", difference(other), limit)));
    }

    private double[] values() {
        return readings.stream().flatMap(reading -> reading.values.stream()).mapToDouble(Double::doubleValue).toArray();
    }

    /** The outputs that a run has stored; empty for checkpoints and for folders of other origin. */
    public static Optional<ModelProbe> read(Path folder) {
        if (!TrainingRecord.isIn(folder)) { return Optional.empty(); }
        HubConfig file = HubConfig.readFile(folder.resolve(TrainingRecord.FILE));
        if (!file.has(KEY)) { return Optional.empty(); }
        String expected = "the outputs that the run has stored: restore the file, or remove this key";
        try {
            ModelProbe probe = JsonMapper.shared().readerFor(ModelProbe.class).readValue(file.json().get(KEY));
            if (probe.readings.size() == TEXTS.size()) { return Optional.of(probe); }
            throw file.wrong(KEY, probe.readings.size() + " texts", expected);
        } catch (JacksonException damaged) {
            throw file.wrong(KEY, "damaged", expected);
        }
    }

    /** Adds the outputs to the {@link TrainingRecord} of a folder, unless they are missing or not finite. */
    public void write(Path folder) {
        if (values().length == 0 || !DoubleStream.of(values()).allMatch(Double::isFinite)) { return; }
        Path file = folder.resolve(TrainingRecord.FILE);
        HubFolder.write(file, HubConfig.readFile(file).json().set(KEY, JsonMapper.shared().valueToTree(this)));
    }
}
