package dev.hone.text.encode;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Role;
import dev.hone.text.Span;
import dev.hone.text.data.Passage;
import dev.hone.text.image.ImageTokenizer;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.template.PromptedReply;
import dev.hone.text.template.ReplySpans;
import dev.hone.text.tokenizer.TokenSpans;
import dev.hone.text.tokenizer.Tokenizer;
import org.jspecify.annotations.Nullable;

/**
 * Converts a prompt and its answers to tokens, with a chat template if they are dialogues.
 *
 * @param generates whether a reply follows the tokens of its generation prompt. A model that scores reads the whole
 *        conversation, as the template writes it.
 */
record PartsEncoder(Tokenizer tokenizer, @Nullable ConversationRenderer renderer, PlainTokens plain, boolean generates) {
    /** Texts that end a token, which can precede a continuation. Without one, some tokenizers add a blank. */
    private static final List<String> ANCHORS = List.of("0", "\n");

    /**
     * The tokens of a prompt and its answers; the prompt has the same tokens before each answer.
     *
     * @param wholeText see {@link ScorerInput}
     */
    Parts encode(Passage prompt, List<Passage> answers, boolean wholeText) {
        if (renderer != null && prompt instanceof Passage.Dialogue dialogue
                && answers.stream().allMatch(Passage.Dialogue.class::isInstance)) {
            return rendered(dialogue.messages(), answers.stream().map(Passage::messages).toList(),
                    dialogue.renderer(renderer), wholeText);
        }
        String text = singleTurn(prompt, Role.USER);
        int[] ids = plain.prompt(text);
        return new Parts(ids, answers.stream().map(answer -> Parts.Answer.whole(
                plain.answer(plain.completion(text, ids, singleTurn(answer, Role.ASSISTANT))))).toList(), false);
    }

    /** The tokens of a prompt and its answers in a {@link ScorerInput#frame}, without the tokenizer's special tokens. */
    Parts framed(String frame, Passage prompt, List<Passage> answers) {
        int place = frame.indexOf(ScorerInput.ANSWER);
        String start = frame.substring(0, place).replace(ScorerInput.PROMPT, prompt.text());
        String end = frame.substring(place + ScorerInput.ANSWER.length());
        List<String> texts = answers.stream().map(answer -> start + answer.text() + end).toList();
        return wholes(new Rendered(start, texts,
                texts.stream().map(text -> List.of(new Span(start.length(), text.length()))).toList(), true),
                tokenizer.encode(start));
    }

    /** @throws DataException if the passage has an image that the model cannot see */
    void requireSupport(Passage passage) {
        Tokenizer source = tokenizer instanceof WindowTokenizer window ? window.source() : tokenizer;
        if (passage instanceof Passage.Plain(String text)) { ImageTokenizer.requireSupport(source, text); }
        passage.messages().forEach(message -> ImageTokenizer.requireSupport(source, message.content()));
    }

    /** A text, or the only message of a dialogue. Several messages and tools need a template. */
    private static String singleTurn(Passage passage, Role role) {
        List<Message> turns = passage.messages();
        List<?> tools = passage instanceof Passage.Dialogue dialogue ? dialogue.tools() : List.of();
        if (turns.size() > 1 || turns.size() == 1 && turns.getFirst().role() != role || !tools.isEmpty()) {
            throw new DataException((role == Role.USER ? "a prompt of " : "an answer of ") + turns.size() + " turns ("
                    + turns.stream().map(turn -> turn.role().text()).limit(8).collect(Collectors.joining(", ")) + ")"
                    + (tools.isEmpty() ? "" : " with " + tools.size() + " tools")
                    + " needs a chat template: expected a single text, or a template such as "
                    + String.join(", ", ChatTemplate.names()) + " in chat_template");
        }
        return passage.text();
    }

    private Parts rendered(List<Message> prompt, List<List<Message>> answers, ConversationRenderer with,
            boolean wholeText) {
        Rendered texts = Rendered.of(prompt, answers, with, generates);
        int[] ids = tokenizer.encode(texts.prompt());
        if (wholeText) { return wholes(texts, ids); }
        return new Parts(ids, IntStream.range(0, answers.size()).mapToObj(i -> answer(texts, i, ids)).toList(), false);
    }

    /** Keeps the tokens of each complete text. The prompt ends before the first token that an answer changes. */
    private Parts wholes(Rendered texts, int[] promptIds) {
        List<Encoded> wholes = IntStream.range(0, texts.wholes().size())
                .mapToObj(i -> weighted(texts.wholes().get(i), texts.replies().get(i), texts.marked())).toList();
        int common = wholes.stream().mapToInt(whole -> Arrays.mismatch(promptIds, whole.ids())).filter(at -> at >= 0)
                .min().orElse(promptIds.length);
        return new Parts(Arrays.copyOf(promptIds, common),
                wholes.stream().map(whole -> Parts.Answer.after(common, whole)).toList(), false);
    }

