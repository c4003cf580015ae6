package dev.hone.text.image;

import dev.hone.text.Pixels;
import java.util.List;

/**
 * Prepares images for a model. It cuts an image into tiles, which the model's tower reads separately. Equal processors
 * are equal objects, and {@code toString} shows all their settings.
 */
public interface ImageProcessor {
    /**
     * The tokens of a tile.
     *
     * @param rows the number of tokens from top to bottom
     * @param columns from left to right
     */
    record Grid(int rows, int columns) {
        public int tokens() { return rows * columns; }
    }

    /**
     * The form of an image in a text.
     *
     * @param text contains the {@link #placeholder} once for each token of each tile
     */
    record Expansion(String text, List<Grid> tiles) {}

    /** The text that the model's chat template writes for an image. */
    String marker();

    /** The id of the token that stands for one row of an image. */
    int placeholder();

    /** @throws dev.hone.text.DataException if the model cannot read an image of this size */
    Expansion expand(int width, int height);

    /** The tiles of an image, in the order of {@link #expand}. */
    List<Pixels> tiles(Pixels image);

    /** For red, green and blue: the model reads (byte − mean) / deviation. */
    List<Double> mean();

    List<Double> deviation();

    /** All settings, from which another process can make an equal processor. */
    byte[] bytes();
}
