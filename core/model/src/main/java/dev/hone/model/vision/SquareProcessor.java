package dev.hone.model.vision;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.Pixels;
import dev.hone.text.Pixels.Filter;

/**
 * Makes one square of any image: by stretching it like Gemma, or by cutting out its centre like LLaVA.
 *
 * @param text the expansion of every image
 * @param shortest the shorter side before the centre is cut out; 0 = the image is stretched
 * @param pads whether the image is first padded to a square of the mean colour
 * @param unsupported a setting that Hone does not follow; it concerns only runs with images
 */
record SquareProcessor(String marker, int placeholder, String text, Grid grid, int side, int shortest, boolean pads,
        Filter filter, List<Double> mean, List<Double> deviation, String unsupported) implements PortableProcessor {
    private static final String[] TOKEN = {"image_token_index", "image_token_id"};

    private static Grid grid(VisionSpec spec) {
        int side = spec.patches().positions().orElseThrow().side() / spec.patches().block();
        return spec.layers().keepsClassRow() ? new Grid(1, side * side + 1) : new Grid(side, side);
    }

    static SquareProcessor stretching(VisionSpec spec, ProcessorConfig config) {
        String begin = config.token(255_999, "boi_token_index", "boi_token_id");
        String text = "\n\n" + begin + config.token(262_144, TOKEN).repeat(grid(spec).tokens())
                + config.token(256_000, "eoi_token_index", "eoi_token_id") + "\n\n";
        return new SquareProcessor(begin, config.id(262_144, TOKEN), text, grid(spec),
                config.side("size", "height", 224), 0, false, config.filter(Filter.BILINEAR),
                config.mean(ProcessorConfig.HALF), config.deviation(ProcessorConfig.HALF),
                config.values().flag("do_pan_and_scan", false) ? "do_pan_and_scan" : "");
    }

    static SquareProcessor cropping(VisionSpec spec, ProcessorConfig config) {
        String token = config.token(32_000, TOKEN);
        boolean crops = !config.values().has("size.height");
        return new SquareProcessor(token, config.id(32_000, TOKEN), token.repeat(grid(spec).tokens()), grid(spec),
                config.side(crops ? "crop_size" : "size", "height", 224),
                crops ? config.side("size", "shortest_edge", 224) : 0,
                config.values().flag("do_pad", false)
                        && config.values().text("image_processor_type").orElse("").startsWith("Llava"),
                config.filter(Filter.BICUBIC), config.mean(ProcessorConfig.CLIP_MEAN),
                config.deviation(ProcessorConfig.CLIP_DEVIATION), "");
    }

    @Override public Expansion expand(int width, int height) {
        if (!unsupported.isEmpty()) {
            throw new DataException("the model's image processor has " + unsupported + ", which Hone does not support:"
                    + " set it to false with image_processor");
        }
        long longer = Math.max(width, height);
        long inBetween = pads ? longer * longer : longer * shortest * shortest / Math.min(width, height);
        if (inBetween > Image.MOST_PIXELS) {
            throw new DataException("an image of " + width + " × " + height + " pixels is too long for this model:"
                    + " crop it");
        }
        return new Expansion(text, List.of(grid));
    }

    @Override public List<Pixels> tiles(Pixels given) {
        Pixels image = pads ? padded(given) : given;
        if (shortest == 0) { return List.of(image.resized(side, side, filter)); }
        int shorter = Math.min(image.width(), image.height());
        Pixels resized = image.resized((int) ((long) shortest * image.width() / shorter),
                (int) ((long) shortest * image.height() / shorter), filter);
        return List.of(resized.part((resized.width() - side) / 2, (resized.height() - side) / 2, side, side, 0));
    }

    private Pixels padded(Pixels image) {
        int square = Math.max(image.width(), image.height());
        int colour = mean.stream().mapToInt(Double::intValue).reduce(0, (others, level) -> others << 8 | level);
        return image.part((image.width() - square) / 2, (image.height() - square) / 2, square, square, colour);
    }
}
