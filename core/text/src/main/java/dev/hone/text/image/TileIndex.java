package dev.hone.text.image;

import module java.base;
import dev.hone.config.io.DiskMap;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.image.ImageTokens.Tile;

/**
 * Finds the images of bare token ids. A public method that accepts such ids asks once, and passes the images on.
 *
 * <p>The index belongs to the process, like the tags of images. Programs pass the ids of {@code Tokenizer.encode} to any
 * model, and checkpoints store only ids.
 */
public final class TileIndex {
    private static final List<ImageProcessor> PROCESSORS = new ArrayList<>();
    /** The image, the processor and the index of each tile. */
    private static final DiskMap LASTING = new DiskMap();
    private static final DiskMap TEMPORARY = new DiskMap(64 << 20);

    private TileIndex() {}

    /**
     * The tokens with their images.
     *
     * @throws DataException if a tile is incomplete, or if this process has not encoded it
     */
    public static Prompt resolve(int[] ids) { return new Prompt(ids, ImageTokens.runs(ids, TileIndex::find)); }

    /** The tile whose tokens begin at an index; empty if it is unknown or incomplete. */
    public static Optional<Tile> tileAt(int[] ids, int start) {
        return ImageTokens.tileAt(ids, start, TileIndex::find);
    }

    /** Remembers a tile, and returns its ids. */
    static int[] add(Tile tile) {
        int[] ids = tile.ids();
        long key = ImageTokens.key(ids, 0);
        byte[] entry = (tile.image().tag() + " " + number(tile.processor()) + " " + tile.index())
                .getBytes(StandardCharsets.UTF_8);
        DiskMap table = tile.image().isTemporary() ? TEMPORARY : LASTING;
        synchronized (table) {
            Optional<byte[]> known = table.get(key);
            if (known.isEmpty()) {
                table.put(key, entry);
            } else if (!Arrays.equals(known.get(), entry)) {
                throw new DataException("the tokens of an image begin like those of another one: save it again, with"
                        + " any change");
            }
        }
        return ids;
    }

    private static Optional<Tile> find(long key) {
        return LASTING.get(key).or(() -> TEMPORARY.get(key)).flatMap(TileIndex::tile);
    }

    private static Optional<Tile> tile(byte[] entry) {
        String[] words = new String(entry, StandardCharsets.UTF_8).split(" ", -1);
        ImageProcessor processor = processor(Integer.parseInt(words[1]));
        return Image.find(words[0]).map(image -> Tile.all(image, processor).get(Integer.parseInt(words[2])));
    }

    private static synchronized int number(ImageProcessor processor) {
        if (!PROCESSORS.contains(processor)) { PROCESSORS.add(processor); }
        return PROCESSORS.indexOf(processor);
    }

    private static synchronized ImageProcessor processor(int number) { return PROCESSORS.get(number); }
}
