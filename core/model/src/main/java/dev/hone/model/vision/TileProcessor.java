package dev.hone.model.vision;

import module java.base;
import dev.hone.text.Pixels;
import dev.hone.text.Pixels.Filter;

/**
 * Cuts an image into squares and appends the whole image as one more square, like SmolVLM.
 *
 * @param longest the longer side of the image before it is cut; 0 = its own
 * @param side of a tile in pixels
 */
record TileProcessor(String marker, int placeholder, int longest, int side, boolean splits, Grid grid, Filter filter,
        List<Double> mean, List<Double> deviation) implements PortableProcessor {
    private static final String AROUND = "<fake_token_around_image>";
    private static final int LIMIT = 4096;

    static TileProcessor of(VisionSpec spec, ProcessorConfig config) {
        int tokens = spec.patches().positions().orElseThrow().side() / spec.patches().block();
        return new TileProcessor(config.token(128_257, "image_token_id"), config.id(128_257, "image_token_id"),
                config.values().flag("do_resize", true) ? config.side("size", "longest_edge", 4 * 364) : 0,
                config.side("max_image_size", "longest_edge", 364), config.values().flag("do_image_splitting", true),
                new Grid(tokens, tokens), config.filter(Filter.LANCZOS), config.mean(ProcessorConfig.HALF),
                config.deviation(ProcessorConfig.HALF));
    }

    private record Size(int width, int height) {
        /** The size with another longer side and the same aspect ratio. */
        Size scaled(int longer, IntUnaryOperator rounding) {
            double ratio = (double) width / height;
            int shorter = rounding.applyAsInt((int) (width >= height ? longer / ratio : longer * ratio));
            return width >= height ? new Size(longer, Math.max(1, shorter)) : new Size(Math.max(1, shorter), longer);
        }

        int longer() { return Math.max(width, height); }
    }

    private Size resized(int width, int height) {
        if (longest == 0) { return new Size(width, height); }
        Size even = new Size(width, height).scaled(longest, shorter -> shorter + shorter % 2);
        return even.longer() > LIMIT ? even.scaled(LIMIT, shorter -> shorter) : even;
    }

    /** The size that is cut into tiles. */
    private Size tiled(Size size) {
        IntUnaryOperator up = length -> Math.max(1, Math.ceilDiv(length, side)) * side;
        return splits ? size.scaled(up.applyAsInt(size.longer()), up) : new Size(side, side);
    }

    @Override public Expansion expand(int width, int height) {
        Size size = tiled(resized(width, height));
        String tokens = marker.repeat(grid.tokens());
        StringBuilder text = new StringBuilder();
        int tiles = 1;
        if (size.longer() > side) {
            for (int row = 1; row <= size.height / side; row++) {
                for (int column = 1; column <= size.width / side; column++) {
                    text.append(AROUND + "<row_").append(row).append("_col_").append(column).append('>').append(tokens);
                    tiles++;
                }
                text.append('\n');
            }
            text.append('\n');
        }
        return new Expansion(text + AROUND + "<global-img>" + tokens + AROUND, Collections.nCopies(tiles, grid));
    }

    @Override public List<Pixels> tiles(Pixels image) {
        Size first = resized(image.width(), image.height());
        Size size = tiled(first);
        Pixels whole = image.resized(first.width, first.height, filter).resized(size.width, size.height, filter);
        List<Pixels> tiles = new ArrayList<>();
        for (int top = 0; size.longer() > side && top < size.height; top += side) {
            for (int left = 0; left < size.width; left += side) { tiles.add(whole.part(left, top, side, side, 0)); }
        }
        tiles.add(whole.resized(side, side, filter));
        return tiles;
    }
}
