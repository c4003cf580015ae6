package dev.hone.text.data;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Options for reading the images of a dataset.
 *
 * @param folder the start of relative paths; empty = the folder of the data file, or else the working directory
 * @param marker the text that the model's chat template writes for an image. It is empty if the rows are not read for
 *         a model; a column {@code image} or {@code images} then counts only if it clearly has images
 */
public record ImageOptions(Sources sources, Optional<Path> folder, String marker) {
    /** Reads only text. */
    public static final ImageOptions NONE = new ImageOptions(Sources.NONE, Optional.empty(), "");
    /** Reads all images, without a model. */
    public static final ImageOptions ANY = new ImageOptions(Sources.ANY, Optional.empty(), "");

    /** The places from which rows may take images. */
    public enum Sources {
        /** Files, web addresses, and bytes in the rows. */
        ANY,
        /** Only bytes and data URLs in the rows. This is safe for files from others. */
        EMBEDDED,
        /** Columns with images are not used, and a message with an image is an error. */
        NONE
    }
}
