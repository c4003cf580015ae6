package dev.hone.environment;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Span;
import dev.hone.text.TemplateException;
import dev.hone.text.TextSources;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes the turns between two replies. The chat template renders the whole conversation, but only the text after the
 * last reply is encoded. The tokens before it stay as they were sampled.
 */
public final class TurnWriter {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Vocabulary vocabulary;
    private final ConversationRenderer renderer;
    private final Encoder encoder;
    private final Set<Integer> ends;

    /** Encodes the end of a rendered conversation. */
    @FunctionalInterface
    public interface Encoder {
        /** @param from index of the first character */
        int[] encode(RenderedText text, List<Message> messages, int from);
    }

    /** @param ends tokens that end a reply */
    TurnWriter(Tokenizer tokenizer, ChatTemplate template, List<?> tools, Set<Integer> ends) {
        this(tokenizer.vocabulary(), ConversationRenderer.ofTexts(template).withTools(tools),
                (text, messages, from) -> tokenizer.encode(text.text().substring(from)), ends);
    }

    /** @param ends tokens that end a reply */
    public TurnWriter(Vocabulary vocabulary, ConversationRenderer renderer, Encoder encoder, Set<Integer> ends) {
        this.vocabulary = vocabulary;
        this.renderer = renderer;
        this.encoder = encoder;
        this.ends = ends;
    }

    /** The tokens of a prompt, with the beginning of a reply. */
    int[] prompt(List<Message> messages) { return encoder.encode(renderer.render(messages, true), messages, 0); }

    /**
     * The tokens between the last reply and the next one.
     *
     * @param before the conversation including the last reply
     * @param added turns after it
     * @param last the last sampled token
     */
    public int[] between(List<Message> before, List<Message> added, int last) {
        TemplateException failure = null;
        for (UnaryOperator<List<Message>> form : FORMS) {
            List<Message> read = form.apply(before);
            List<Message> all = Stream.concat(read.stream(), form.apply(added).stream()).toList();
            try {
                RenderedText text = renderer.render(all, true);
                OptionalInt begin = first(text, read.size());
                if (begin.isPresent()) {
                    return encoder.encode(text, all, start(text, read.size(), begin.getAsInt(), last));
                }
            } catch (TemplateException refused) {
                failure = failure == null ? refused : failure;
            }
        }
        TemplateException refusal = new TemplateException("the chat template writes no "
                + added.getFirst().role().text()
                + " message after a reply, which tools and environments need: choose another one with chat_template");
        if (failure != null) { refusal.initCause(failure); }
        throw refusal;
    }

    /** Forms of a conversation, from the usual one to those for templates that reject it. */
    private static final List<UnaryOperator<List<Message>>> FORMS = List.of(messages -> messages,
            messages -> messages.stream().map(TurnWriter::argumentsAsText).toList(), TurnWriter::withoutTools);

    /**
     * A conversation for templates without tools: the user passes the results on, all of a turn in one message, and each
     * reply has a text. The text is never encoded, because the model has already written it.
     */
    private static List<Message> withoutTools(List<Message> messages) {
        return Episode.joined(List.of(), messages.stream().map(message -> switch (message.role()) {
            case TOOL -> Message.user("<tool_response>\n" + message.content() + "\n</tool_response>");
            case ASSISTANT -> Message.assistant(message.content().isBlank() ? "(call)" : message.content());
            default -> message;
        }).toList());
    }

    /** Some templates concatenate the arguments, which must be text then. */
    private static Message argumentsAsText(Message message) {
        return message.withArgumentsAsText(JSON::writeValueAsString);
    }

    /** The first character of the new messages' words; empty if the template does not write them. */
    private static OptionalInt first(RenderedText text, int message) {
        return text.sources().pieces().stream().filter(piece -> text.sources().message(piece) >= message)
                .map(TextSources.Piece::span).mapToInt(Span::start).min();
    }

    /**
     * The first character after the last reply. Its end is the last end token before the new words: the template's text
     * between them has one, except for a few templates.
     */
    private int start(RenderedText text, int message, int begin, int last) {
        OptionalInt sampled = ends.contains(last) ? OptionalInt.of(last) : OptionalInt.empty();
        int from = 0;
        for (int place : wordsBefore(text, message, begin)) {
            from = Math.max(from, place);
            String gap = text.text().substring(place, begin);
            Optional<Span> end = sampled.stream().mapToObj(id -> last(gap, Set.of(id))).flatMap(Optional::stream)
                    .findFirst().or(() -> last(gap, ends));
            if (end.isPresent()) { // a reply without an end token gets the template's
                return place + (sampled.isPresent() ? end.get().end() : end.get().start());
            }
        }
        return from;
    }

    /**
     * Where words of the last reply end, the last ones first. Some templates repeat the name of its tool next to the
     * result. If they write nothing of the reply: where the message before it ends.
     */
    private static int[] wordsBefore(RenderedText text, int message, int begin) {
        NavigableMap<Integer, Integer> owners = new TreeMap<>(Comparator.reverseOrder());
        text.sources().pieces().stream().filter(piece -> piece.span().end() <= begin)
                .forEach(piece -> owners.put(piece.span().end(), text.sources().message(piece)));
        int[] previousEnds = owners.entrySet().stream().filter(each -> each.getValue() == message - 1)
                .mapToInt(Map.Entry::getKey).toArray();
        return previousEnds.length > 0
                ? previousEnds
                : new int[]{owners.entrySet().stream().filter(each -> each.getValue() < message)
                        .mapToInt(Map.Entry::getKey).findFirst().orElse(0)};
    }

    /** The last of some tokens in a text. */
    private Optional<Span> last(String text, Set<Integer> tokens) {
        return tokens.stream().map(id -> vocabulary.token(id).orElse("")).filter(name -> !name.isEmpty())
                .filter(text::contains)
                .map(name -> new Span(text.lastIndexOf(name), text.lastIndexOf(name) + name.length()))
                .max(Comparator.comparingInt(Span::start));
    }
}
