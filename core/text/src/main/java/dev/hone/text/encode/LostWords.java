package dev.hone.text.encode;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Role;
import dev.hone.text.TemplateException;
import dev.hone.text.TextSources.Field;
import dev.hone.text.TextSources.Piece;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.template.PromptedReply;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplySpans;

/** Finds words in the data that the chat template does not write, so that the model cannot learn them. */
public final class LostWords {
    private static final int MOST_ROWS = 5000;
    private static final int EXCERPT_LENGTH = 40;
    private static final Pattern MARK = Pattern.compile("<[^<>\\s]+>");

    /** Types of lost words. */
    private enum Kind {
        REASONING("the reasoning of replies"),
        EARLIER_REASONING("the reasoning of earlier replies"),
        CALL("arguments of tool calls"),
        REPLY("words of replies"),
        PROMPT("words of other turns");

        private final String name;

        Kind(String name) { this.name = name; }
    }

    private record Loss(Origin origin, Kind kind, String words) {}

    private LostWords() {}

    /**
     * A warning with the number of rows that lose words; empty if there are none.
     *
     * @param generates whether the model learns to write the replies, and not to score them
     */
    public static Optional<String> warning(Dataset dataset, Optional<ChatTemplate> template, boolean generates) {
        if (template.isEmpty()) { return Optional.empty(); }
        ConversationRenderer renderer = ConversationRenderer.ofTexts(template.get());
        RewrittenSamples samples = new RewrittenSamples(renderer);
        int looked = Math.min(dataset.size(), MOST_ROWS);
        List<List<Loss>> rows = RowList.spaced(dataset.samples(), looked).parallelStream()
                .map(sample -> of(samples.plain(sample), renderer, generates)).filter(losses -> !losses.isEmpty())
                .toList();
        if (rows.isEmpty()) { return Optional.empty(); }
        Set<Kind> kinds = new TreeSet<>();
        rows.forEach(losses -> losses.forEach(loss -> kinds.add(loss.kind())));
        Loss first = rows.getFirst().getFirst();
        return Optional.of(String.format(Locale.ROOT,
                "the chat template omits words of %,d of %,d rows%s: %s; the first omitted words are \"%s\" (%s). The"
                        + " model cannot learn them: %s",
                rows.size(), looked, looked < dataset.size() ? " that were compared" : "",
                kinds.stream().map(kind -> kind.name).collect(Collectors.joining(", ")), excerpt(first.words()),
                first.origin(), kinds.equals(Set.of(Kind.EARLIER_REASONING))
                        ? "make each reply a separate row with its preceding turns, or choose a chat_template that"
                                + " writes them"
                        : "choose a chat_template that writes them, or remove them from the data"));
    }

    private static String excerpt(String words) {
        String line = words.strip().replaceAll("\\s+", " ");
        return line.length() <= EXCERPT_LENGTH
                ? line
                : line.substring(0, line.offsetByCodePoints(0, EXCERPT_LENGTH / 2)) + "…";
    }

    private static List<Loss> of(Sample sample, ConversationRenderer renderer, boolean generates) {
        if (!(sample.prompt() instanceof Passage.Dialogue prompt)) { return List.of(); }
        List<List<Message>> answers = sample.answers().isEmpty()
                ? List.of(List.of())
                : sample.answers().stream().map(Passage::messages).toList();
        List<Loss> losses = new ArrayList<>();
        for (List<Message> answer : answers) {
            List<Message> turns = Stream.concat(prompt.messages().stream(), answer.stream()).toList();
            try {
                RenderedText text = prompt.renderer(renderer).render(turns, answer.isEmpty());
                Map<Kind, String> lost = losses(turns, text, text.text());
                if (!lost.isEmpty() && generates) { // the encoder may put them back
                    lost = PromptedReply.last(new ReplySpans(prompt.renderer(renderer), turns, text))
                            .map(reply -> losses(turns, text, reply.text())).orElse(lost);
                }
                lost.forEach((kind, words) -> losses.add(new Loss(sample.origin(), kind, words)));
            } catch (TemplateException refused) {
                return List.of(); // the encoder reports it
            }
        }
        return losses;
    }

    /**
     * The first lost words of each kind.
     *
     * @param trained the text that is encoded
     */
    private static Map<Kind, String> losses(List<Message> turns, RenderedText text, String trained) {
        List<Field> fields = text.sources().fields();
        Map<Integer, BitSet> written = new HashMap<>();
        Set<Integer> present = new HashSet<>();
        for (Piece piece : text.sources().pieces()) {
            written.computeIfAbsent(piece.field(), any -> new BitSet()).set(piece.from(),
                    piece.from() + piece.span().length());
            present.add(text.sources().message(piece));
        }
        int lastQuestion = IntStream.range(0, turns.size()).filter(i -> turns.get(i).role() == Role.USER).max()
                .orElse(-1);
        Map<Kind, String> losses = new EnumMap<>(Kind.class);
        for (int i = 0; i < fields.size(); i++) {
            Field field = fields.get(i);
            boolean reply = turns.get(field.message()).role() == Role.ASSISTANT;
            if (!reply && present.contains(field.message())) { continue; } // some templates read other fields
            Optional<Kind> kind = kind(field, reply, field.message() < lastQuestion);
            String words = missing(field.text(), written.getOrDefault(i, new BitSet()));
            if (kind.isPresent() && !words.isEmpty() && !trained.contains(words)) {
                losses.putIfAbsent(kind.get(), words);
            }
        }
        return losses;
    }

    private static Optional<Kind> kind(Field field, boolean reply, boolean earlier) {
        if (Message.REASONING_FIELDS.contains(field.name())
                || reply && ReplyFormat.DEFAULT.mentionsReasoning(field.text())) {
            return Optional.of(earlier ? Kind.EARLIER_REASONING : Kind.REASONING);
        }
        return switch (field.name()) {
            case "content" -> Optional.of(reply ? Kind.REPLY : Kind.PROMPT);
            case "tool_calls" -> Optional.of(Kind.CALL);
            default -> Optional.empty(); // other fields of a message are not for the model
        };
    }

    /** The first omitted part of a text that has words, without surrounding punctuation. */
    private static String missing(String text, BitSet written) {
        for (int from = written.nextClearBit(0); from < text.length();) {
            int next = written.nextSetBit(from);
            int end = next < 0 ? text.length() : next;
            String words = MARK.matcher(text.substring(from, end)).replaceAll(" ").strip();
            if (words.codePoints().anyMatch(Character::isLetterOrDigit)) { return words; }
            from = written.nextClearBit(end);
        }
        return "";
    }
}