    /** The tokens of an answer: the rest of the complete text if its tokens begin with those of the prompt. */
    private Parts.Answer answer(Rendered texts, int index, int[] promptIds) {
        String text = texts.wholes().get(index);
        List<Span> replies = texts.replies().get(index);
        Encoded whole = weighted(text, replies, texts.marked());
        return PlainTokens.startsWith(whole.ids(), promptIds)
                ? Parts.Answer.after(promptIds.length, whole)
                : rest(text, texts.prompt().length(), replies, texts.marked());
    }

    /**
     * The tokens of a conversation, which begin with the tokens of a reply's prompt.
     *
     * @param rendered the trained ranges of the conversation as the template has written it
     */
    Encoded continued(PromptedReply reply, List<Span> rendered, boolean marked) {
        String text = reply.text();
        List<Span> spans = reply.spans(rendered);
        Encoded whole = weighted(text, spans, marked);
        if (PlainTokens.startsWith(whole.ids(), tokenizer.encode(reply.prompt()))) { return whole; }
        Encoded prompt = weighted(reply.prompt(), spans, marked);
        Parts.Answer rest = rest(text, reply.prompt().length(), spans, marked);
        int[] ids = PlainTokens.concat(prompt.ids(), rest.ids());
        float[] weight = Arrays.copyOf(prompt.weight(), ids.length);
        System.arraycopy(rest.weight(), 0, weight, prompt.length(), rest.weight().length);
        return new Encoded(ids, weight);
    }

    /** The tokens of a text, with weight 1 in some ranges; see {@link SpanWeights}. */
    Encoded weighted(String text, List<Span> spans, boolean marked) {
        TokenSpans tokens = tokenizer.encodeWithSpans(text);
        return new Encoded(tokens.ids(), new SpanWeights(text, tokens, tokenizer.vocabulary()).of(spans, marked));
    }

    /** Tokenizes the text after a prompt separately, because a token of the whole text crosses the boundary. */
    private Parts.Answer rest(String text, int from, List<Span> spans, boolean marked) {
        String rest = text.substring(from);
        for (String anchor : generates ? ANCHORS : List.<String>of()) {
            int[] before = tokenizer.encode(anchor);
            Encoded anchored = weighted(anchor + rest, moved(spans, from, anchor.length()), marked);
            if (before.length > 0 && PlainTokens.startsWith(anchored.ids(), before)) {
                return Parts.Answer.after(before.length, anchored);
            }
        }
        List<Span> replies = moved(spans, from, 0);
        TokenSpans tokens = tokenizer.encodeWithSpans(rest);
        float[] weight = new SpanWeights(rest, tokens, tokenizer.vocabulary()).of(replies, marked);
        if (weight.length > 0 && !replies.isEmpty() && replies.getFirst().start() < tokens.ends()[0]) {
            weight[0] = 1; // it follows the prompt's last token
        }
        return new Parts.Answer(tokens.ids(), weight);
    }

    /** The parts of ranges after an index, moved so that this index becomes another one. */
    private static List<Span> moved(List<Span> spans, int from, int to) {
        return spans.stream().filter(span -> span.end() > from)
                .map(span -> new Span(Math.max(from, span.start()) - from + to, span.end() - from + to)).toList();
    }

    /** Plain text with the tokenizer's begin token. */
    int[] promptAlone(Passage prompt) {
        return renderer != null && prompt instanceof Passage.Dialogue dialogue
                ? tokenizer.encode(dialogue.renderer(renderer).render(dialogue.messages(), true).text())
                : plain.prompt(singleTurn(prompt, Role.USER));
    }

    /**
     * The separate tokens of a prompt and its answers.
     *
     * @param prompt tokens of the prompt
     * @param answers the answers
     * @param shortened whether the prompt was truncated
     */
    record Parts(int[] prompt, List<Answer> answers, boolean shortened) {
        Parts { answers = List.copyOf(answers); }

        /**
         * @param ids [T] tokens after the prompt
         * @param weight [T] weight of each token in the loss
         */
        public record Answer(int[] ids, float[] weight) {
            /** The tokens of a text without its first ones. */
            static Answer after(int tokens, Encoded text) {
                return new Answer(Arrays.copyOfRange(text.ids(), tokens, text.length()),
                        Arrays.copyOfRange(text.weight(), tokens, text.length()));
            }

            /** This answer with another end, whose new tokens have weight 1. */
            Answer endingAs(int[] changed) {
                float[] weights = Arrays.copyOf(weight, changed.length);
                int same = Arrays.mismatch(ids, changed);
                if (same >= 0) { Arrays.fill(weights, same, weights.length, 1); }
                return new Answer(changed, weights);
            }

            static Answer whole(int[] ids) {
                float[] weight = new float[ids.length];
                Arrays.fill(weight, 1);
                return new Answer(ids, weight);
            }
        }

        private int longest() { return answers.stream().mapToInt(answer -> answer.ids().length).max().orElse(0); }

