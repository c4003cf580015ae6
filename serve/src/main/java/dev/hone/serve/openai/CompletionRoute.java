package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.ReportedLogProbs;
import dev.hone.rollout.Token;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.chat.Reply;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.serve.EventStream;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/** {@code POST /v1/completions}: continues plain texts and returns log-probabilities of given tokens. */
final class CompletionRoute {
    private static final int MOST_PROMPTS = 2048;
    private static final int MOST_TOP = 20;
    private static final int USUAL_TOKENS = 16;

    private final ServedModels models;
    private final Answering answering;

    CompletionRoute(ServedModels models, Answering answering) {
        this.models = models;
        this.answering = answering;
    }

    /**
     * The parsed request.
     *
     * @param top number of top tokens at each position; -1 without log-probabilities
     * @param nothing whether the client requested no new tokens. The engine generates at least one, which is then
     *     removed
     */
    private record Wanted(LocalModel model, String id, String name, boolean echo, int top, boolean nothing,
            ReplyOptions options) {
        Map<String, Object> object(List<?> choices) {
            return Json.object("id", id, "object", "text_completion", "created", Instant.now().getEpochSecond(),
                    "model", name,
                    "choices", choices);
        }
    }

    Response answer(Request request) throws IOException, InterruptedException {
        Fields body = request.json();
        ServedModels.Served served = models.requested(body);
        if (body.text("suffix").filter(text -> !text.isEmpty()).isPresent()) {
            throw body.wrong("suffix", "no value: this server only continues texts");
        }
        long samples = body.whole("n", 1, GenerationFields.MOST_SAMPLES).orElse(1L);
        if (body.whole("best_of", 1, GenerationFields.MOST_SAMPLES).orElse(samples) != samples) {
            throw body.wrong("best_of", "the same number as n");
        }
        boolean echo = body.flag("echo").orElse(false);
        int top = body.whole("logprobs", 0, MOST_TOP).orElse(-1L).intValue();
        Wanted wanted = new Wanted(served.model(), "cmpl-" + UUID.randomUUID().toString().replace("-", ""),
                served.name(), echo, top,
                body.whole("max_tokens", 0, Integer.MAX_VALUE).equals(Optional.of(0L)),
                GenerationFields.options(body, "max_tokens", Optional.of(USUAL_TOKENS),
                        new ReportedLogProbs(echo && top >= 0, Math.max(0, top)),
                        served.adapter()));
        List<int[]> prompts = prompts(body, served.model());
        List<Replies> replies = new ArrayList<>();
        try {
            prompts.forEach(
                    prompt -> replies.add(Answering.begun(() -> served.model().complete(prompt, wanted.options))));
        } catch (RuntimeException refused) {
            replies.forEach(Replies::close);
            throw refused;
        }
        if (body.flag("stream").orElse(false)) {
            boolean usage = body.object("stream_options").flatMap(options -> options.flag("include_usage"))
                    .orElse(false);
            return Response.events(stream -> stream(stream, wanted, usage, replies));
        }
        SortedMap<Integer, Object> choices = new TreeMap<>();
        Map<Integer, List<Token>> read = new HashMap<>();
        AtomicInteger written = new AtomicInteger();
        return answering.whole(replies, (prompt, event) -> {
            switch (event) {
                case Replies.PromptRead known -> read.put(prompt, known.tokens());
                case Replies.Written _ -> {
                }
                case Replies.Finished finished -> {
                    int index = prompt * wanted.options.samples() + finished.sample();
                    written.addAndGet(finished.reply().tokens().size());
                    choices.put(index, choice(wanted, index, read.getOrDefault(prompt, List.of()), finished.reply()));
                }
            }
        }, () -> {
            Map<String, Object> answer = wanted.object(List.copyOf(choices.values()));
            answer.put("usage",
                    Answering.usage(prompts.stream().mapToInt(prompt -> prompt.length).sum(), written.get()));
            return answer;
        });
    }

    /** Parses the prompts: one or several texts, or one or several token lists. */
    private static List<int[]> prompts(Fields body, LocalModel model) {
        JsonNode prompt = body.node("prompt").orElseThrow(() -> body.missing("prompt"));
        boolean several = prompt.isArray() && !prompt.isEmpty() && !prompt.get(0).isNumber();
        List<JsonNode> all = several ? prompt.valueStream().toList() : List.of(prompt);
        if (all.size() > MOST_PROMPTS) { throw body.wrong("prompt", "at most " + MOST_PROMPTS + " prompts"); }
        return all.stream().map(each -> {
            if (each.isString()) { return model.tokenizer().encodeWithSpecialTokens(each.stringValue()); }
            if (!each.isArray() || each.isEmpty() || each.valueStream().anyMatch(id -> !id.isInt())) {
                throw body.wrong("prompt", "a text, a list of texts, a list of token ids or a list of such lists");
            }
            return each.valueStream().mapToInt(JsonNode::intValue).toArray();
        }).toList();
    }

