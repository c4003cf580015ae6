package dev.hone.text.image;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.Span;
import dev.hone.text.image.ImageProcessor.Expansion;
import dev.hone.text.image.ImageTokens.Tile;
import dev.hone.text.tokenizer.TokenSpans;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;

/**
 * The tokenizer of a model that sees. It expands the tag of each {@link Image} in the text and then tokenizes, as the
 * processors of transformers do. The placeholders get the ids of {@link ImageTokens}.
 */
public final class ImageTokenizer implements Tokenizer {
    /** Enough tokens for the marks before and after the rows of an image, also if they are spelled out. */
    private static final int MOST_ENCLOSING = 16;

    private final Tokenizer words;
    private final ImageProcessor processor;

    public ImageTokenizer(Tokenizer words, ImageProcessor processor) {
        this.words = words;
        this.processor = processor;
    }

    /** The tokenizer with its methods for images; empty for a model that reads only text. */
    public static Optional<ImageTokenizer> of(Tokenizer tokenizer) {
        return tokenizer instanceof ImageTokenizer images ? Optional.of(images) : Optional.empty();
    }

    /** The processor of a tokenizer; empty for a model that reads only text. */
    public static Optional<ImageProcessor> processor(Tokenizer tokenizer) {
        return of(tokenizer).map(images -> images.processor);
    }

    /** @throws DataException if the text has an image that the tokenizer's model cannot see */
    public static void requireSupport(Tokenizer tokenizer, String text) {
        if (of(tokenizer).isEmpty() && Image.occursIn(text)) {
            throw new DataException("found an image, but the model reads only text: choose a model that sees, with"
                    + " its preprocessor_config.json (docs/data.md#images)");
        }
    }

    /**
     * An image in a text.
     *
     * @param tag its range in the given text
     * @param expansion its range in the expanded text
     */
    private record Placed(Span tag, Span expansion, int[] ids) {}

    private record Expanded(String text, List<Placed> images) {
        /** The index in the given text for an index in the expanded one. Inside an image, it is an end of the tag. */
        int given(int index, boolean isEnd) {
            int shift = 0;
            for (Placed image : images) {
                if (index <= image.expansion.start()) { break; }
                if (index < image.expansion.end()) { return isEnd ? image.tag.end() : image.tag.start(); }
                shift = image.tag.end() - image.expansion.end();
            }
            return index + shift;
        }
    }

    private Expanded expand(String text) {
        StringBuilder expanded = new StringBuilder();
        List<Placed> images = new ArrayList<>();
        int from = 0;
        for (Span tag : Image.tags(text)) {
            String name = text.substring(tag.start(), tag.end());
            Image image = Image.find(name).orElseThrow(
                    () -> new DataException(
                            "the text refers to the unknown image " + name + ": give the image itself"));
            Expansion expansion = processor.expand(image.width(), image.height());
            int[] ids = Tile.all(image, processor).stream().map(TileIndex::add).flatMapToInt(IntStream::of).toArray();
            int start = expanded.append(text, from, tag.start()).length();
            images.add(new Placed(tag, new Span(start, expanded.append(expansion.text()).length()), ids));
            from = tag.end();
        }
        return new Expanded(expanded.append(text, from, text.length()).toString(), images);
    }

    /** Gives the placeholders of each image its ids. */
    private int[] withImages(TokenSpans tokens, Expanded expanded) {
        int[] ids = tokens.ids().clone();
        for (Placed image : expanded.images) {
            int[] places = IntStream.range(0, ids.length).filter(i -> ids[i] == processor.placeholder()
                    && tokens.ends()[i] > image.expansion.start() && tokens.starts()[i] < image.expansion.end())
                    .toArray();
            if (places.length != image.ids.length) {
                throw new DataException("the tokenizer makes " + places.length + " placeholders for an image, expected "
                        + image.ids.length + ": use the tokenizer that belongs to this model");
            }
            for (int i = 0; i < places.length; i++) { ids[places[i]] = image.ids[i]; }
        }
        return ids;
    }

    @Override
    public int[] encode(String text) { return Image.occursIn(text) ? encodeWithSpans(text).ids() : words.encode(text); }