        /**
         * Fits the parts into the maximum length: the prompt is truncated at its start, after its begin token, until
         * the longest answer fits.
         *
         * @throws LeftOutException if the prompt alone is too long, or if an answer leaves no room for it
         */
        Parts fitted(int window, OptionalInt bos) {
            if (prompt.length >= window) {
                throw new LeftOutException("the prompt has " + prompt.length + " tokens and max_length is "
                        + window + ", which leaves no room for the answer" + LeftOutException.WAY_OUT, true);
            }
            int space = window - longest();
            if (prompt.length <= space) { return this; }
            if (space < 1) {
                throw new LeftOutException(
                        "the answer has " + longest() + " tokens and max_length is " + window
                                + ", which leaves no room for the prompt; answers are never truncated"
                                + LeftOutException.WAY_OUT,
                        true);
            }
            if (ImageTokens.any(prompt, 0, prompt.length - space + 1)) {
                throw LeftOutException.cutImage(prompt.length + longest(), window);
            }
            int[] kept = Arrays.copyOfRange(prompt, prompt.length - space, prompt.length);
            if (space > 1 && bos.isPresent() && prompt[0] == bos.getAsInt()) { kept[0] = prompt[0]; }
            return new Parts(kept, answers, true);
        }

        /**
         * The prompt with each answer; the answers share it.
         *
         * @param acceptsOneToken whether a row of one token is usable: it has a score, but nothing to predict
         */
        Packed packed(boolean acceptsOneToken) {
            for (Answer answer : answers) {
                ImageTokens.clearWeights(answer.ids(), answer.weight());
                if (!acceptsOneToken || prompt.length > 0 || answer.ids().length != 1) { requireTrained(answer); }
            }
            return Packer.family(prompt, answers.stream().map(Answer::ids).toList(),
                    answers.stream().map(Answer::weight).toList());
        }

        private void requireTrained(Answer answer) {
            for (int i = prompt.length == 0 ? 1 : 0; i < answer.ids().length; i++) {
                if (answer.weight()[i] > 0) { return; }
            }
            throw new DataException("the answer has no trained token (" + prompt.length + " tokens of prompt, "
                    + answer.ids().length + " of the answer): expected an answer with text");
        }
    }

    /**
     * A prompt and its answers rendered by a chat template. The prompt is the generation prompt if all answers
     * can continue it. Otherwise it ends where the answers begin to differ.
     *
     * @param prompt common beginning of all texts
     * @param wholes text of the prompt with each answer
     * @param replies ranges of the assistant's text in each answer
     * @param marked whether the template marks them
     */
    record Rendered(String prompt, List<String> wholes, List<List<Span>> replies, boolean marked) {
        static Rendered of(List<Message> prompt, List<List<Message>> answers, ConversationRenderer renderer,
                boolean generates) {
            List<List<Message>> conversations = answers.stream()
                    .map(answer -> Stream.concat(prompt.stream(), answer.stream()).toList()).toList();
            List<RenderedText> wholes = conversations.stream().map(turns -> renderer.render(turns, false)).toList();
            List<ReplySpans> spans = IntStream.range(0, answers.size())
                    .mapToObj(i -> new ReplySpans(renderer, conversations.get(i), wholes.get(i))).toList();
            List<PromptedReply> prompted = generates
                    ? spans.stream().flatMap(whole -> PromptedReply.of(whole, prompt.size()).stream()).toList()
                    : List.of();
            if (!prompted.isEmpty() && prompted.size() == answers.size()) { return of(prompted, spans, prompt.size()); }
            boolean replies = answers.stream().allMatch(answer -> answer.getFirst().role() == Role.ASSISTANT);
            List<Supplier<String>> candidates = new ArrayList<>(); // each requires a rendering
            if (!prompt.isEmpty()) { candidates.add(() -> renderer.render(prompt, replies).text()); }
            if (replies) {
                candidates.add(() -> ReplySpans.opening(spans, prompt.size()));
            } else if (prompt.isEmpty()) { candidates.add(() -> ""); }
            String start = candidates.stream().map(Supplier::get)
                    .filter(text -> wholes.stream().allMatch(whole -> whole.text().startsWith(text))).findFirst()
                    .orElseThrow(() -> new DataException(
                            "the chat template writes the prompt differently for different answers, so the prompt"
                                    + " cannot be separated; choose another template with chat_template, in which later messages do not"
                                    + " change earlier text"));
            return new Rendered(start, wholes.stream().map(RenderedText::text).toList(), spans.stream().map(
                    all -> all.from(prompt.size(), start.length()).stream().filter(span -> span.length() > 0).toList())
                    .toList(), renderer.marksGeneration());
        }

        /** @param first index of the first message of each answer */
        private static Rendered of(List<PromptedReply> answers, List<ReplySpans> conversations, int first) {
            String prompt = answers.getFirst().prompt();
            List<List<Span>> replies = new ArrayList<>();
            for (int i = 0; i < answers.size(); i++) {
                List<Span> spans = answers.get(i).spans(conversations.get(i).from(first, 0));
                replies.add(moved(spans, prompt.length(), prompt.length()).stream().filter(span -> span.length() > 0)
                        .toList());
            }
            return new Rendered(prompt, answers.stream().map(PromptedReply::text).toList(), replies,
                    conversations.getFirst().renderer().marksGeneration());
        }
    }
}
