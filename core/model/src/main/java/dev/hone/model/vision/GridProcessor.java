package dev.hone.model.vision;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.Pixels;
import dev.hone.text.Pixels.Filter;

/**
 * Keeps an image in one piece and near its own size, like Qwen-VL. Its number of tokens follows from its area.
 *
 * @param step the side of a token in pixels
 * @param least the smallest area in pixels
 * @param most the largest area
 */
record GridProcessor(String begin, String token, String end, int placeholder, int step, int least, int most,
        Filter filter, List<Double> mean, List<Double> deviation) implements PortableProcessor {
    private static final int ASPECT_RATIO = 200;

    static GridProcessor of(VisionSpec spec, ProcessorConfig config) {
        int least = config.values().count("min_pixels", config.side("size", "shortest_edge", 56 * 56));
        int most = config.values().count("max_pixels", config.side("size", "longest_edge", 28 * 28 * 1280));
        if (least > Image.MOST_PIXELS) {
            throw config.values().wrong("min_pixels", least, "at most " + Image.MOST_PIXELS);
        }
        return new GridProcessor(config.token(151_652, "vision_start_token_id"),
                config.token(151_655, "image_token_id"),
                config.token(151_653, "vision_end_token_id"), config.id(151_655, "image_token_id"),
                spec.patches().size() * spec.patches().block(), least, most, config.filter(Filter.BICUBIC),
                config.mean(ProcessorConfig.CLIP_MEAN), config.deviation(ProcessorConfig.CLIP_DEVIATION));
    }

    @Override public String marker() { return begin + token + end; }

    private Grid grid(int width, int height) {
        if (Math.max(width, height) > (long) ASPECT_RATIO * Math.min(width, height)) {
            throw new DataException("an image of " + width + " × " + height + " pixels is too long for this model,"
                    + " expected an aspect ratio of at most " + ASPECT_RATIO + ": crop it");
        }
        Grid nearest = new Grid((int) Math.rint((double) height / step), (int) Math.rint((double) width / step));
        long area = (long) nearest.tokens() * step * step;
        if (area > most) {
            double factor = Math.sqrt((double) height * width / most);
            return new Grid(Math.max(1, (int) (height / factor / step)), Math.max(1, (int) (width / factor / step)));
        }
        if (area >= least) { return nearest; }
        double factor = Math.sqrt(least / ((double) height * width));
        return new Grid((int) Math.ceil(height * factor / step), (int) Math.ceil(width * factor / step));
    }

    @Override public Expansion expand(int width, int height) {
        Grid grid = grid(width, height);
        return new Expansion(begin + token.repeat(grid.tokens()) + end, List.of(grid));
    }

    @Override public List<Pixels> tiles(Pixels image) {
        Grid grid = grid(image.width(), image.height());
        return List.of(image.resized(grid.columns() * step, grid.rows() * step, filter));
    }
}
