package dev.hone.train.online;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.QValueHeads;
import dev.hone.model.hub.ModelFolder;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Packed;

/**
 * A task that is small enough to enumerate. A GPT-2 with the letters a and b and the end token "." answers the prompts a
 * and b with at most three tokens. A text is a prompt with its answer, and a policy maps texts to their probabilities.
 */
final class LetterTask {
    static final List<String> PROMPTS = List.of("a", "b");
    static final List<String> TOKENS = List.of("a", "b", ".");
    static final List<String> TEXTS = PROMPTS.stream().flatMap(LetterTask::continuations).toList();

    private LetterTask() {}

    static boolean isComplete(String text) { return text.endsWith(".") || text.length() == 4; }

    private static Stream<String> continuations(String text) {
        return isComplete(text) ? Stream.of(text) : TOKENS.stream().flatMap(token -> continuations(text + token));
    }

    /** Writes a model with random weights. It has fewer positions than the padding of a batch can have tokens. */
    static Path model(Path folder, long seed, double deviation) throws IOException {
        HubConfig config = HubConfig.parse("""
                {"model_type": "gpt2", "architectures": ["GPT2LMHeadModel"], "vocab_size": 3, "n_positions": 16,
                 "n_embd": 32, "n_layer": 1, "n_head": 4, "bos_token_id": 2, "eos_token_id": 2, "attn_pdrop": 0,
                 "embd_pdrop": 0, "resid_pdrop": 0, "initializer_range": %s}""".formatted(deviation));
        try (Decoder model = Decoder.random(config, seed, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(model, folder, ModelFolder.Format.of(DType.FLOAT32));
        }
        Files.writeString(folder.resolve("tokenizer.json"), """
                {"version": "1.0", "decoder": {"type": "Fuse"},
                 "added_tokens": [{"id": 2, "content": "<end>", "special": true, "single_word": false, "lstrip": false,
                                   "rstrip": false, "normalized": false}],
                 "model": {"type": "BPE", "vocab": {"a": 0, "b": 1, "<end>": 2}, "merges": []}}""");
        Files.writeString(folder.resolve("tokenizer_config.json"), "{\"eos_token\": \"<end>\"}");
        return folder;
    }

    static NamedReward reward(String name, ToDoubleFunction<String> ofText) {
        RewardFunction function = input -> Score.of(ofText.applyAsDouble(
                input.prompt()
                        + IntStream.of(input.completionIds()).mapToObj(TOKENS::get).collect(Collectors.joining())));
        return NamedReward.of(name, function);
    }

    /**
     * The policy of a saved model.
     *
     * @param context letters before each prompt
     */
    static Map<String, Double> policy(Path folder, String context) {
        Map<String, Double> policy = new TreeMap<>();
        try (Decoder model = Decoder.load(folder, DType.FLOAT32, Device.CPU); Scope scope = Scope.open()) {
            for (String text : TEXTS) {
                TokenBatch row = row(context, text);
                Tape tape = Tape.inference();
                Tensor logProbs = model.head().logProbs(tape, model.hidden(tape, row, ForwardOptions.PLAIN), row);
                policy.put(text, Math.exp(logProbs.sum().item()));
            }
        }
        return policy;
    }

    private static TokenBatch row(String context, String text) {
        int[] ids = (context + text).chars().map(letter -> TOKENS.indexOf(Character.toString(letter))).toArray();
        float[] weights = new float[ids.length];
        Arrays.fill(weights, context.length() + 1, ids.length, 1);
        return TokenBatch.of(new Packed(ids, new int[]{0, ids.length}, weights), TOKENS.size(), Device.CPU);
    }

    /** Q − V of each token of the answers, as generation reads it from a model of ILQL. A key ends with its token. */
    static Map<String, Double> advantages(Path folder, List<String> texts) {
        Map<String, Double> advantages = new TreeMap<>();
        try (Decoder model = Decoder.load(folder, DType.FLOAT32, Device.CPU);
                QValueHeads heads = QValueHeads.forWriting(folder, model);
                Scope scope = Scope.open()) {
            for (String text : texts) {
                Tensor all = heads.advantages(model.hidden(Tape.inference(), row("", text), ForwardOptions.PLAIN));
                for (int i = 1; i < text.length(); i++) {
                    advantages.put(text.substring(0, i + 1),
                            all.narrow(0, i - 1, 1).narrow(1, TOKENS.indexOf(text.substring(i, i + 1)), 1).item());
                }
            }
        }
        return advantages;
    }

    /** Swaps the ids of a and b in the tokenizer of a saved model, and returns the model's new policy. */
    static Map<String, Double> swapLetters(Path folder, String context) throws IOException {
        Path file = folder.resolve("tokenizer.json");
        Files.writeString(file, Files.readString(file).replace("\"a\": 0, \"b\": 1", "\"b\": 0, \"a\": 1"));
        UnaryOperator<String> swap = text -> text.replace('a', '_').replace('b', 'a').replace('_', 'b');
        Map<String, Double> policy = new TreeMap<>();
        policy(folder, swap.apply(context)).forEach((text, probability) -> policy.put(swap.apply(text), probability));
        return policy;
    }

    /** The policy on these texts that draws each token in proportion to a weight of the prefix and the token. */
    static Map<String, Double> chained(List<String> texts, ToDoubleBiFunction<String, String> weight) {
        Map<String, Double> policy = new TreeMap<>();
        for (String text : texts) {
            double probability = 1;
            for (int i = 1; i < text.length(); i++) {
                String prefix = text.substring(0, i);
                probability *= weight.applyAsDouble(prefix, text.substring(i, i + 1))
                        / TOKENS.stream().mapToDouble(token -> weight.applyAsDouble(prefix, token)).sum();
            }
            policy.put(text, probability);
        }
        return policy;
    }

    /** The policy on these texts whose probabilities are proportional to the weights. */
    static Map<String, Double> normalised(Collection<String> texts, ToDoubleFunction<String> weight) {
        Map<String, Double> weights = texts.stream().collect(Collectors.toMap(text -> text, weight::applyAsDouble));
        Map<String, Double> policy = new TreeMap<>();
        weights.forEach((text, value) -> policy.put(text, value / mass(weights, text.substring(0, 1))));
        return policy;
    }

    /** The probability that a text has this beginning. */
    static double mass(Map<String, Double> policy, String prefix) {
        return policy.keySet().stream().filter(text -> text.startsWith(prefix)).mapToDouble(policy::get).sum();
    }

    static double mean(Map<String, Double> policy, ToDoubleFunction<String> value) {
        return policy.keySet().stream().mapToDouble(text -> policy.get(text) * value.applyAsDouble(text)).sum()
                / PROMPTS.size();
    }

    /** KL(found ‖ expected) on the texts of the expected policy. */
    static double divergence(Map<String, Double> found, Map<String, Double> expected) {
        Map<String, Double> part = normalised(expected.keySet(), found::get);
        return mean(part, text -> Math.log(part.get(text) / expected.get(text)));
    }

    /** The regression slope of the found log-ratios to the start on the expected ones, weighted by the expected policy. */
    static double slope(Map<String, Double> start, Map<String, Double> found, Map<String, Double> expected) {
        Map<String, Double> before = normalised(expected.keySet(), start::get);
        Map<String, Double> after = normalised(expected.keySet(), found::get);
        double centre = divergence(expected, before);
        ToDoubleFunction<String> x = text -> Math.log(expected.get(text) / before.get(text)) - centre;
        return mean(expected, text -> x.applyAsDouble(text) * Math.log(after.get(text) / before.get(text)))
                / mean(expected, text -> Math.pow(x.applyAsDouble(text), 2));
    }
}
