package dev.hone.text.image;

import module java.base;
import dev.hone.text.image.ImageTokens.Run;
import dev.hone.text.image.ImageTokens.Tile;

/**
 * Tokens with their images: all that a model needs to read them.
 *
 * @param images the tiles among the tokens, in their order
 */
public record Prompt(int[] ids, List<Run> images) {
    /**
     * Places tiles among tokens.
     *
     * @param tiles in any order; they need not all occur
     * @throws dev.hone.text.DataException if the tokens of an image are incomplete, or if their tile is missing
     */
    public static Prompt of(int[] ids, List<Tile> tiles) {
        Map<Long, Tile> byKey = new HashMap<>();
        tiles.forEach(tile -> byKey.put(ImageTokens.key(tile.ids(), 0), tile));
        return new Prompt(ids, ImageTokens.runs(ids, key -> Optional.ofNullable(byKey.get(key))));
    }

    /** The distinct tiles of some prompts. */
    public static List<Tile> tiles(List<Prompt> prompts) {
        return prompts.stream().flatMap(prompt -> prompt.images.stream()).map(Run::tile).distinct().toList();
    }

    public List<Tile> tiles() { return tiles(List.of(this)); }

    public int length() { return ids.length; }

    /** The last index up to {@code at} where a pass can end. A tile is read as a whole. */
    public int boundary(int at) {
        for (Run run : images) { if (run.start() < at && at < run.end()) { return run.start(); } }
        return at;
    }

    /** The tokens from one {@link #boundary} to before another. */
    public Prompt slice(int from, int to) { return of(Arrays.copyOfRange(ids, from, to), tiles()); }

    public Prompt followedBy(Prompt next) {
        int[] all = Arrays.copyOf(ids, length() + next.length());
        System.arraycopy(next.ids, 0, all, length(), next.length());
        return of(all, tiles(List.of(this, next)));
    }

    /** The tokens without the image tokens. */
    public IntStream text() { return IntStream.of(ids).filter(id -> !ImageTokens.isImage(id)); }

    /** The ids that transformers has: the placeholder for each row of an image. */
    public int[] withPlaceholders() {
        int[] plain = ids.clone();
        images.forEach(run -> Arrays.fill(plain, run.start(), run.end(), run.tile().processor().placeholder()));
        return plain;
    }
}
