package dev.hone.reward.metric;

import module java.base;
import dev.hone.decision.DecisionRule;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Encoder;
import dev.hone.model.family.Families;
import dev.hone.model.family.StoredNames;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.ParameterSource;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.text.encode.Packed;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * COMET's regression model in float32. The embedding of a text is a weighted sum of the encoder's layers, averaged over
 * the tokens. For the embeddings h of the translation, s of the source and r of the reference, a feed-forward estimator
 * reads [h, r, h·r, |h − r|, h·s, |h − s|], or [h, s, h·s, |h − s|] if the model is reference-free.
 */
final class CometModel implements AutoCloseable {
    private static final int BATCH_TOKENS = 4096;
    private static final int BATCH_SAMPLES = 256;
    /** The package truncates texts this many tokens before the end of the position table. */
    private static final int UNUSED_POSITIONS = 4;
    private static final double EPSILON = 1e-12;
    private static final String MIX = "layerwise_attention.";
    /** In the estimator, an activation and a dropout follow each linear layer. */
    private static final int MODULES_PER_LAYER = 3;

    private final boolean readsReference;
    private final Tokenizer tokenizer;
    private final int longest;
    private final Encoder encoder;
    /** The weight of the embeddings and of each layer. */
    private final double[] mix;
    private final boolean normalises;
    private final List<Dense> estimator;
    private final UnaryOperator<Tensor> activation;
    private final UnaryOperator<Tensor> finalActivation;

    private record Dense(Parameter weight, Parameter bias) {
        Tensor apply(Tensor x) { return x.matmul(weight.value().t()).add(bias.value()); }
    }

    /** @param pretrained folder with the encoder's configuration and tokenizer */
    CometModel(CometCheckpoint checkpoint, Path pretrained, String device) {
        HubConfig config = HubConfig.read(pretrained);
        config.requireOneOf("model_type", "xlm-roberta");
        int states = config.count("num_hidden_layers") + 1;
        OptionalInt layer = layer(checkpoint, states);
        boolean sparsemax = checkpoint.sparsemax();
        this.readsReference = checkpoint.readsReference();
        this.normalises = layer.isEmpty() && checkpoint.choice("layer_norm", "true", "false").equals("true");
        this.activation = activation(checkpoint.choice("activations", "Tanh", "Sigmoid"));
        this.finalActivation = activation(checkpoint.choice("final_activation", "None", "Tanh", "Sigmoid"));
        this.longest = config.count("max_position_embeddings") - UNUSED_POSITIONS;
        this.tokenizer = Tokenizer.load(pretrained);
        Device place = Device.here(device);
        StoredNames usual = Families.of(config).names().stored();
        StoredNames names = new StoredNames(usual.root(), List.of("pooler.", MIX + "dropout_"), usual.ignored(),
                usual.older());
        try (CheckpointSource source = CheckpointSource.of(checkpoint.weights(), checkpoint.tensors(), names,
                DType.FLOAT32, place)) {
            this.encoder = (Encoder) Backbone.make(config, source, DType.FLOAT32, place);
            this.estimator = estimator(source, (readsReference ? 6L : 4L) * encoder.width());
            this.mix = layer.isEmpty()
                    ? mix(source, states, sparsemax)
                    : IntStream.range(0, states).mapToDouble(each -> each == layer.getAsInt() ? 1 : 0).toArray();
            source.finish();
        }
    }

    /** Returns the index of the only hidden state that the model reads; empty if it mixes all of them. */
    private static OptionalInt layer(CometCheckpoint checkpoint, int states) {
        String layer = checkpoint.value("layer", "mix");
        if (layer.equals("mix")) { return OptionalInt.empty(); }
        if (layer.matches("\\d{1,9}") && Integer.parseInt(layer) < states) {
            return OptionalInt.of(Integer.parseInt(layer));
        }
        throw checkpoint.unsupported("layer", "mix or a number from 0 to " + (states - 1));
    }

    private static UnaryOperator<Tensor> activation(String name) {
        return switch (name) {
            case "tanh" -> Tensor::tanh;
            case "sigmoid" -> Tensor::sigmoid;
            default -> UnaryOperator.identity();
        };
    }

    private static Parameter parameter(CheckpointSource source, String name, long... shape) {
        return source.make(List.of(new ParameterSource.Part(name, shape)), DType.FLOAT32);
    }

    /** Reads the linear layers, whose hidden sizes are those in the checkpoint. */
    private static List<Dense> estimator(CheckpointSource source, long features) {
        IntFunction<String> name = layer -> "estimator.ff." + layer * MODULES_PER_LAYER;
        List<Dense> layers = new ArrayList<>();
        long inputs = features;
        for (boolean last = false; !last;) {
            String layerName = name.apply(layers.size());
            last = source.shape(name.apply(layers.size() + 1) + ".weight").isEmpty();
            long outputs = last
                    ? 1
                    : source.shape(layerName + ".bias").filter(shape -> shape.length == 1).map(shape -> shape[0])
                            .orElse(1L);
            layers.add(new Dense(parameter(source, layerName + ".weight", outputs, inputs),
                    parameter(source, layerName + ".bias", outputs)));
            inputs = outputs;
        }
        return List.copyOf(layers);
    }

