package dev.hone.model.backbone;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.AdamPart;
import dev.hone.tensor.kernel.DecodeCache;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.tensor.kernel.KvCache;
import dev.hone.text.encode.Packed;

/**
 * The results of tiny models on a device: forward pass, gradients and cached decoding, and those of {@link GpuOpTrial}.
 * The models have heads of 64, 128 and 256, for which flash attention has separate kernels. They also have both kinds
 * of norms, head norms, a window, experts and a recurrent layer.
 *
 * @param results the numbers of each computation, by its name
 */
record GpuTrial(DType dtype, Map<String, float[]> results) {
    private static final int VOCABULARY = 96;
    private static final String CONFIG = """
            {"vocab_size": %d, "intermediate_size": 64, "initializer_range": 0.06, "max_position_embeddings": 1024,
            "model_type": "%s", %s}""";
    /** Every token uses all experts, because rounding would change a choice between them. */
    private static final List<Case> CASES = List.of(new Case("starcoder2", 48, """
            "num_hidden_layers": 2, "hidden_size": 256, "num_attention_heads": 4, "num_key_value_heads": 2,
            "sliding_window": 5"""), new Case("qwen3_moe", 629, """
            "num_hidden_layers": 1, "hidden_size": 64, "num_attention_heads": 2, "num_key_value_heads": 1,
            "head_dim": 128, "num_experts": 3, "num_experts_per_tok": 3, "moe_intermediate_size": 32"""),
            new Case("llama", 200, """
                    "num_hidden_layers": 1, "hidden_size": 64, "num_attention_heads": 2, "num_key_value_heads": 2,
                    "head_dim": 256"""), new Case("granitemoehybrid", 120, """
                    "num_hidden_layers": 2, "hidden_size": 64, "num_attention_heads": 1, "num_key_value_heads": 1,
                    "layer_types": ["mamba", "attention"], "num_local_experts": 0, "shared_intermediate_size": 64,
                    "attention_multiplier": 0.125, "mamba_n_heads": 4, "mamba_d_head": 32, "mamba_d_state": 16"""));
    /** The longest prompt outgrows the room of the cache and the rotary table while it is decoded. */
    private static final int[] PROMPTS = {252, 7, 30};
    private static final int DECODE_STEPS = 8;
    /** Largest error relative to the norm of a result. Rounding causes at most a third of it. */
    private static final double WIDE_TOLERANCE = 1e-3;
    static final double NARROW_TOLERANCE = 0.06;

    /** @param tokens in the training batch; all but 29 form one sequence */
    private record Case(String family, int tokens, String settings) {}

    /** Computes all results with the kernels that {@link Kernels#of} returns. */
    static GpuTrial run(Device device, DType dtype) {
        GpuTrial trial = new GpuTrial(dtype, new LinkedHashMap<>());
        for (Case each : CASES) {
            HubConfig config = HubConfig
                    .parse(String.format(Locale.ROOT, CONFIG, VOCABULARY, each.family, each.settings));
            try (Decoder model = Decoder.random(config, 1, dtype, device);
                    Scope scope = Scope.open()) {
                trial.train(model, each.tokens, " of a tiny " + each.family);
                trial.decode(model, " of a tiny " + each.family);
            }
        }
        trial.optimize(device);
        new GpuOpTrial(device, dtype, trial.results).run();
        return trial;
    }

    private static int[] tokens(int seed, int count) { return new Random(seed).ints(count, 0, VOCABULARY).toArray(); }

    /** Two answers that share a prompt, and a separate sequence. */
    private void train(Decoder model, int tokens, String name) {
        float[] weights = new float[tokens];
        Arrays.fill(weights, 1);
        Packed packed = new Packed(tokens(0, weights.length), new int[]{0, 20, 29, tokens}, weights,
                new int[]{-1, 0, -1},
                new int[]{0, 11, 0});
        TokenBatch rows = TokenBatch.of(packed, VOCABULARY, model.device());
        Tape tape = Tape.gradients();
        Tensor hidden = model.hidden(tape, rows);
        results.put("forward pass" + name, model.head().logits(hidden).toFloats());
        model.head().sweep(tape, hidden, rows, (scores, first) -> {
            Tensor zeros = Tensors.zerosLike(scores.readings().logProbs());
            return scores.gradient(zeros.sub(1), zeros);
        });
        tape.run();
        Map<Boolean, List<Tensor>> gradients = model.parameters().stream()
                .collect(Collectors.partitioningBy(parameter -> parameter.value().rank() == 1,
                        Collectors.mapping(GpuTrial::gradient, Collectors.toList())));
        gradients.forEach((vectors, all) -> results
                .put("gradient for the " + (vectors ? "norms" : "matrices") + name, joined(all)));
    }

