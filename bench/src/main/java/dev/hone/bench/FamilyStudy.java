package dev.hone.bench;

import module java.base;
import dev.hone.model.DefaultConfigs;
import dev.hone.model.HubConfig;
import dev.hone.model.TokenBatch;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.family.Families;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.NewModel;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.text.encode.Packed;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes models of all decoder families, loaded, adapted and newly initialised ones, with the logits of one row.
 * {@code testing/checks/families.py} opens them with transformers and compares the logits.
 */
public final class FamilyStudy {
    /** Token 0 is the decoder's start token in encoder-decoder models. */
    private static final int[] IDS = {5, 17, 3, 40, 22, 0, 61, 30, 2, 77, 51, 8};

    private FamilyStudy() {}

    /** @param args the folder with the models, and the output folder */
    public static void main(String[] args) throws IOException {
        Path out = Path.of(args[1]);
        try (Stream<Path> models = Files.list(Path.of(args[0]))) {
            for (Path folder : models.sorted().toList()) {
                if (Families.decoders().contains(HubConfig.read(folder).modelType())
                        && Files.exists(folder.resolve("generation_config.json"))) {
                    try (Decoder model = Decoder.load(folder, DType.FLOAT32, BenchDevice.HERE)) {
                        write(model, out.resolve("opened-" + folder.getFileName()));
                        adapt(model, folder, out.resolve("adapted-" + folder.getFileName()));
                    }
                }
            }
        }
        for (String family : Families.decoders()) {
            Map<String, Integer> sizes = Map.of("hidden_size", 48, "num_hidden_layers", 4, "num_attention_heads", 3,
                    "max_position_embeddings", 64);
            HubConfig config = NewModel.sized(DefaultConfigs.of(family).put("vocab_size", 100).putNull("pad_token_id"),
                    sizes, Map.of());
            try (Decoder model = Decoder.random(config, 7, DType.FLOAT32, BenchDevice.HERE)) {
                write(model, out.resolve("new-" + family));
            }
        }
    }

    private static void write(Decoder model, Path folder) throws IOException {
        ModelFolder.save(model, folder, ModelFolder.Format.of(DType.FLOAT32));
        writeLogits(model, folder);
    }

    /** Writes a LoRA adapter with random factors on all projections. */
    private static void adapt(Decoder model, Path base, Path folder) throws IOException {
        Adapter adapter = Adapter.fresh(model, LoraSpec.allLinear(2, 4), base.toAbsolutePath().toString(), 1);
        RandomKey random = RandomKey.of(2);
        try (Scope scope = Scope.open()) {
            for (Parameter parameter : adapter.parameters()) {
                parameter.value().copyFrom(random.normal(0.1, DType.FLOAT32, Device.CPU, parameter.value().shape()));
            }
        }
        adapter.save(folder, DType.FLOAT32);
        writeLogits(model, folder);
    }

    private static void writeLogits(Decoder model, Path folder) throws IOException {
        try (Scope scope = Scope.open()) {
            TokenBatch row = TokenBatch.of(new Packed(IDS, new int[]{0, IDS.length}, new float[IDS.length]),
                    model.vocabulary(), BenchDevice.HERE);
            float[] logits = model.head().logits(model.hidden(Tape.inference(), row)).toFloats();
            Files.write(folder.resolve("logits.json"),
                    new JsonMapper().writeValueAsBytes(Map.of("ids", IDS, "logits", logits)));
        }
    }
}
