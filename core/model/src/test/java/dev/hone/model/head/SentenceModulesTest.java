package dev.hone.model.head;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Golden;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.Packer;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Compares the input of a head with the embeddings of sentence-transformers. */
class SentenceModulesTest {
    @TempDir
    private Path temporary;

    static List<Path> models() { return Golden.folders("sentence_models"); }

    private static RewardModel start(Path folder) { return start(folder, Pooling.ofFrozen(HubConfig.read(folder))); }

    private static RewardModel start(Path folder, Optional<Pooling> pooling) {
        return new ScorerLoader(folder, DType.FLOAT32, Device.CPU, Quantisation.NONE).start(
                new HeadOptions(1, pooling, Tokenizer.load(folder).vocabulary().pad(), Optional.empty(), 1, false),
                Optional.empty());
    }

    @Tag("golden")
    @ParameterizedTest
    @MethodSource("models")
    void embeddingsAndGradientsAgreeAlsoAfterSaving(Path folder) {
        try (RewardModel model = start(folder); Scope scope = Scope.open()) {
            Tape tape = Tape.gradients();
            Tensor embeddings = checkedEmbeddings(model, tape, folder);
            tape.backward(embeddings, Tensors.zerosLike(embeddings).add(1.0));
            double squares = model.parameters().stream().flatMap(parameter -> parameter.gradient().stream())
                    .mapToDouble(gradient -> gradient.square().sum().item()).sum();
            assertThat(Math.sqrt(squares)).isCloseTo(
                    Golden.json(folder.resolve("golden.json")).path("gradient_norm").asDouble(), withinPercentage(0.1));
            ModelFolder.save(model, temporary, ModelFolder.Format.of(DType.FLOAT32));
        }
        try (RewardModel saved = RewardModel.load(temporary, DType.FLOAT32, Device.CPU); Scope scope = Scope.open()) {
            checkedEmbeddings(saved, Tape.inference(), folder);
        }
    }

    private static Tensor checkedEmbeddings(RewardModel model, Tape tape, Path folder) {
        JsonNode golden = Golden.json(folder.resolve("golden.json"));
        ExampleEncoder encoder = model.encoder(Tokenizer.load(folder), Optional.empty(), EncodeOptions.of(512));
        TokenBatch rows = TokenBatch.of(Packer.batch(golden.path("texts").valueStream()
                .map(text -> Sample.labelled(new Passage.Plain(""), new Passage.Plain(text.asString()), Label.SCORE, 0))
                .map(row -> encoder.encode(row, DataKind.GRADED).sequence(0)).toList()), model.backbone().vocabulary(),
                Device.CPU);
        Tensor pooled = model.pooled(tape, rows, ForwardOptions.PLAIN, rows.sequences());
        // The usual head of an encoder reads the same direction, at another length.
        Tensor embeddings = model.sentenceModules().isEmpty() && golden.path("normalised").asBoolean()
                ? Ops.composed(tape, List.of(pooled), x -> x.getFirst().mul(x.getFirst().square().sum(1, true).rsqrt()))
                : pooled;
        assertThat(embeddings.to(DType.FLOAT64).toDoubles()).containsExactly(golden.path("embeddings").valueStream()
                .flatMap(JsonNode::valueStream).mapToDouble(JsonNode::asDouble).toArray(), within(1e-5));
        return embeddings;
    }

    @ParameterizedTest
    @CsvSource({"modules.json, dense.Dense, lstm.LSTM", "2_Dense/config.json, Tanh, Softsign",
            "1_Pooling/config.json, max, median"})
    void refusesAnUnknownModuleByNameUnlessThePoolingIsSet(String file, String old, String other) throws IOException {
        Path folder = ScorerReadingTest.copy(Golden.path("sentence_models", "dense"), temporary);
        Files.writeString(folder.resolve(file), Files.readString(folder.resolve(file)).replace(old, other));
        assertThatThrownBy(() -> start(folder)).isInstanceOf(ModelException.class)
                .hasMessageContainingAll(other.replace("lstm.", ""), "--pooling mean");
        try (RewardModel model = start(folder, Optional.of(Pooling.MEAN))) {
            assertThat(model.sentenceModules()).isEmpty();
        }
    }

    @Test
    void anUncasedTokenizerKeepsTheSeparatorOfAPair() throws IOException {
        Path folder = ScorerReadingTest.copy(Golden.path("sentence_models", "mean"), temporary);
        Files.writeString(folder.resolve("sentence_bert_config.json"), "{\"do_lower_case\": true}");
        assertThat(ScorerReading.of(folder, "", Map.of()).input().lowerCase()).isFalse();
    }

    @Test
    void warnsOfAChatTemplateThatItCannotApply() throws IOException {
        Path folder = ScorerReadingTest.copy(Golden.path("sentence_models", "decoder_chat"), temporary);
        Files.writeString(folder.resolve("chat_template.jinja"), "{{ raise_exception('no') }}");
        assertThat(ScorerReading.of(folder, "", Map.of()).ofClassifier().guess().orElseThrow().warning())
                .contains("frame=");
    }
}