    private static double[] mix(CheckpointSource source, int states, boolean sparsemax) {
        double[] logits = IntStream.range(0, states)
                .mapToDouble(each -> scalar(source, MIX + "scalar_parameters." + each)).toArray();
        double gamma = scalar(source, MIX + "gamma");
        return Arrays.stream(sparsemax ? sparsemax(logits) : DecisionRule.softmax(logits, 1))
                .map(share -> gamma * share).toArray();
    }

    private static double scalar(CheckpointSource source, String name) {
        try (Parameter parameter = parameter(source, name, 1)) {
            return parameter.value().item();
        }
    }

    /** Returns the nearest probability distribution (Martins and Astudillo 2016, arXiv 1602.02068). */
    static double[] sparsemax(double[] logits) {
        double[] rising = Arrays.stream(logits).sorted().toArray();
        double threshold = IntStream.range(0, rising.length)
                .mapToDouble(from -> (Arrays.stream(rising, from, rising.length).sum() - 1) / (rising.length - from))
                .max().orElseThrow();
        return Arrays.stream(logits).map(logit -> Math.max(0, logit - threshold)).toArray();
    }

    boolean readsReference() { return readsReference; }

    /** @param samples each has a translation, its source and, unless the model is reference-free, a reference */
    double[] scores(List<List<String>> samples) {
        return samples.stream().gather(Gatherers.windowFixed(BATCH_SAMPLES))
                .flatMapToDouble(batch -> Arrays.stream(estimate(batch))).toArray();
    }

    /** Encodes each distinct text once, because the completions of a group share their source and reference. */
    private double[] estimate(List<List<String>> samples) {
        List<String> texts = samples.stream().flatMap(List::stream).distinct().toList();
        try (Scope scope = Scope.open()) {
            Tensor all = embeddings(texts);
            IntFunction<Tensor> column = index -> all.indexSelect(0, Tensors.indices(
                    samples.stream().mapToInt(sample -> texts.indexOf(sample.get(index))).toArray(), encoder.device()));
            Tensor h = column.apply(0);
            Tensor s = column.apply(1);
            Tensor r = readsReference ? column.apply(2) : s;
            List<Tensor> features = new ArrayList<>(List.of(h, r, h.mul(r), h.sub(r).abs()));
            if (readsReference) { features.addAll(List.of(h.mul(s), h.sub(s).abs())); }
            Tensor x = Tensors.cat(features, 1);
            for (Dense layer : estimator.subList(0, estimator.size() - 1)) { x = activation.apply(layer.apply(x)); }
            return finalActivation.apply(estimator.getLast().apply(x)).toDoubles();
        }
    }

    /** [N, D]. */
    private Tensor embeddings(List<String> texts) {
        List<Tensor> found = new ArrayList<>();
        List<int[]> rows = new ArrayList<>();
        int tokens = 0;
        for (String text : texts) {
            int[] ids = ids(text);
            if (tokens + ids.length > BATCH_TOKENS && !rows.isEmpty()) {
                found.add(Scope.tidy(() -> pooled(rows)));
                rows.clear();
                tokens = 0;
            }
            rows.add(ids);
            tokens += ids.length;
        }
        found.add(Scope.tidy(() -> pooled(rows)));
        return Tensors.cat(found, 0);
    }

    private int[] ids(String text) {
        int[] ids = tokenizer.encodeWithSpecialTokens(tokenizer.longTexts().start(text, longest));
        if (ids.length <= longest) { return ids; }
        int[] cut = Arrays.copyOf(ids, longest);
        cut[longest - 1] = ids[ids.length - 1];
        return cut;
    }

    /** Averages each layer before it is mixed, which gives the same result and needs less memory. */
    private Tensor pooled(List<int[]> rows) {
        int[] ids = rows.stream().flatMapToInt(Arrays::stream).toArray();
        int[] starts = new int[rows.size() + 1];
        int[] owners = new int[ids.length];
        float[] shares = new float[rows.size() * ids.length];
        for (int i = 0; i < rows.size(); i++) {
            starts[i + 1] = starts[i] + rows.get(i).length;
            Arrays.fill(owners, starts[i], starts[i + 1], i);
            Arrays.fill(shares, i * ids.length + starts[i], i * ids.length + starts[i + 1], 1f / rows.get(i).length);
        }
        Device device = encoder.device();
        Tensor averaging = Tensors.of(shares, rows.size(), ids.length).to(device); // [N, T]
        Tensor sequences = Tensors.indices(owners, device);
        Tensor sum = Tensors.zeros(DType.FLOAT32, device, rows.size(), encoder.width());
        encoder.eachHidden(TokenBatch.of(new Packed(ids, starts, new float[ids.length]), encoder.vocabulary(), device),
                (hidden, layer) -> {
                    if (mix[layer] == 0) { return; }
                    try (Scope scope = Scope.open()) {
                        sum.addInPlace(normalises ? normalised(hidden, averaging, sequences) : averaging.matmul(hidden),
                                mix[layer]);
                    }
                });
        return sum;
    }

    /** Averages hidden states that are normalised over all tokens and dimensions of each sequence. */
    private static Tensor normalised(Tensor hidden, Tensor averaging, Tensor sequences) {
        Tensor centred = hidden.sub(averaging.matmul(hidden.mean(1, true)).indexSelect(0, sequences));
        return averaging.matmul(centred).div(averaging.matmul(centred.square().mean(1, true)).add(EPSILON).sqrt());
    }

    @Override public void close() {
        encoder.close();
        estimator.stream().flatMap(layer -> Stream.of(layer.weight(), layer.bias())).forEach(Parameter::close);
    }
}
