package dev.hone.text.image;

import module java.base;
import dev.hone.config.io.DiskMap;
import dev.hone.config.io.Sha256;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.image.ImageProcessor.Grid;

/**
 * The token ids of images. They are negative, and they spell a digest of image, processor and tile. So they are equal
 * in every process, and all code that compares or hashes ids tells images apart. The model finds a tile by its ids.
 *
 * <p>The index from ids to tiles belongs to the process, like the tags of images. Programs pass the bare ids of
 * {@code Tokenizer.encode} to any model, and checkpoints store only ids.
 */
public final class ImageTokens {
    /** Marks the first id of a tile. The lower bits are a part of the digest. */
    private static final int FIRST = 1 << 29;
    private static final int WORDS = 8;
    private static final List<ImageProcessor> PROCESSORS = new ArrayList<>();
    /** The image, the processor and the index of each tile. */
    private static final DiskMap LASTING = new DiskMap();
    private static final DiskMap TEMPORARY = new DiskMap(64 << 20);

    private ImageTokens() {}

    /**
     * A part of an image that a tower reads at once.
     *
     * @param index among {@link ImageProcessor#tiles}
     */
    public record Tile(Image image, ImageProcessor processor, int index, Grid grid) {
        /** Identifies the pixels that the tower reads. */
        public String name() { return image.tag() + " " + processor + " " + index; }

        private int[] ids() {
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

    /** The ids that transformers has: the placeholder for each row of an image. */
    public static int[] withPlaceholders(int[] ids) {
        int[] plain = ids.clone();
        runs(ids).forEach(run -> Arrays.fill(plain, run.start, run.end(), run.tile.processor.placeholder()));
        return plain;
    }

    /** Sets the loss weights of image tokens to 0, because a model cannot predict them. */
    public static void clearWeights(int[] ids, float[] weight) {
        for (int i = 0; i < ids.length; i++) { if (isImage(ids[i])) { weight[i] = 0; } }
    }

    /** Returns the ids of a tile, and remembers the tile. */
    static int[] of(Tile tile) {
        int[] ids = tile.ids();
        byte[] entry = (tile.image.tag() + " " + number(tile.processor) + " " + tile.index)
                .getBytes(StandardCharsets.UTF_8);
        DiskMap table = tile.image.isTemporary() ? TEMPORARY : LASTING;
        synchronized (table) {
            Optional<byte[]> known = table.get(key(ids, 0));
            if (known.isEmpty()) {
                table.put(key(ids, 0), entry);
            } else if (!Arrays.equals(known.get(), entry)) {
                throw new DataException("the tokens of an image begin like those of another one: save it again, with"
                        + " any change");
            }
        }
        return ids;
    }

    private static synchronized int number(ImageProcessor processor) {
        if (!PROCESSORS.contains(processor)) { PROCESSORS.add(processor); }
        return PROCESSORS.indexOf(processor);
    }

    private static synchronized ImageProcessor processor(int number) { return PROCESSORS.get(number); }

    private static long key(int[] ids, int start) {
        int second = start + 1 < ids.length && continues(ids[start + 1]) ? ids[start + 1] : 0;
        return (long) ids[start] << Integer.SIZE | Integer.toUnsignedLong(second);
    }

    /** The tile whose tokens begin at an index; empty if it is unknown or incomplete. */
    public static Optional<Tile> tileAt(int[] ids, int start) {
        if (!isImage(ids[start]) || continues(ids[start])) { return Optional.empty(); }
        long key = key(ids, start);
        return LASTING.get(key).or(() -> TEMPORARY.get(key)).flatMap(ImageTokens::tile).filter(tile -> {
            int[] expected = tile.ids();
            return Arrays.equals(ids, start, Math.min(ids.length, start + expected.length), expected, 0,
                    expected.length);
        });
    }

    private static Optional<Tile> tile(byte[] entry) {
        String[] words = new String(entry, StandardCharsets.UTF_8).split(" ", -1);
        ImageProcessor processor = processor(Integer.parseInt(words[1]));
        int index = Integer.parseInt(words[2]);
        return Image.find(words[0]).map(image -> new Tile(image, processor, index,
                processor.expand(image.width(), image.height()).tiles().get(index)));
    }

    /**
     * The tiles among some tokens.
     *
     * @throws DataException if a tile is incomplete, or if this process has not encoded it
     */
    public static List<Run> runs(int[] ids) {
        List<Run> runs = new ArrayList<>();
        int at = 0;
        while (at < ids.length) {
            if (isImage(ids[at])) {
                runs.add(new Run(at, tileAt(ids, at).orElseThrow(() -> new DataException("the tokens of an image are"
                        + " incomplete or unknown: encode the image in this process, and do not cut its tokens"))));
                at = runs.getLast().end();
            } else {
                at++;
            }
        }
        return runs;
    }
}
