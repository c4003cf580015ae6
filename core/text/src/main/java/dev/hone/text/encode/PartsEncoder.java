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
import dev.hone.text.template.ReplySpans;
import dev.hone.text.tokenizer.TokenSpans;
import dev.hone.text.tokenizer.Tokenizer;
import org.jspecify.annotations.Nullable;

/** Converts a prompt and its answers to tokens, with a chat template if they are dialogues. */
record PartsEncoder(Tokenizer tokenizer, @Nullable ConversationRenderer renderer, PlainTokens plain) {
    /** The tokens of a prompt and its answers; the prompt has the same tokens before each answer. */
    Parts encode(Passage prompt, List<Passage> answers) {
        if (renderer != null && prompt instanceof Passage.Dialogue dialogue
                && answers.stream().allMatch(Passage.Dialogue.class::isInstance)) {
            return rendered(dialogue.messages(), answers.stream().map(Passage::messages).toList(),
                    dialogue.renderer(renderer));
        }
        String text = singleTurn(prompt, Role.USER);
        int[] ids = plain.prompt(text);
        return new Parts(ids, answers.stream().map(answer -> Parts.Answer.whole(
                plain.answer(plain.completion(text, ids, singleTurn(answer, Role.ASSISTANT))))).toList(), false);
    }

    /** @throws DataException if the passage has an image that the model cannot see */
    void requireSupport(Passage passage) {
        if (passage instanceof Passage.Plain(String text)) { ImageTokenizer.requireSupport(tokenizer, text); }
        passage.messages().forEach(message -> ImageTokenizer.requireSupport(tokenizer, message.content()));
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

    private Parts rendered(List<Message> prompt, List<List<Message>> answers, ConversationRenderer with) {
        Rendered texts = Rendered.of(prompt, answers, with);
        int[] ids = tokenizer.encode(texts.prompt());
        return new Parts(ids, IntStream.range(0, answers.size()).mapToObj(i -> answer(texts, i, ids)).toList(), false);
    }

    /** The tokens of an answer: the rest of the complete text if its tokens begin with those of the prompt. */
    private Parts.Answer answer(Rendered texts, int index, int[] promptIds) {
        String whole = texts.wholes().get(index).text();
        int from = texts.prompt().length();
        TokenSpans tokens = tokenizer.encodeWithSpans(whole);
        if (PlainTokens.startsWith(tokens.ids(), promptIds)) {
            float[] weight = new SpanWeights(whole, tokens, tokenizer.vocabulary()).of(texts.replies().get(index),
                    texts.marked());
            return new Parts.Answer(Arrays.copyOfRange(tokens.ids(), promptIds.length, tokens.size()),
                    Arrays.copyOfRange(weight, promptIds.length, weight.length));
        }
        String rest = whole.substring(from);
        List<Span> replies = texts.replies().get(index).stream()
                .map(span -> new Span(span.start() - from, span.end() - from)).toList();
        TokenSpans restTokens = tokenizer.encodeWithSpans(rest);
        float[] weight = new SpanWeights(rest, restTokens, tokenizer.vocabulary()).of(replies, texts.marked());
        if (weight.length > 0 && !replies.isEmpty() && replies.getFirst().start() < restTokens.ends()[0]) {
            weight[0] = 1; // it follows the prompt's last token
        }
        return new Parts.Answer(restTokens.ids(), weight);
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
                        + window + ", which leaves no room for the answer" + wayOut(), true);
            }
            int space = window - longest();
            if (prompt.length <= space) { return this; }
            if (space < 1) {
                throw new LeftOutException(
                        "the answer has " + longest() + " tokens and max_length is " + window
                                + ", which leaves no room for the prompt; answers are never truncated" + wayOut(),
                        true);
            }
            if (ImageTokens.any(prompt, 0, prompt.length - space + 1)) {
                throw LeftOutException.cutImage(prompt.length + longest(), window);
            }
            int[] kept = Arrays.copyOfRange(prompt, prompt.length - space, prompt.length);
            if (space > 1 && bos.isPresent() && prompt[0] == bos.getAsInt()) { kept[0] = prompt[0]; }
            return new Parts(kept, answers, true);
        }

        private static String wayOut() {
            return "; raise max_length if the model supports longer rows, shorten the text, or skip such rows with"
                    + " skip_long_rows: true";
        }

        /** The prompt with each answer; the answers share it. */
        Packed packed() {
            for (Answer answer : answers) {
                ImageTokens.clearWeights(answer.ids(), answer.weight());
                requireTrained(answer);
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
     * A prompt and its answers rendered by a chat template. The prompt ends where the answer's first word begins, so
     * that its text is the same for all answers.
     *
     * @param prompt common beginning of all texts
     * @param wholes text of the prompt with each answer
     * @param replies ranges of the assistant's text in each answer
     * @param marked whether the template marks them
     */
    record Rendered(String prompt, List<RenderedText> wholes, List<List<Span>> replies, boolean marked) {
        static Rendered of(List<Message> prompt, List<List<Message>> answers, ConversationRenderer renderer) {
            List<List<Message>> conversations = answers.stream()
                    .map(answer -> Stream.concat(prompt.stream(), answer.stream()).toList()).toList();
            List<RenderedText> wholes = conversations.stream().map(turns -> renderer.render(turns, false)).toList();
            List<ReplySpans> spans = IntStream.range(0, answers.size())
                    .mapToObj(i -> new ReplySpans(renderer, conversations.get(i), wholes.get(i))).toList();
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
            return new Rendered(start, wholes, spans.stream().map(
                    all -> all.from(prompt.size(), start.length()).stream().filter(span -> span.length() > 0).toList())
                    .toList(), renderer.marksGeneration());
        }
    }
}
