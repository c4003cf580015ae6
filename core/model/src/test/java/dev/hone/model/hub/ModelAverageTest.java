package dev.hone.model.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.hone.model.HubConfig;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelAverage.Term;
import dev.hone.model.layer.Quantisation;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.testkit.Golden;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class ModelAverageTest {
    private static final ModelFolder.Format FORMAT = ModelFolder.Format.of(DType.FLOAT32);
    private static final Path BASE = Golden.path("runs", "init");
    private static final String MATRIX = "model.layers.0.mlp.up_proj.weight";
    @TempDir
    Path folder;

    private Path adapter(String name, long seed, double shift) {
        try (Decoder model = Decoder.load(BASE, DType.FLOAT32, Device.CPU, Quantisation.NONE);
                Scope scope = Scope.open()) {
            Adapter trained = Adapter.fresh(model, LoraSpec.allLinear(2, 4), BASE.toAbsolutePath().toString(), seed);
            trained.parameters().forEach(each -> each.value().copyFrom(each.value().add(shift)));
            trained.save(folder.resolve(name), DType.FLOAT32);
        }
        return folder.resolve(name);
    }

    private Path whole(Path adapter) {
        Path out = folder.resolve(adapter.getFileName() + "-whole");
        Models.merge(adapter, BASE, out, FORMAT);
        return out;
    }

    private static float[] matrix(Path model) {
        try (StoredTensors stored = StoredTensors.ofModel(model); Scope scope = Scope.open()) {
            return stored.read(MATRIX).toFloats();
        }
    }

    @Test
    void adaptersCountAsTheirProductsAloneOrBesideWholeModels() {
        Path one = adapter("one", 1, 0.1);
        Path other = adapter("other", 2, -0.2);
        float[] base = matrix(BASE);
        float[] first = matrix(whole(one));
        float[] second = matrix(whole(other));
        float[] expected = new float[base.length];
        for (int i = 0; i < base.length; i++) {
            expected[i] = base[i] + 1.7f * (first[i] - base[i]) + 0.5f * (second[i] - base[i]);
        }

        ModelAverage.ofUpdates(List.of(Term.of(one, 1.7), Term.of(folder.resolve("other-whole"), 0.5)), BASE)
                .write(folder.resolve("mixed"), FORMAT, true);
        ModelAverage.ofUpdates(List.of(Term.of(one, 1.7), Term.of(other, 0.5)), BASE)
                .writeSmallest(folder.resolve("joined"), FORMAT);

        assertThat(matrix(folder.resolve("mixed"))).containsExactly(expected, within(1e-5f));
        assertThat(HubConfig.readFile(folder.resolve("joined/adapter_config.json")).count("r")).isEqualTo(4);
        assertThat(matrix(whole(folder.resolve("joined")))).containsExactly(expected, within(1e-5f));
        assertThat(folder.resolve("mixed/tokenizer.json")).exists();
    }

    @Test
    void otherShapesTokensAndSumsAreRefused() throws IOException {
        Path out = folder.resolve("out");
        assertThatThrownBy(
                () -> new ModelAverage(List.of(Term.of(BASE, 0.5), Term.of(Golden.path("models", "llama"), 0.5)))
                        .write(out, FORMAT, true))
                .hasMessageContainingAll("does not fit", "the tensor model.embed_tokens.weight is [");
        Path renamed = whole(adapter("renamed", 1, 0));
        ObjectNode tokenizer = (ObjectNode) JsonMapper.shared().readTree(renamed.resolve("tokenizer.json"));
        ObjectNode tokens = (ObjectNode) tokenizer.at("/model/vocab");
        int first = tokens.get("a").asInt();
        tokens.put("a", tokens.get("b").asInt()).put("b", first);
        Files.writeString(renamed.resolve("tokenizer.json"), tokenizer.toString());
        assertThatThrownBy(
                () -> new ModelAverage(List.of(Term.of(BASE, 0.5), Term.of(renamed, 0.5))).write(out, FORMAT, true))
                .hasMessageContainingAll("model.embed_tokens.weight", "token " + first + " is b, expected a");
        assertThatThrownBy(() -> new ModelAverage(List.of(Term.of(BASE, 1), Term.of(renamed, 1))))
                .hasMessageContainingAll("add up to 1", "--base");
        assertThat(out).doesNotExist();
    }
}
