package dev.hone.model.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.offset;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubFolder;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.Models;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.TestDevice;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Adapters of PEFT that change the embedding, the head or single tokens give PEFT's logits, opened and merged. */
@Tag("golden")
class TokenAdaptersTest {
    @TempDir
    Path out;

    static List<Path> adapters() {
        return Golden.folders("token_adapters").stream().filter(AdapterFolder::isAdapter).toList();
    }

    @ParameterizedTest
    @MethodSource("adapters")
    void mergedItComputesWhatPeftDoes(Path adapter) {
        Models.merge(adapter, AdapterFolder.baseFolder(adapter), out.resolve("merged"),
                ModelFolder.Format.of(DType.FLOAT32));
        requireLogits(adapter, out.resolve("merged"));
        assertThat(out).isDirectoryNotContaining(file -> !file.endsWith("merged"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tokens_tied", "tokens_untied", "tokens_of_both", "head", "embedding", "tied_copy"})
    void openedItComputesWhatPeftDoesAndIsSavedAsItWas(String name) {
        Path adapter = Golden.path("token_adapters", name);
        requireLogits(adapter, adapter);
        try (Decoder model = Models.decoder(adapter, DType.FLOAT32, TestDevice.HERE)) {
            Adapter.of(model).orElseThrow().save(out, DType.FLOAT32);
        }
        try (Decoder model = Decoder.load(AdapterFolder.baseFolder(adapter), DType.FLOAT32, TestDevice.HERE)) {
            Adapter.load(model, out);
            requireLogits(adapter, model);
        }
    }

    @Test
    void tablesThatPeftRepeatsUnderItsOwnNamesAreAccepted() {
        Path adapter = Golden.path("token_adapters", "new_tokens");
        Path repeated = out.resolve("repeated");
        HubFolder.create(repeated);
        HubFolder.copy(adapter, repeated, AdapterFolder.CONFIG);
        try (SafetensorsFile file = SafetensorsFile.open(adapter.resolve(AdapterFolder.WEIGHTS))) {
            List<SafetensorsEntry> entries = new ArrayList<>();
            for (String name : file.names()) {
                boolean table = name.endsWith("embed_tokens.weight") || name.endsWith("lm_head.weight");
                for (String part : table ? List.of("", ".modules_to_save", ".original_module") : List.of("")) {
                    entries.add(SafetensorsEntry.of(name.replaceFirst("\\.weight$", part + ".weight"),
                            file.info(name).dtype(), file.info(name).shape(), file.data(name)));
                }
            }
            assertThat(entries).hasSize(file.names().size() + 4);
            SafetensorsWriter.write(repeated.resolve(AdapterFolder.WEIGHTS), entries);
        }
        Models.merge(repeated, AdapterFolder.baseFolder(adapter), out.resolve("merged"),
                ModelFolder.Format.of(DType.FLOAT32));
        requireLogits(adapter, out.resolve("merged"));
    }

    private static void requireLogits(Path adapter, Path folder) {
        try (Decoder model = Models.decoder(folder, DType.FLOAT32, TestDevice.HERE)) {
            requireLogits(adapter, model);
        }
    }

    private static void requireLogits(Path adapter, Decoder model) {
        JsonNode golden = Golden.json(adapter.resolve("golden.json"));
        int[] ids = golden.path("ids").valueStream().mapToInt(JsonNode::intValue).toArray();
        double[] expected = golden.path("logits").valueStream().flatMap(JsonNode::valueStream)
                .mapToDouble(JsonNode::doubleValue).toArray();
        try (Scope scope = Scope.open()) {
            TokenBatch row = TokenBatch.of(new Packed(ids, new int[]{0, ids.length}, new float[ids.length]),
                    model.vocabulary(), TestDevice.HERE);
            assertThat(model.head().logits(model.hidden(Tape.inference(), row)).toDoubles()).containsExactly(expected,
                    offset(2e-5));
        }
    }
}
