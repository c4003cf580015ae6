package dev.hone.text.template;

import module java.base;
import dev.hone.text.Image;
import dev.hone.text.RenderedText;
import dev.hone.text.Span;
import dev.hone.text.TemplateException;
import dev.hone.text.TextSources;

/**
 * Lets a chat template place the images of one conversation. The template gets an image part for each tag and writes
 * its marker for it. The tags then replace the markers.
 */
final class ImageParts {
    static final Map<String, Object> IMAGE = Map.of("type", "image");
    private static final String CONTENT = "content";

    private final String marker;
    private final List<String> tags = new ArrayList<>();

    ImageParts(String marker) { this.marker = marker; }

    /**
     * Replaces the tags in a message by image parts.
     *
     * @param writesImages by role; in other messages, the tags stay in the text
     */
    void split(Map<String, Object> message, Predicate<String> writesImages) {
        Object content = message.get(CONTENT);
        Optional<String> text = content instanceof List<?> parts
                ? MessageForm.text(parts)
                : Optional.ofNullable(content).map(Object::toString);
        if (text.filter(Image::occursIn).isPresent() && writesImages.test(String.valueOf(message.get("role")))) {
            message.put(CONTENT, parts(text.get()));
        }
    }

    private List<Map<String, Object>> parts(String text) {
        List<Map<String, Object>> parts = new ArrayList<>();
        int from = 0;
        for (Span tag : Image.tags(text)) {
            if (tag.start() > from) { parts.add(Map.of("type", "text", "text", text.substring(from, tag.start()))); }
            parts.add(IMAGE);
            tags.add(text.substring(tag.start(), tag.end()));
            from = tag.end();
        }
        if (from < text.length()) { parts.add(Map.of("type", "text", "text", text.substring(from))); }
        return parts;
    }

    /** Replaces the markers that the template has written. Those in the texts of messages stay. */
    RenderedText withTags(RenderedText rendered) {
        if (tags.isEmpty()) { return rendered; }
        List<TextSources.Piece> pieces = rendered.sources().pieces();
        int[] markers = Pattern.compile(marker, Pattern.LITERAL).matcher(rendered.text()).results()
                .mapToInt(MatchResult::start)
                .filter(at -> pieces.stream().noneMatch(piece -> piece.span().start() <= at && at < piece.span().end()))
                .toArray();
        if (markers.length != tags.size()) {
            throw new TemplateException("the chat template writes " + marker + " " + markers.length + " times for "
                    + tags.size() + " images: expected once for each; choose another one with chat_template");
        }
        StringBuilder text = new StringBuilder(rendered.text());
        for (int i = markers.length - 1; i >= 0; i--) {
            text.replace(markers[i], markers[i] + marker.length(), tags.get(i));
        }
        int longer = tags.getFirst().length() - marker.length();
        IntUnaryOperator moved = index -> index + longer * (int) IntStream.of(markers).filter(at -> at < index).count();
        UnaryOperator<Span> move = span -> new Span(moved.applyAsInt(span.start()), moved.applyAsInt(span.end()));
        return new RenderedText(text.toString(), rendered.generated().stream().map(move).toList(),
                new TextSources(rendered.sources().fields(), pieces.stream()
                        .map(piece -> new TextSources.Piece(move.apply(piece.span()), piece.field(), piece.from()))
                        .toList()));
    }
}
