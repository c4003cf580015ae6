package dev.hone.train.online.collect;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.ActorCritic;
import dev.hone.model.hub.Models;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.objective.policy.TopMask;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.GuideTopP;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.train.data.Batch;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.online.experience.RolloutReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The mask policy is the policy right after it was renewed, an earlier one before, and what a checkpoint puts back. */
@Tag("slow")
class MaskPolicyTest {
    private static final TopMask SETTINGS = new TopMask(0.7, 3, 2);
    private static final TokenSet ENDS = TokenSet.of(505);

    private static Decoder model() { return Models.decoder(RecipeRuns.POLICY, DType.FLOAT32, Device.CPU); }

    private static void learn(Decoder policy) {
        for (Parameter parameter : policy.parameters()) {
            try (Scope scope = Scope.open()) {
                parameter.value().mulInPlace(1.1);
            }
        }
    }

    private static Decoder guide(AllowedTokens support) { return support.constraint().guide().orElseThrow(); }

    /** Log-probs of some tokens. */
    private static float[] said(Decoder model) {
        Example row = Example.of(new int[]{5, 9, 7}, List.of(new int[]{4, 8}));
        return new RolloutReader(new ActorCritic(model, List.of()), 1, ValueBins.NONE,
                new Microbatches(99, Collective.ALONE), ModelPlacement.everywhere(Collective.ALONE))
                .reading(List.of(row)).get()
                .getFirst().column(Column.BEHAVIOUR);
    }

    @Test
    void itIsThePolicyRightAfterItWasRenewedAndAnEarlierOneBefore() {
        try (Decoder policy = model(); MaskPolicy mask = new MaskPolicy(model(), policy, SETTINGS, 4)) {
            float[] first = said(policy);
            assertThat(said(guide(mask.before(0, 0, ENDS)))).isEqualTo(first);
            learn(policy);
            assertThat(said(policy)).isNotEqualTo(first);
            assertThat(said(guide(mask.before(1, 0, ENDS)))).isEqualTo(first);
            learn(policy);
            assertThat(said(guide(mask.before(2, 0, ENDS)))).isEqualTo(said(policy)).isNotEqualTo(first);
            float[] second = said(policy);
            learn(policy);
            assertThat(said(guide(mask.before(3, 0, ENDS)))).isEqualTo(second);
        }
    }

    @Test
    void whatMayBeDrawnIsKeptAndAsTheSettingsSay() {
        try (Decoder policy = model(); MaskPolicy mask = new MaskPolicy(model(), policy, SETTINGS, 4)) {
            AllowedTokens support = mask.before(0, 4, ENDS);
            assertThat(support.kept()).isTrue();
            assertThat(support.minNewTokens()).isEqualTo(4);
            GuideTopP guide = (GuideTopP) support.constraint();
            assertThat(List.of(guide.topP(), guide.leastTokens(), guide.ends(), guide.minNewTokens()))
                    .isEqualTo(List.of(0.7, 3, ENDS, 4));
            float[] scores = new float[policy.vocabulary()];
            Arrays.fill(scores, -100);
            scores[12] = 5;
            TokenSet allowed = guide.allowed(new LogitsProcessor.Written(0, 0, new int[]{1}, new int[4],
                    Optional.of(scores)));
            assertThat(allowed.contains(12) && allowed.contains(505)).isTrue();
        }
    }

    @Test
    void checkpointsPutItBackInPlace() {
        try (Decoder policy = model(); MaskPolicy mask = new MaskPolicy(model(), policy, SETTINGS, 4)) {
            Decoder guide = guide(mask.before(0, 0, ENDS));
            Map<String, Tensor> kept = mask.stateDict().tensors();
            assertThat(kept).hasSameSizeAs(policy.parameters())
                    .allSatisfy((name, weight) -> assertThat(name).startsWith("mask_policy/"));
            float[] before = said(guide);
            kept.values().forEach(tensor -> tensor.fill(0));
            assertThat(said(guide)).isNotEqualTo(before);
        }
    }

    @Test
    void itsNumberIsTold() {
        try (Decoder policy = model(); MaskPolicy mask = new MaskPolicy(model(), policy, SETTINGS, 4)) {
            Batch none = new Batch(List.of(), 0, List.of(), Map.of());
            for (long step : new long[]{0, 7, 8, 15, 16, 40}) {
                assertThat(mask.after(none, step, TrainStep.Result.NONE).metrics().reported()).containsEntry(
                        "mask/refreshes",
                        (double) (step / 8));
            }
        }
    }
}
