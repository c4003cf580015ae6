package dev.hone.text.data;

import dev.hone.text.DataException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Options for reading the images of a dataset.
 *
 * @param folder the start of relative paths; empty = the folder of the data file, or else the working directory
 * @param marker the text that the model's chat template writes for an image. It is empty if the rows are not read for
 *         a model; a column {@code image} or {@code images} then counts only if it clearly has images
 * @param columns the columns with images, in their order; empty = detected
 */
public record ImageOptions(Sources sources, Optional<Path> folder, String marker, List<String> columns) {
    /** Reads only text. */
    public static final ImageOptions NONE = new ImageOptions(Sources.NONE, Optional.empty(), "", List.of());
    /** Reads all images, without a model. */
    public static final ImageOptions ANY = new ImageOptions(Sources.ANY, Optional.empty(), "", List.of());

    public ImageOptions { columns = List.copyOf(columns); }

    /** @throws DataException if columns are named although no images are read */
    public ImageOptions withColumns(List<String> names) {
        if (sources == Sources.NONE && !names.isEmpty()) {
            throw new DataException("image_field is " + String.join(",", names) + ", but the model reads only text, or"
                    + " image_sources is none: remove image_field");
        }
        return new ImageOptions(sources, folder, marker, names);
    }

    /** The places from which rows may take images. */
    public enum Sources {
        /** Files, web addresses, and bytes in the rows. Rows from the hub get only their own files and public hosts. */
        ANY,
        /** Only bytes and data URLs in the rows. This is safe for files from others. */
        EMBEDDED,
        /** Columns with images are not used, and a message with an image is an error. */
        NONE,
        /** Like {@link #ANY}, without the limits for rows from the hub. */
        TRUSTED;

        boolean opensFiles() { return this == ANY || this == TRUSTED; }
    }
}
