package dev.hone.model.vision;

import module java.base;
import dev.hone.text.image.ImageProcessor;

/** The sizes to which a processor scales images, for other programs. Each is empty if the processor has none. */
public final class ImageSizes {
    private ImageSizes() {}

    /** The longer side of an image before it is cut into tiles. */
    public static Optional<Integer> longestEdge(ImageProcessor processor) {
        if (!(processor instanceof TileProcessor tiles)) { return Optional.empty(); }
        return Optional.of(tiles.splits() ? Math.max(tiles.longest(), tiles.side()) : tiles.side());
    }

    public static Optional<Integer> leastPixels(ImageProcessor processor) {
        return processor instanceof GridProcessor grid ? Optional.of(grid.least()) : Optional.empty();
    }

    public static Optional<Integer> mostPixels(ImageProcessor processor) {
        return processor instanceof GridProcessor grid ? Optional.of(grid.most()) : Optional.empty();
    }
}
