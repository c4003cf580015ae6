package dev.hone.runtime.classify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.model.head.SharedBatches;
import dev.hone.model.hub.DTypeChoice;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.WeightFormat;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.testkit.TinyReward;
import dev.hone.text.encode.Encoded;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The choices on a processor with bf16. Other processors emulate its products. */
class ScorerArithmeticTest {
    private static final DTypeChoice BF16 = new DTypeChoice(ComputeDType.BF16, Optional.empty());

    @TempDir
    Path folder;

    @BeforeEach
    void saveClassifier() {
        assumeTrue(NativeKernels.isLoaded(), NativeKernels.choice().text());
        HubConfig config = HubConfig
                .parse("""
                        {"model_type": "bert", "hidden_act": "gelu", "hidden_size": 256, "num_hidden_layers": 2,
                         "num_attention_heads": 4, "intermediate_size": 256, "vocab_size": 50, "max_position_embeddings": 64}""");
        HeadOptions head = new HeadOptions(3, Optional.empty(), OptionalInt.empty(),
                Optional.of(ScoreMeaning.classes(List.of("a", "b", "c"))), 1, false);
        try (RewardModel model = RewardModel.random(config, head, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(model, folder, ModelFolder.Format.of(DType.FLOAT32));
        }
    }

    @Test
    void aRequestedTypeAndOtherModelsKeepBf16() throws IOException {
        assertThat(ScorerArithmetic.of(ComputeDType.BF16, BF16, folder, Device.CPU).choice()).isEqualTo(BF16);
        Path decoder = TinyReward.write(folder.resolve("decoder"));
        assertThat(ScorerArithmetic.of(ComputeDType.AUTO, BF16, decoder, Device.CPU).choice()).isEqualTo(BF16);
    }

    @Test
    void aFewTextsHaveTheScoresOfFp32AndManyHaveNearlyThose() {
        Random random = new Random(1);
        List<Encoded> texts = Stream.generate(() -> new Encoded(random.ints(20, 1, 50).toArray(), new float[20]))
                .limit(40).toList();
        try (RewardModel mixed = ScorerArithmetic.of(ComputeDType.AUTO, BF16, folder, Device.CPU).open(folder,
                WeightFormat.AUTO);
                RewardModel wide = ScorerArithmetic.of(ComputeDType.FP32, folder, Device.CPU).open(folder,
                        WeightFormat.AUTO)) {
            assertThat(scores(mixed, texts.subList(0, 3))).isEqualTo(scores(wide, texts.subList(0, 3)));
            assertThat(scores(mixed, texts.subList(0, 16))).containsExactly(scores(wide, texts.subList(0, 16)),
                    within(5e-3));
            assertThat(scores(mixed, texts)).isNotEqualTo(scores(wide, texts)).containsExactly(scores(wide, texts),
                    within(5e-3));
        }
    }

    @Test
    void passesSideBySideGiveTheScoresOfSingleTexts() {
        Random random = new Random(2);
        List<Encoded> texts = random.ints(120, 3, 40)
                .mapToObj(length -> new Encoded(random.ints(length, 1, 50).toArray(), new float[length])).toList();
        int before = Engine.threads();
        Engine.threads(2);
        try (RewardModel model = ScorerArithmetic.of(ComputeDType.FP32, folder, Device.CPU).open(folder,
                WeightFormat.AUTO)) {
            RewardScorer scorer = new RewardScorer(model, 1024);
            assertThat(scorer.passes()).isEqualTo(2);
            double[] single = texts.stream().flatMapToDouble(text -> DoubleStream.of(scores(model, List.of(text))))
                    .toArray();
            assertThat(scores(model, texts)).containsExactly(single, within(1e-5));
            try (var batches = new SharedBatches<>(scorer::score, Encoded::length, 1024, scorer.passes())) {
                assertThat(texts.stream().map(text -> batches.submit(List.of(text))).toList().stream()
                        .flatMapToDouble(call -> DoubleStream.of(call.join().getFirst())).toArray())
                        .containsExactly(single, within(1e-5));
            }
        } finally {
            Engine.threads(before);
        }
    }

    private static double[] scores(RewardModel model, List<Encoded> texts) {
        return new RewardScorer(model, 1024).score(texts).stream().flatMapToDouble(DoubleStream::of).toArray();
    }
}