    @Override public int[] encodeWithSpecialTokens(String text) {
        if (!Image.occursIn(text)) { return words.encodeWithSpecialTokens(text); }
        Expanded expanded = expand(text);
        TokenSpans bare = words.encodeWithSpans(expanded.text);
        int[] all = words.encodeWithSpecialTokens(expanded.text);
        int start = IntStream.rangeClosed(0, all.length - bare.size())
                .filter(i -> Arrays.equals(all, i, i + bare.size(), bare.ids(), 0, bare.size())).findFirst()
                .orElseThrow();
        System.arraycopy(withImages(bare, expanded), 0, all, start, bare.size());
        return all;
    }

    @Override public TokenSpans encodeWithSpans(String text) {
        if (!Image.occursIn(text)) { return words.encodeWithSpans(text); }
        Expanded expanded = expand(text);
        TokenSpans tokens = words.encodeWithSpans(expanded.text);
        return new TokenSpans(withImages(tokens, expanded),
                IntStream.of(tokens.starts()).map(index -> expanded.given(index, false)).toArray(),
                IntStream.of(tokens.ends()).map(index -> expanded.given(index, true)).toArray());
    }

    /** The tokens from {@code from} to before {@code to}, with their text. In it, images are tags. */
    public record Piece(int from, int to, String text) {}

    /**
     * The tokens of each image with those that enclose it, so that another model can encode the image in its own way.
     * Images that share such a token are one piece.
     */
    public List<Piece> pieces(int[] ids) {
        List<Piece> pieces = new ArrayList<>();
        List<ImageTokens.Run> runs = TileIndex.resolve(ids).images();
        for (int i = 0; i < runs.size(); i++) {
            Tile tile = runs.get(i).tile();
            if (tile.index() > 0) { continue; }
            Expansion expansion = processor.expand(tile.image().width(), tile.image().height());
            int last = Math.min(runs.size(), i + expansion.tiles().size()) - 1;
            Piece piece = enclosing(ids, runs.get(i).start(), runs.get(last).end(), expansion.text());
            String text = piece.text.replace(expansion.text(), tile.image().tag());
            if (!pieces.isEmpty() && pieces.getLast().to > piece.from) {
                Piece former = pieces.removeLast();
                pieces.add(new Piece(former.from, piece.to, former.text.stripTrailing() + text.stripLeading()));
            } else {
                pieces.add(new Piece(piece.from, piece.to, text));
            }
        }
        return pieces;
    }

    /** The fewest tokens around a range whose text contains an expansion. */
    private Piece enclosing(int[] ids, int start, int end, String expansion) {
        for (int before = 0; before <= Math.min(start, MOST_ENCLOSING); before++) {
            for (int after = 0; after <= Math.min(ids.length - end, MOST_ENCLOSING); after++) {
                String text = decode(Arrays.copyOfRange(ids, start - before, end + after));
                if (text.contains(expansion)) { return new Piece(start - before, end + after, text); }
            }
        }
        throw new DataException("the tokens of an image are incomplete: do not cut them");
    }

    /** The text of the ids, with the placeholder for each row of an image. */
    @Override public String decode(int[] ids) {
        return words
                .decode(IntStream.of(ids).map(id -> ImageTokens.isImage(id) ? processor.placeholder() : id).toArray());
    }

    /** The text of the ids, with the tag of each image. */
    @Override public String decodeWithoutSpecialTokens(int[] ids) {
        StringBuilder text = new StringBuilder();
        int from = 0;
        for (int i = 0; i < ids.length; i++) {
            if (!ImageTokens.isImage(ids[i])) { continue; }
            Optional<Tile> tile = TileIndex.tileAt(ids, i).filter(each -> each.index() == 0);
            if (tile.isPresent()) { // the text between the tiles of an image only separates them
                text.append(words.decodeWithoutSpecialTokens(Arrays.copyOfRange(ids, from, i)))
                        .append(tile.get().image().tag());
            }
            from = i + 1;
        }
        return text + words.decodeWithoutSpecialTokens(from == 0 ? ids : Arrays.copyOfRange(ids, from, ids.length));
    }

    @Override public Vocabulary vocabulary() { return words.vocabulary(); }
}
