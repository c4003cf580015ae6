package dev.hone.text.image;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.image.ImageProcessor.Grid;

/**
 * The token ids of images. They are negative, and they spell a digest of image, processor and tile. So they are equal
 * in every process, and all code that compares or hashes ids tells images apart.
 */
public final class ImageTokens {
    /** Marks the first id of a tile. The lower bits are a part of the digest. */
    private static final int FIRST = 1 << 29;
    private static final int WORDS = 8;

    private ImageTokens() {}

    /**
     * A part of an image that a tower reads at once.
     *
     * @param index among {@link ImageProcessor#tiles}
     */
    public record Tile(Image image, ImageProcessor processor, int index, Grid grid) {
        /** All tiles of an image, in their order. */
        public static List<Tile> all(Image image, ImageProcessor processor) {
            List<Grid> grids = processor.expand(image.width(), image.height()).tiles();
            return IntStream.range(0, grids.size()).mapToObj(i -> new Tile(image, processor, i, grids.get(i))).toList();
        }

        /** Identifies the pixels that the tower reads. */
        public String name() { return image.tag() + " " + processor + " " + index; }

        int[] ids() {
            IntBuffer digest = ByteBuffer.wrap(Sha256.newDigest().digest(name().getBytes(StandardCharsets.UTF_8)))
                    .asIntBuffer();
            int[] ids = new int[grid.tokens()];
            Arrays.setAll(ids, i -> Integer.MIN_VALUE | (i == 0 ? FIRST : 0) | (digest.get(i % WORDS) & (FIRST - 1)));
            return ids;
        }
    }

    /** The tokens of a tile among other tokens, from {@code start} on. */
    public record Run(int start, Tile tile) {
        public int end() { return start + tile.grid.tokens(); }
    }

    /** Whether an id stands for a row of an image. Small negative numbers such as -100 do not. */
    public static boolean isImage(int id) { return id < Integer.MIN_VALUE / 2; }

    private static boolean continues(int id) { return isImage(id) && (id & FIRST) == 0; }

    /** Whether there is an image token from {@code from} to before {@code to}. */
    public static boolean any(int[] ids, int from, int to) {
        for (int i = from; i < to; i++) { if (isImage(ids[i])) { return true; } }
        return false;
    }

    public static boolean any(int[] ids) { return any(ids, 0, ids.length); }

    /** Sets the loss weights of image tokens to 0, because a model cannot predict them. */
    public static void clearWeights(int[] ids, float[] weight) {
        for (int i = 0; i < ids.length; i++) { if (isImage(ids[i])) { weight[i] = 0; } }
    }

    /** Identifies the tile whose tokens begin at an index. */
    static long key(int[] ids, int start) {
        int second = start + 1 < ids.length && continues(ids[start + 1]) ? ids[start + 1] : 0;
        return (long) ids[start] << Integer.SIZE | Integer.toUnsignedLong(second);
    }

    /** The tile whose tokens begin at an index; empty if it is unknown or incomplete. */
    static Optional<Tile> tileAt(int[] ids, int start, LongFunction<Optional<Tile>> byKey) {
        if (!isImage(ids[start]) || continues(ids[start])) { return Optional.empty(); }
        return byKey.apply(key(ids, start)).filter(tile -> {
            int[] expected = tile.ids();
            return Arrays.equals(ids, start, Math.min(ids.length, start + expected.length), expected, 0,
                    expected.length);
        });
    }

    /**
     * The tiles among some tokens.
     *
     * @throws DataException if a tile is incomplete or unknown
     */
    static List<Run> runs(int[] ids, LongFunction<Optional<Tile>> byKey) {
        List<Run> runs = new ArrayList<>();
        int at = 0;
        while (at < ids.length) {
            if (isImage(ids[at])) {
                Tile tile = tileAt(ids, at, byKey).orElseThrow(() -> new DataException("the tokens of an image are"
                        + " incomplete or unknown: encode the image in this process, and do not cut its tokens"));
                runs.add(new Run(at, tile));
                at = runs.getLast().end();
            } else {
                at++;
            }
        }
        return runs;
    }
}
