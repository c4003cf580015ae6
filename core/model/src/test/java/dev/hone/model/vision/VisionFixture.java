package dev.hone.model.vision;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.TensorInfo;
import dev.hone.testkit.Golden;
import dev.hone.text.Image;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ImageOptions;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.image.ImageProcessor;
import dev.hone.text.image.ImageTokenizer;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A tiny model that sees, with the values of transformers for some dialogues. */
public record VisionFixture(Path folder) {
    /** The folders that have weights. */
    public static Stream<VisionFixture> all() {
        return Golden.folders("vision").stream().filter(folder -> Files.exists(folder.resolve("model.safetensors")))
                .map(VisionFixture::new);
    }

    public static VisionFixture named(String name) { return new VisionFixture(Golden.path("vision", name)); }

    public JsonNode golden() { return Golden.json(folder.resolve("golden.json")); }

    public Decoder model() { return Decoder.load(folder, DType.FLOAT32, Device.CPU); }

    public HubConfig config() { return HubConfig.read(folder); }

    public Image image(String name) { return Image.of(folder.resolve("images").resolve(name)); }

    public ImageProcessor processor() {
        return ProcessorConfig.open(folder, folder, Tokenizer.load(folder).vocabulary(), Map.of()).orElseThrow();
    }

    public ImageTokenizer tokenizer() { return new ImageTokenizer(Tokenizer.load(folder), processor()); }

    public ChatTemplate template() {
        return ChatTemplate.ofModelFolder(folder).orElseThrow().withImageMarker(processor().marker());
    }

    /** The dialogues by name, read from a file in TRL's format and encoded as pairs. */
    public Map<String, Example> pairs() {
        JsonNode dialogues = golden().path("dialogues");
        try {
            Path file = Files.createTempFile("pairs", ".jsonl");
            Files.write(file, dialogues.valueStream()
                    .map(row -> ((ObjectNode) row).retain("prompt", "images", "chosen", "rejected").toString())
                    .toList());
            Dataset rows = DatasetReader.read(List.of(file.toString()),
                    ReadOptions.defaults().withKind(DataKind.PREFERENCES)
                            .withImages(
                                    new ImageOptions(ImageOptions.Sources.ANY, Optional.of(folder.resolve("images")),
                                            processor().marker(), List.of())));
            Files.delete(file);
            Iterator<Example> encoded = ExampleEncoder.of(tokenizer(), Optional.of(template()), EncodeOptions.of(4096))
                    .encode(rows, DataKind.PREFERENCES).examples().iterator();
            Map<String, Example> pairs = new LinkedHashMap<>();
            dialogues.propertyNames().forEach(name -> pairs.put(name, encoded.next()));
            return pairs;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The prompt of a pair. */
    public static int[] prompt(Example pair) { return Arrays.copyOf(pair.packed().ids(), pair.promptLength()); }

    /** A golden tensor; empty if the fixture lacks it. */
    public float[] floats(String name) {
        try (SafetensorsFile file = SafetensorsFile.open(folder.resolve("golden.safetensors"));
                Scope scope = Scope.open()) {
            if (!file.contains(name)) { return new float[0]; }
            TensorInfo info = file.info(name);
            return Tensors.copyOf(file.data(name), info.dtype(), info.shape()).to(DType.FLOAT32).reshape(-1).toFloats();
        }
    }

    public int[] ints(String name) {
        float[] values = floats(name);
        return IntStream.range(0, values.length).map(i -> (int) values[i]).toArray();
    }

    @Override public String toString() { return folder.getFileName().toString(); }
}