    private static Map<String, Object> choice(Wanted wanted, int index, List<Token> prompt, Reply reply) {
        String before = wanted.echo
                ? wanted.model.tokenizer().decodeWithoutSpecialTokens(reply.rollout().promptIds())
                : "";
        List<Token> tokens = Stream.concat(prompt.stream(), wanted.nothing ? Stream.of() : reply.tokens().stream())
                .toList();
        return Json.object("index", index, "text", before + (wanted.nothing ? "" : reply.text()), "logprobs",
                wanted.top < 0 ? NullNode.instance : logProbs(wanted, tokens, 0), "finish_reason", reason(reply));
    }

    private static String reason(Reply reply) { return reply.end() == Reply.End.LENGTH ? "length" : "stop"; }

    private static Map<String, Object> logProbs(Wanted wanted, List<Token> tokens, int start) {
        List<String> texts = tokens.stream().map(token -> text(wanted, token.id())).toList();
        List<Integer> offsets = new ArrayList<>();
        int offset = start;
        for (String text : texts) {
            offsets.add(offset);
            offset += text.length();
        }
        return Json.object("tokens", texts, "token_logprobs",
                tokens.stream()
                        .map(token -> Float.isNaN(token.policyLogProb())
                                ? NullNode.instance
                                : (Object) Answering.logProb(token))
                        .toList(),
                "top_logprobs", tokens.stream().map(token -> top(wanted, token)).toList(), "text_offset", offsets);
    }

    private static String text(Wanted wanted, int id) {
        return new String(wanted.model.bytes(id), StandardCharsets.UTF_8);
    }

    /**
     * Returns the log-probabilities of the top tokens and the actual token by text. If two tokens have the same text,
     * the higher value counts.
     */
    private static Object top(Wanted wanted, Token token) {
        if (Float.isNaN(token.policyLogProb()) || wanted.top == 0) { return NullNode.instance; }
        Map<String, Float> top = new LinkedHashMap<>();
        for (int i = 0; i < token.topIds().length; i++) {
            top.merge(text(wanted, token.topIds()[i]), token.topLogProbs()[i], Math::max);
        }
        top.merge(text(wanted, token.id()), Answering.logProb(token), Math::max);
        return top;
    }

    private void stream(EventStream stream, Wanted wanted, boolean usage, List<Replies> replies) throws IOException {
        AtomicInteger written = new AtomicInteger();
        Map<Integer, List<Token>> held = new HashMap<>();
        answering.stream(stream, replies, (prompt, event) -> {
            int index = prompt * wanted.options.samples() + event.sample();
            List<Token> tokens = held.computeIfAbsent(index, any -> new ArrayList<>());
            try {
                switch (event) {
                    case Replies.PromptRead known -> tokens.addAll(known.tokens());
                    case Replies.Written piece -> {
                        tokens.add(piece.token());
                        if (!piece.text().isEmpty() && !wanted.nothing) {
                            send(stream, wanted, index, piece.text(), tokens, NullNode.instance);
                        }
                    }
                    case Replies.Finished finished -> {
                        written.addAndGet(finished.reply().tokens().size());
                        send(stream, wanted, index, wanted.nothing ? "" : finished.text(), tokens,
                                reason(finished.reply()));
                    }
                }
            } catch (IOException gone) {
                throw new UncheckedIOException(gone);
            }
        });
        if (!replies.stream().allMatch(Replies::isDone)) { return; }
        if (usage) {
            Map<String, Object> last = wanted.object(List.of());
            last.put("usage", Answering.usage(replies.stream().mapToInt(Replies::promptTokens).sum(), written.get()));
            stream.send(last);
        }
        stream.done();
    }

    private static void send(EventStream stream, Wanted wanted, int index, String text, List<Token> tokens,
            Object reason) throws IOException {
        stream.send(wanted.object(List.of(Json.object("index", index, "text", text, "logprobs",
                wanted.top < 0 ? NullNode.instance : logProbs(wanted, List.copyOf(tokens), 0), "finish_reason",
                reason))));
        tokens.clear();
    }
}
