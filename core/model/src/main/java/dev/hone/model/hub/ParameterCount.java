package dev.hone.model.hub;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Encoder;
import dev.hone.model.backbone.TokenCost;
import dev.hone.model.family.Families;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.model.layer.QuantisedFormat;
import dev.hone.model.layer.WeightStorage;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;

/**
 * Parameter counts of a model, computed from its configuration without reading or creating weights. All values are
 * counts, not bytes.
 *
 * @param tables parameters of the embedding tables
 * @param head parameters of a separate language-model head; 0 if it shares the embedding's table or does not exist
 * @param positions maximum sequence length; 0 if the configuration does not contain it
 * @param cachedPerToken number of key and value elements per token in all layers
 * @param parts maximum number of devices for tensor parallelism
 * @param above parameters of each layer from bottom to top, followed by the final norm with a separate head
 * @param codes the part of the layers' matrices that the folder holds quantised
 */
public record ParameterCount(long tables, long head, List<Projection> projections, long rest, TokenCost load,
        int vocabulary, int positions, long cachedPerToken, int parts, List<Long> above, Codes codes) {
    private static final Pattern EXPERT = Pattern.compile("\\.experts\\.\\d+\\.");
    private static final Pattern LAYER = Pattern.compile("\\.(\\d+)\\.");

    public ParameterCount {
        projections = List.copyOf(projections);
        above = List.copyOf(above);
    }

    /** Quantised parameters, and the bytes that each takes in memory. */
    public record Codes(long count, double bytes) {
        static final Codes NONE = new Codes(0, 0);

        private static Codes of(QuantisedFormat format, List<Projection> projections) {
            Predicate<String> quantised = format.matrices();
            return new Codes(projections.stream().filter(each -> quantised.test(each.name()))
                    .mapToLong(Projection::count).sum(), format.bytesPerWeight());
        }
    }

    /**
     * A matrix of a layer.
     *
     * @param joint whether it is computed as one product with the previous matrix
     * @param share of the tokens that use it; less than 1 in a mixture of experts
     */
    public record Projection(String name, long outputs, long inputs, boolean joint, double share) {
        public long count() { return outputs * inputs; }
    }

    /**
     * Counts the parameters of a causal language model or of an encoder's backbone.
     *
     * @throws ModelException if the family is not supported or its configuration is incomplete
     */
    public static ParameterCount of(HubConfig config) {
        Counting counting = new Counting(QuantisedFormat.of(config),
                Families.of(config).spec().apply(config).feedForward().experts()
                        .map(experts -> (double) experts.chosen() / experts.count()).orElse(1.0));
        try (Backbone backbone = Backbone.make(config, counting, DType.BFLOAT16, Device.CPU)) {
            return switch (backbone) {
                case Decoder decoder ->
                    counting.census(decoder.load(), decoder.vocabulary(), decoder.spec().size().positions(),
                            (decoder.spec().embedding().tiedHead() ? 0 : (long) decoder.vocabulary() * decoder.width()),
                            decoder.cachedPerToken(), decoder.tensorRanks());
                case Encoder encoder ->
                    counting.census(encoder.load(), encoder.vocabulary(), encoder.longest(), 0, 0, 1);
            };
        }
    }

    public long parameters() { return tables + head + projected() + rest; }

    /** The average number of matrix parameters that are used for one token. */
    public double worked() { return projections.stream().mapToDouble(each -> each.share() * each.count()).sum(); }

    /** The number of parameters in the layers' matrices. */
    public long projected() { return projections.stream().mapToLong(Projection::count).sum(); }

    /**
     * The mean bytes of a parameter in the layers' matrices, if these are frozen.
     *
     * @param others bytes of a parameter that the folder does not hold quantised
     */
    public double frozenBytes(double others) {
        return codes.count == 0 ? others : others + (codes.bytes - others) * codes.count / projected();
    }

    /** Parameters of each stored matrix. Matrices that are computed as one product count as one. */
    public List<Long> matrices() {
        List<Long> matrices = new ArrayList<>();
        for (Projection each : projections) {
            long before = each.joint() ? matrices.removeLast() : 0;
            matrices.add(before + each.count());
        }
        return matrices;
    }

    /**
     * Parameters of the top layers, the final norm and a separate head. These are trained if all lower layers are
     * frozen.
     */
    public long top(int layers) {
        int first = Math.max(0, above.size() - 1 - layers);
        return above.subList(first, above.size()).stream().mapToLong(Long::longValue).sum();
    }

    /** Parameters of a LoRA adapter with rank r on every matrix of the layers. */
    public long adapter(int r) {
        return projections.stream().mapToLong(each -> r * (each.outputs() + each.inputs())).sum();
    }

    /** Values per token that a LoRA adapter on every matrix stores for the backward pass, in all layers. */
    public long adapterActivations(int r, boolean dropout) {
        long masks = projections.stream().filter(each -> !each.joint()).mapToLong(Projection::inputs).sum();
        return (long) r * projections.size() + (dropout ? masks : 0);
    }

    /** The counts for the same model with a score head of one label instead of the language-model head. */
    public ParameterCount scoring() {
        long scores = load.hidden() + 1L;
        List<Long> others = new ArrayList<>(above);
        others.set(others.size() - 1, others.getLast() - head + scores);
        return new ParameterCount(tables, 0, projections, rest + scores, load, vocabulary, positions, cachedPerToken,
                parts, others, codes);
    }

    /** Records the requested shapes and returns placeholders with one element. */
    private static final class Counting implements ParameterSource {
        /** Key for the parameters outside the layers, such as the final norm. */
        private static final int ABOVE = Integer.MAX_VALUE;

        private final List<Projection> projections = new ArrayList<>();
        private final TreeMap<Integer, Long> layers = new TreeMap<>();
        private final Optional<QuantisedFormat> format;
        private final double expertShare;
        private long tables;
        private long rest;

        Counting(Optional<QuantisedFormat> format, double expertShare) {
            this.format = format;
            this.expertShare = expertShare;
        }

        @Override public WeightStorage weight(List<Part> parts, Start start, boolean inOut) {
            for (Part part : parts) {
                projections.add(new Projection(part.name(), part.shape()[0], part.shape()[1], part != parts.getFirst(),
                        EXPERT.matcher(part.name()).find() ? expertShare : 1));
                layers.merge(layer(part), count(part), Long::sum);
            }
            return new WeightStorage.Dense(placeholder(parts));
        }

        private static long count(Part part) { return Arrays.stream(part.shape()).reduce(1, (a, b) -> a * b); }

        /** The layer index of a tensor, or {@link #ABOVE}. */
        private static int layer(Part part) {
            Matcher layer = LAYER.matcher(part.name());
            return layer.find() ? Integer.parseInt(layer.group(1)) : ABOVE;
        }

        @Override public Parameter make(List<Part> parts, Start start) {
            for (Part part : parts) {
                int layer = layer(part);
                if (layer == ABOVE && part.shape().length > 1) {
                    tables += count(part);
                } else {
                    layers.merge(layer, count(part), Long::sum);
                    rest += count(part);
                }
            }
            return placeholder(parts);
        }

        private static Parameter placeholder(List<Part> parts) {
            try (Scope scope = Scope.open()) {
                return new Parameter(parts.getFirst().name(), Tensors.zeros(DType.BFLOAT16, 1));
            }
        }

        ParameterCount census(TokenCost load, int vocabulary, int positions, long head, long cached, int parts) {
            layers.merge(ABOVE, head, Long::sum);
            return new ParameterCount(tables, head, projections, rest, load, vocabulary, positions, cached, parts,
                    List.copyOf(layers.values()),
                    format.map(stored -> Codes.of(stored, projections)).orElse(Codes.NONE));
        }
    }
}
