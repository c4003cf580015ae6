import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Packer;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.optim.AdamW;
import dev.hone.train.optim.GradientClip;
import dev.hone.train.optim.Optimizer;

static final double BETA = 0.1;

record Pair(String prompt, String chosen, String rejected) {}

/**
 * Direct preference optimisation (arXiv 2305.18290), written out: log-probs of the reference, implicit rewards, loss,
 * backward pass, optimizer step. Hone.dpo does the same with a trainer. docs/java.md says how to run it.
 *
 * <p>Leaves out: the chat template, end tokens, batches, checkpoints and metrics.
 */
void main() {
    Path folder = Path.of("testkit/src/main/resources/golden/runs/init");
    Tokenizer tokenizer = Tokenizer.load(folder);
    List<Encoded> texts = new ArrayList<>(); // chosen and rejected in turn
    for (Pair pair : List.of(new Pair("France:", " Paris", " Lyon"), new Pair("Italy:", " Rome", " Milan"),
            new Pair("Peru:", " Lima", " Cusco"))) {
        texts.add(encode(tokenizer, pair.prompt(), pair.chosen()));
        texts.add(encode(tokenizer, pair.prompt(), pair.rejected()));
    }
    try (Decoder policy = Models.decoder(folder, DType.FLOAT32, Device.CPU);
            Optimizer optimizer = new Optimizer(policy.parameters(), new AdamW(0.9, 0.999, 1e-8, 0))) {
        float[] reference; // the reference model is the policy before its first step
        try (Scope scope = Scope.open()) {
            reference = logProbs(Tape.inference(), policy, texts).toFloats();
        }
        for (int step = 1; step <= 20; step++) {
            double loss = learn(policy, texts, reference);
            optimizer.step(1e-2, GradientClip.factor(GradientClip.norm(policy.parameters()), 1));
            policy.parameters().forEach(Parameter::clearGradient);
            IO.println("step %d: loss %.3f".formatted(step, loss));
        }
    }
}

/** Adds the gradient of −log σ(reward of chosen − reward of rejected) to the parameters, and returns this loss. */
double learn(Decoder policy, List<Encoded> texts, float[] reference) {
    try (Scope scope = Scope.open()) {
        Tape tape = Tape.training(RandomKey.of(1));
        Tensor computed = logProbs(tape, policy, texts);
        Tensor logProbs = computed.leaf(); // libtorch differentiates the loss, the tape the model
        Tensor logRatios = logProbs.sub(Tensors.of(reference));
        List<Tensor> rewards = new ArrayList<>(); // β·log(π / π_ref) of each answer
        long start = 0;
        for (Encoded text : texts) {
            rewards.add(logRatios.narrow(0, start, text.trainedTokens()).sum().mul(BETA));
            start += text.trainedTokens();
        }
        Tensor loss = IntStream.range(0, texts.size() / 2)
                .mapToObj(pair -> rewards.get(2 * pair).sub(rewards.get(2 * pair + 1)).logSigmoid().neg())
                .reduce(Tensor::add).orElseThrow().div(texts.size() / 2.0);
        loss.backward();
        tape.addGradient(computed, logProbs.grad());
        tape.run();
        return loss.item();
    }
}

/** log π of each token of the answers, end to end. */
Tensor logProbs(Tape tape, Decoder policy, List<Encoded> texts) {
    TokenBatch rows = TokenBatch.of(Packer.batch(texts), policy.vocabulary(), policy.device());
    return policy.head().readings(tape, policy.hidden(tape, rows), rows).logProbs();
}

/** The tokens of a prompt with weight 0, then those of its answer with weight 1. */
Encoded encode(Tokenizer tokenizer, String prompt, String answer) {
    int[] before = tokenizer.encode(prompt);
    int[] ids = IntStream.concat(IntStream.of(before), IntStream.of(tokenizer.encode(answer))).toArray();
    float[] weights = new float[ids.length];
    Arrays.fill(weights, before.length, ids.length, 1);
    return new Encoded(ids, weights);
}
