package dev.hone.model.vision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.layer.ParameterSource;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.text.Image;
import dev.hone.text.Pixels;
import dev.hone.text.image.ImageProcessor;
import dev.hone.text.tokenizer.Vocabulary;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Decoding, resizing and normalising against Pillow and the processors of transformers. */
@Tag("golden")
@Tag("slow")
class PixelsGoldenTest {
    private static final String ALL = "dev.hone.model.vision.VisionFixture#all";
    private static final VisionFixture DECODING = VisionFixture.named("decoding");

    static Stream<String> files() { return DECODING.golden().path("files").valueStream().map(JsonNode::asString); }

    private static int[] levels(Pixels pixels) {
        return IntStream.range(0, pixels.rgb().length).map(i -> pixels.rgb()[i] & 0xFF).toArray();
    }

    @ParameterizedTest
    @MethodSource("files")
    void decodesAsPillow(String name) {
        Image image = Image.of(DECODING.folder().resolve(name));
        int[] found = levels(image.pixels());
        int[] expected = DECODING.ints(name);
        assertThat(List.of(image.width(), image.height()))
                .containsExactly(image.pixels().width(), image.pixels().height());
        if (name.startsWith("lossy")) { // decoders may smooth the colours differently
            assertThat(IntStream.range(0, expected.length).map(i -> Math.abs(found[i] - expected[i])).average()
                    .orElseThrow()).isLessThan(12);
        } else {
            assertThat(found).containsExactly(expected);
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void tilesHaveTheBytesOfTransformers(VisionFixture fixture) {
        for (String name : fixture.golden().path("images").propertyNames()) {
            Pixels pixels = fixture.image(name).pixels();
            assertThat(levels(pixels)).as(name).containsExactly(fixture.ints(name + ".rgb"));
            IntStream.Builder planes = IntStream.builder();
            for (Pixels tile : fixture.processor().tiles(pixels)) {
                for (int channel = 0; channel < 3; channel++) {
                    for (int i = channel; i < tile.rgb().length; i += 3) { planes.add(tile.rgb()[i] & 0xFF); }
                }
            }
            assertThat(planes.build().toArray()).as(name).containsExactly(fixture.ints(name + ".pixels"));
        }
    }

    @ParameterizedTest
    @MethodSource(ALL)
    void sizesGiveTheTilesAndTokensOfTransformers(VisionFixture fixture) {
        ImageProcessor processor = fixture.processor();
        for (JsonNode size : fixture.golden().path("sizes")) {
            int width = size.path("width").asInt();
            int height = size.path("height").asInt();
            List<Pixels> tiles = processor.tiles(Pixels.filled(width, height, 0));
            assertThat(List.of(tiles.size(), 3, tiles.getLast().height(), tiles.getLast().width())).as(size.toString())
                    .isEqualTo(size.path("pixels").valueStream().map(JsonNode::asInt).toList());
            assertThat(processor.expand(width, height).tiles().stream().mapToInt(ImageProcessor.Grid::tokens).sum())
                    .as(size.toString()).isEqualTo(size.path("tokens").asInt());
        }
    }

    /** The towers order their patches differently, so the sorted values are compared. */
    @ParameterizedTest
    @MethodSource(ALL)
    void normalisesAsTransformers(VisionFixture fixture) {
        VisionSpec spec = VisionFamilies.spec(fixture.config());
        Tower tower = new Tower(spec, ParameterSource.random(1, DType.FLOAT32, Device.CPU),
                (name, count) -> new float[(int) count], DType.FLOAT32, Device.CPU);
        try (Scope scope = Scope.open()) {
            Pixels tile = fixture.processor().tiles(fixture.image("grey.png").pixels()).getLast();
            int patch = spec.patches().size();
            float[] found = tower.input(tile, new PatchGrid(tile.height() / patch, tile.width() / patch, 1),
                    fixture.processor()).reshape(-1).toFloats();
            float[] expected = fixture.floats("grey.png.pixel_values");
            Arrays.sort(found);
            Arrays.sort(expected);
            assertThat(found).containsExactly(expected, within(1e-6f));
        } finally {
            tower.modules().parameters().forEach(Parameter::close);
        }
    }

    private static ImageProcessor changed(String name, Map<String, String> changes) {
        Path folder = VisionFixture.named(name).folder();
        return ProcessorConfig.open(folder, folder, Vocabulary.read(folder), changes).orElseThrow();
    }

    @Test
    void settingsChangeTheProcessor() {
        assertThat(changed("smolvlm", Map.of("do_image_splitting", "false")).expand(500, 400).tiles()).hasSize(1);
        assertThat(changed("qwen3_vl", Map.of("max_pixels", "64", "min_pixels", "1")).expand(500, 500).tiles())
                .containsExactly(new ImageProcessor.Grid(1, 1));
        assertThatThrownBy(() -> changed("llava", Map.of("max_pixels", "64")))
                .hasMessageContaining("image_processor names max_pixels");
        assertThatThrownBy(() -> changed("smolvlm", Map.of("size.longest_edge", "large")))
                .hasMessageContaining("size.longest_edge is \"large\", expected a positive whole number");
        assertThatThrownBy(() -> changed("gemma3", Map.of("do_pan_and_scan", "true")).expand(9, 9))
                .hasMessageContaining("do_pan_and_scan");
        assertThatThrownBy(() -> changed("qwen3_vl", Map.of()).expand(603, 3)).hasMessageContaining("aspect ratio");
    }

    @Test
    void paddingKeepsTheWholeImage() {
        ImageProcessor processor = changed("llava",
                Map.of("do_pad", "true", "image_processor_type", "LlavaImageProcessor"));
        Pixels tile = processor.tiles(Pixels.filled(400, 100, 0xFF0000)).getFirst();
        assertThat(tile.get(0, tile.height() / 2)).isEqualTo(0xFF0000);
        assertThat(tile.get(0, 0)).isEqualTo(122 << 16 | 116 << 8 | 104); // CLIP's mean
    }
}
