package dev.hone.train.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.hub.Models;
import dev.hone.objective.policy.Sft;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.autograd.ActivationMemory;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Batch;
import dev.hone.train.optim.GradientSum;
import dev.hone.train.optim.LearningSettings;
import dev.hone.train.optim.Optimizer;
import dev.hone.train.optim.OptimizerMemory;
import dev.hone.train.optim.ParameterGroups;
import dev.hone.train.optim.Shards;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The memory runs out at the end of the backward pass, when the layers have their gradients. */
@Tag("slow")
class MemoryFallbackTest {
    private static final int ALL = Integer.MAX_VALUE;

    private final List<String> notices = Collections.synchronizedList(new ArrayList<>());

    /** Losses and gradient norms of two steps. The rows have 18 to 11 tokens. */
    private double[] steps(Collective ranks, boolean sharded, int fitting) {
        List<Example> rows = IntStream.range(0, 8).mapToObj(row -> Example.of(new int[]{row + 1},
                List.of(new Random(row).ints(17 - row, 0, 100).toArray()))).toList();
        Batch batch = new Batch(List.of(rows), 0, IntStream.rangeClosed(1, 8).mapToObj(row -> "row " + row).toList(),
                Map.of());
        try (Decoder policy = Models.decoder(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU);
                Shards shards = sharded
                        ? Shards.of(ranks, ranks, parameter -> 0, policy.parameters())
                        : Shards.whole(ranks);
                Optimizer optimizer = ConfigReader.record(LearningSettings.class, Map.of("optim", "sgd"))
                        .optimizer(new ParameterGroups(policy.parameters(), _ -> 1, _ -> true, OptimizerMemory.RESIDENT,
                                shards))) {
            GradientSum gradients = new GradientSum(shards, policy.parameters(), sharded);
            ForwardOptions options = new ForwardOptions((tape, embedded, tokens) -> {
                if (tokens.tokens() > fitting) {
                    tape.last(() -> { throw new RuntimeException("CUDA out of memory. Tried to allocate 2 MiB"); });
                }
                return embedded;
            }, 0, ActivationMemory.RESIDENT, false, gradients, true, Optional.empty());
            Trainer trainer = new Trainer(policy.parameters(),
                    new TokenStep(policy, new Sft(Sft.LossType.NLL, 0), options), List.of(), optimizer,
                    new Trainer.Plan(_ -> 1, 0.1, 0, 1, 1, gradients), Optional.empty(), Optional.empty(),
                    Optional.empty(),
                    new MemoryFallback(false, notice -> {
                        if (ranks.isFirst()) { notices.add(notice.text()); }
                    }));
            return Stream.generate(() -> trainer.step(batch).report()).limit(2)
                    .flatMapToDouble(report -> DoubleStream.of(report.loss(), report.gradientNorm())).toArray();
        }
    }

    @Test
    void aStepIsRepeatedUntilItFitsAndLaterStepsKeepTheChanges() {
        double[] undisturbed = steps(Collective.ALONE, false, ALL);
        assertThat(notices).isEmpty();
        assertThat(steps(Collective.ALONE, false, 40)).containsExactly(undisturbed, within(1e-4));
        assertThat(notices).hasSize(3).allMatch(text -> text.startsWith("step 1 ran out of memory"));
        assertThat(String.join(" ", notices)).containsSubsequence("all layers recomputed", "at most 58 tokens",
                "at most 27 tokens");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allRanksRepeatAStepThatOneCannotFit(boolean sharded) throws Exception {
        double[] undisturbed = steps(Collective.ALONE, false, ALL);
        assertThat(RankThreads.run(2, ranks -> steps(ranks, sharded, ranks.isFirst() ? ALL : 20)))
                .allSatisfy(found -> assertThat(found).containsExactly(undisturbed, within(1e-4)));
        assertThat(notices).isNotEmpty();
    }

    @Test
    void aRowThatDoesNotFitAloneIsNamed() {
        assertThatThrownBy(() -> steps(Collective.ALONE, false, 17)).isInstanceOf(StepMemoryException.class)
                .hasMessageContainingAll("row 1 (18 tokens) did not fit alone", "max_length below 18");
    }
}
