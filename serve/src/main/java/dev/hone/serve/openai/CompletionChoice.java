package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.ReportedLogProbs;
import dev.hone.rollout.Token;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.chat.Reply;
import dev.hone.serve.Json;
import dev.hone.text.tokenizer.StreamDecoder;
import tools.jackson.databind.node.NullNode;

/** Collects one choice of a text completion. A stream takes it in pieces, another answer as a whole. */
final class CompletionChoice {
    private final Form form;
    private final int index;
    private final StringBuilder text = new StringBuilder();
    private final List<Token> tokens = new ArrayList<>();
    /** For each of these tokens, the number of characters before it in the whole text of the choice. */
    private final List<Integer> offsets = new ArrayList<>();
    private final List<Integer> ids = new ArrayList<>();
    /** The label of the weights for each new token, if the request wants them. */
    private final List<String> labels = new ArrayList<>();
    private List<Token> read = List.of();
    private StreamDecoder decoder;
    private int characters;
    private int generated;
    private Optional<String> reason = Optional.empty();

    /**
     * What a request wants to see.
     *
     * @param top number of alternatives in {@code logprobs}; empty without this field
     * @param promptTop the same for vLLM's {@code prompt_logprobs}
     * @param numbered whether tokens are named {@code token_id:N}
     * @param nothing whether it wants no new tokens. The engine generates at least one, which is then left out.
     * @param versions whether it wants the labels of the weights that have sampled the tokens
     */
    record Form(LocalModel model, boolean echo, Optional<Integer> top, Optional<Integer> promptTop, boolean ids,
            boolean numbered, boolean nothing, boolean versions) {
        boolean logProbs() { return top.isPresent(); }

        ReportedLogProbs reported() {
            return new ReportedLogProbs(echo && logProbs() || promptTop.isPresent(),
                    Math.max(top.orElse(0), promptTop.orElse(0)));
        }
    }

    CompletionChoice(Form form, int index, int[] prompt) {
        this.form = form;
        this.index = index;
        this.decoder = new StreamDecoder(form.model.tokenizer());
        if (form.echo) { text.append(form.model.tokenizer().decodeWithoutSpecialTokens(prompt)); }
    }

    /** The number of new tokens. */
    int generated() { return generated; }

    /** Adds an event, and returns whether it has new text or ends the choice. */
    boolean add(Replies.Event event) {
        switch (event) {
            case Replies.PromptRead prompt -> {
                if (form.promptTop.isPresent()) { read = prompt.tokens(); }
                if (form.echo) { prompt.tokens().forEach(this::add); }
                characters = text.codePointCount(0, text.length());
                decoder = new StreamDecoder(form.model.tokenizer()); // the reply is decoded without the prompt
                return false;
            }
            case Replies.Written written -> {
                if (form.nothing) { return false; }
                generated++;
                ids.add(written.token().id());
                if (form.versions) { labels.add(form.model.label(written.token().version())); }
                add(written.token());
                text.append(written.text());
                return !written.text().isEmpty();
            }
            case Replies.Finished finished -> {
                text.append(form.nothing ? "" : finished.text());
                reason = Optional.of(form.nothing || finished.reply().end() == Reply.End.LENGTH ? "length" : "stop");
                return true;
            }
        }
    }

    private void add(Token token) {
        tokens.add(token);
        offsets.add(characters);
        if (form.logProbs() && token.id() < form.model.tokenizer().vocabulary().size()) {
            String piece = decoder.next(token.id());
            characters += piece.codePointCount(0, piece.length());
        }
    }

    /** Returns everything that was added since the last call. */
    Map<String, Object> take() {
        Map<String, Object> choice = Json.object("index", index, "text", text.toString(), "logprobs",
                form.logProbs() ? logProbs() : NullNode.instance, "finish_reason", Json.orNull(reason));
        if (form.ids) { choice.put("token_ids", List.copyOf(ids)); }
        if (form.versions && reason.isPresent()) { choice.put("weight_versions", spans()); }
        if (!read.isEmpty()) {
            choice.put("prompt_logprobs", read.stream().map(token -> known(token, byId(token))).toList());
        }
        read = List.of();
        ids.clear();
        text.setLength(0);
        tokens.clear();
        offsets.clear();
        return choice;
    }

    /** The ranges of new tokens with the same label, as vLLM returns them. */
    private List<Map<String, Object>> spans() {
        List<Map<String, Object>> spans = new ArrayList<>();
        int start = 0;
        for (int end = 1; end <= labels.size(); end++) {
            if (end == labels.size() || !labels.get(end).equals(labels.get(start))) {
                spans.add(Json.object("version", labels.get(start), "start", start, "end", end));
                start = end;
            }
        }
        return spans;
    }

    private Map<String, Object> logProbs() {
        return Json.object("tokens", tokens.stream().map(token -> text(token.id())).toList(), "token_logprobs",
                tokens.stream().map(token -> known(token, Answering.logProb(token))).toList(), "top_logprobs",
                tokens.stream().map(token -> known(token, top(token))).toList(), "text_offset", List.copyOf(offsets));
    }

    /** The first token of a prompt and the tokens of images have no log-probability. */
    private static Object known(Token token, Object value) {
        return Float.isNaN(token.policyLogProb()) ? NullNode.instance : value;
    }

    private String text(int id) { return form.numbered ? "token_id:" + id : decoded(id); }

    private String decoded(int id) { return new String(form.model.bytes(id), StandardCharsets.UTF_8); }

    /** The top tokens and the actual token of a position in the prompt. */
    private Map<Integer, Object> byId(Token token) {
        Map<Integer, Object> entries = new LinkedHashMap<>();
        for (int i = 0; i < Math.min(form.promptTop.orElse(0), token.topIds().length); i++) {
            entries.put(token.topIds()[i], Json.object("logprob", token.topLogProbs()[i], "rank", i + 1,
                    "decoded_token", decoded(token.topIds()[i])));
        }
        entries.putIfAbsent(token.id(),
                Json.object("logprob", Answering.logProb(token), "decoded_token", decoded(token.id())));
        return entries;
    }

    /**
     * Returns the log-probabilities of the top tokens and the actual token by text. If two tokens have the same text,
     * the higher value counts.
     */
    private Map<String, Float> top(Token token) {
        Map<String, Float> top = new LinkedHashMap<>();
        for (int i = 0; i < Math.min(form.top.orElse(0), token.topIds().length); i++) {
            top.merge(text(token.topIds()[i]), token.topLogProbs()[i], Math::max);
        }
        top.merge(text(token.id()), Answering.logProb(token), Math::max);
        return top;
    }
}
