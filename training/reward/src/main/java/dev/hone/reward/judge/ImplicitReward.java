package dev.hone.reward.judge;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.hub.DTypeChoice;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.reward.BatchReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;
import dev.hone.rollout.ModelText;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;

/**
 * An implicit process reward (arXiv 2412.01981, eq. 3; PRIME, arXiv 2502.01456). A model trained on preferences between
 * complete answers with {@code hone dpo}, {@code kto} or {@code bco} gives each token the reward r_t = β·(log π(y_t) −
 * log π_ref(y_t)), without labels for steps. The model must have the policy's tokenizer.
 */
public final class ImplicitReward implements BatchReward, AutoCloseable {
    private final Decoder model;
    private final Decoder reference;
    private final ExampleEncoder encoder;
    private final Settings settings;

    private ImplicitReward(Decoder model, Decoder reference, ExampleEncoder encoder, Settings settings) {
        this.model = model;
        this.reference = reference;
        this.encoder = encoder;
        this.settings = settings;
    }

    @Override public Calling calling() { return Calling.HERE; }

    @Override
    public List<Score> scoreAll(List<RewardInput> inputs) { return inputs.stream().map(this::judged).toList(); }

    private Score judged(RewardInput input) {
        int largest = Arrays.stream(input.completionIds()).max().orElse(-1);
        if (largest < 0) { return Score.unusable("an answer without tokens"); }
        if (largest >= Math.min(model.vocabulary(), reference.vocabulary())) {
            return Score.unusable("the implicit reward's model has a different vocabulary than the policy");
        }
        Passage prompt = input.messages().isEmpty()
                ? new Passage.Plain(input.prompt())
                : new Passage.Dialogue(input.messages());
        Example row = Example.of(
                encoder.encode(new Sample(prompt, List.of(), Map.of()), DataKind.PROMPTS).packed().ids(),
                List.of(input.completionIds()));
        float[] policy = logProbs(model, row);
        float[] other = logProbs(reference, row);
        for (int t = 0; t < policy.length; t++) { policy[t] = (float) (settings.beta() * (policy[t] - other[t])); }
        return Score.dense(policy);
    }

    private static float[] logProbs(Decoder decoder, Example row) {
        try (Scope scope = Scope.open()) {
            TokenBatch batch = TokenBatch.rounded(row.packed(), decoder.vocabulary(), decoder.device());
            Tape tape = Tape.inference();
            return decoder.head().logProbs(tape, decoder.hidden(tape, batch, ForwardOptions.PLAIN), batch)
                    .narrow(0, 0, row.packed().trained()).to(DType.FLOAT32).toFloats();
        }
    }

    @Override public void close() {
        model.close();
        reference.close();
    }

    /** Settings of an implicit process reward. */
    @SettingGroup("implicit")
    public record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Folder of a model that was trained on"
                    + " preferences, with the policy's tokenizer.")
            Path path,
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Folder of the reference model: the same model"
                    + " before preference training.")
            Path reference,
            @Setting(value = "0.05", above = 0, doc = "Factor by which the log-prob ratio (in nats) is"
                    + " multiplied.")
            double beta,
            @Setting(value = "auto", doc = "Compute dtype; auto = the fastest one for the device.")
            ComputeDType dtype) implements RewardSpec {
        public Settings { Checks.ranges(Settings.class, path, reference, beta, dtype).done(); }

        @Override public ImplicitReward open() {
            Device device = Device.best();
            ModelText text = ModelText.open(path, "");
            ExampleEncoder encoder = ExampleEncoder.of(text.tokenizer(), text.template(),
                    EncodeOptions.of(Integer.MAX_VALUE));
            Decoder model = Models.decoder(path, DTypeChoice.type(dtype, path, device), device, WeightFormat.AUTO);
            try {
                return new ImplicitReward(model,
                        Models.decoder(reference, DTypeChoice.type(dtype, reference, device), device,
                                WeightFormat.AUTO),
                        encoder, this);
            } catch (RuntimeException e) {
                model.close();
                throw e;
            }
        }
    }
}