    private static Tensor gradient(Parameter parameter) {
        return parameter.gradient().orElseGet(() -> Tensors.zerosLike(parameter.value()));
    }

    private static float[] joined(List<Tensor> tensors) {
        return Tensors.cat(tensors.stream().map(each -> each.reshape(-1).to(DType.FLOAT32)).toList(), 0).toFloats();
    }

    private void decode(Decoder model, String name) {
        try (DecodeCache cache = model.cache(PROMPTS.length + 1, PROMPTS[0] + DECODE_STEPS)) {
            results.put("prefill" + name,
                    model.prefill(IntStream.of(PROMPTS).mapToObj(length -> tokens(length, length)).toList(), cache)
                            .toFloats());
            for (int step = 1; step <= DECODE_STEPS; step++) {
                results.put("decode step " + step + name,
                        model.decodeLogits(tokens(step, PROMPTS.length), cache).toFloats());
            }
            Optional<String> failure = cache instanceof KvCache keys ? keys.graphs().failure() : Optional.empty();
            if (failure.isPresent()) { throw new IllegalStateException(failure.get()); }
        }
    }

    /** The gradients are given, because Adam would turn the rounding of a small gradient into a full step. */
    private void optimize(Device device) {
        try (Scope scope = Scope.open()) {
            RandomKey random = RandomKey.of(1);
            List<AdamPart> parts = new ArrayList<>();
            for (int size : new int[]{301, 64, 4096}) {
                Supplier<Tensor> values = () -> random.normal(1, DType.FLOAT32, device, size);
                parts.add(new AdamPart(values.get(), values.get().to(dtype), values.get(), values.get().square().add(1),
                        Optional.empty(), 3, Optional.of(Tensors.zeros(dtype, device, size)), size == 64 ? 0 : 0.1));
            }
            Kernels.of(device).adamW(parts, new AdamPart.Rule(1, 0.5, 0.5, 1e-8, true), 0.5);
            results.put("optimizer step", joined(parts.stream().map(part -> part.rounded().orElseThrow()).toList()));
            results.put("optimizer state", joined(parts.stream()
                    .flatMap(part -> Stream.of(part.weight(), part.first(), part.second())).toList()));
        }
    }

    /** Describes the first result that differs from the expected one by more than rounding; empty if all agree. */
    Optional<String> difference(GpuTrial expected) {
        for (Map.Entry<String, float[]> each : results.entrySet()) {
            double error = error(each.getValue(), Objects.requireNonNull(expected.results.get(each.getKey())));
            if (!(error <= tolerance(dtype))) {
                return Optional.of(String.format(Locale.ROOT, "the %s in %s differs from the CPU's by %.3g %%",
                        each.getKey(), ComputeDType.of(dtype), 100 * error));
            }
        }
        return Optional.empty();
    }

    static double tolerance(DType dtype) { return dtype == DType.FLOAT32 ? WIDE_TOLERANCE : NARROW_TOLERANCE; }

    /** The largest error of each computation, among all models and steps. */
    Map<String, Double> errors(GpuTrial expected) {
        Map<String, Double> errors = new LinkedHashMap<>();
        results.forEach((name, found) -> errors.merge(name.replaceFirst("( \\d+)? of a tiny .*| at temperature .*", ""),
                error(found, Objects.requireNonNull(expected.results.get(name))), Math::max));
        return errors;
    }

    static double error(float[] found, float[] expected) {
        double errors = 0;
        double squares = 0;
        for (int i = 0; i < expected.length; i++) {
            errors += Math.pow(found[i] - expected[i], 2);
            squares += Math.pow(expected[i], 2);
        }
        return Math.sqrt(errors / squares);
    }
}
