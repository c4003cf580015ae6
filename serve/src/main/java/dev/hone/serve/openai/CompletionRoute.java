package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.PromptTooLongException;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.serve.ApiException;
import dev.hone.serve.EventStream;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import tools.jackson.databind.JsonNode;

/** {@code POST /v1/completions}: continues plain texts and returns log-probabilities of given tokens. */
final class CompletionRoute {
    private static final int MOST_PROMPTS = 2048;
    private static final int USUAL_TOKENS = 16;
    private static final Set<String> FIELDS = Set.of("prompt", "max_tokens", "n", "best_of", "echo", "logprobs",
            "add_special_tokens", "return_token_ids", "prompt_logprobs", "return_tokens_as_token_ids",
            "return_weight_versions", "vllm_xargs");

    private final ServedModels models;
    private final Answering answering;

    CompletionRoute(ServedModels models, Answering answering) {
        this.models = models;
        this.answering = answering;
    }

    /** The replies to a request, and their choices in the order of prompts and samples. */
    private record Answer(String id, String model, List<Replies> replies, List<CompletionChoice> choices) {
        CompletionChoice choice(int prompt, Replies.Event event) {
            return choices.get(prompt * (choices.size() / replies.size()) + event.sample());
        }

        Map<String, Object> object(List<?> content) {
            return Json.object("id", id, "object", "text_completion", "created", Instant.now().getEpochSecond(),
                    "model", model, "choices", content);
        }

        Map<String, Object> withUsage(List<?> content) {
            Map<String, Object> object = object(content);
            object.put("usage", Answering.usage(replies.stream().mapToInt(Replies::promptTokens).sum(),
                    choices.stream().mapToInt(CompletionChoice::generated).sum()
                            + replies.stream().mapToInt(Replies::discardedTokens).sum()));
            return object;
        }
    }

    Response answer(Request request) throws IOException, InterruptedException {
        Fields body = request.json();
        GenerationFields.requireKnown(body, FIELDS);
        boolean streams = body.flag("stream").orElse(false);
        boolean usage = GenerationFields.streamsUsage(body);
        Answer answer = begin(body, models.requested(body));
        if (streams) { return Answering.events(answer.replies, stream -> stream(stream, answer, usage)); }
        return answering.whole(answer.replies, (prompt, event) -> answer.choice(prompt, event).add(event),
                () -> answer.withUsage(answer.choices.stream().map(CompletionChoice::take).toList()));
    }

    private static Answer begin(Fields body, ServedModels.Served served) {
        long samples = body.whole("n", 1, GenerationFields.MOST_SAMPLES).orElse(1L);
        if (body.whole("best_of", 1, GenerationFields.MOST_SAMPLES).orElse(samples) != samples) {
            throw body.wrong("best_of", "the same number as n, because the server was started without --reward_model");
        }
        CompletionChoice.Form form = new CompletionChoice.Form(served.model(), body.flag("echo").orElse(false),
                body.whole("logprobs", 0, ChatBody.MOST_TOP).map(Long::intValue),
                body.whole("prompt_logprobs", 0, ChatBody.MOST_TOP).map(Long::intValue),
                body.flag("return_token_ids").orElse(false), body.flag("return_tokens_as_token_ids").orElse(false),
                body.whole("max_tokens", 0, Integer.MAX_VALUE).equals(Optional.of(0L)),
                body.flag("return_weight_versions").orElse(false));
        ReplyOptions options = GenerationFields.options(body, "max_tokens", Optional.of(USUAL_TOKENS), form.reported(),
                served.adapter());
        Optional<Draw> draw = body.object("vllm_xargs").flatMap(Draw::of);
        List<Replies> replies = new ArrayList<>();
        List<CompletionChoice> choices = new ArrayList<>();
        try {
            for (int[] prompt : prompts(body, served.model())) {
                replies.add(Answering.begun(() -> draw.isPresent()
                        ? served.model().complete(prompt, options.withSeed(draw.get().seed), draw.get().key)
                        : served.model().complete(prompt, options)));
                for (int sample = 0; sample < samples; sample++) {
                    choices.add(Answering.begun(() -> new CompletionChoice(form, choices.size(), prompt)));
                }
            }
        } catch (RuntimeException refused) {
            replies.forEach(Replies::close);
            throw refused;
        }
        return new Answer("cmpl-" + UUID.randomUUID().toString().replace("-", ""), served.name(), replies, choices);
    }

    /** The random numbers of a training run, with which the server samples the same tokens as the run would. */
    private record Draw(long seed, DrawKey key) {
        static Optional<Draw> of(Fields extra) {
            extra.requireOnly(Set.of("hone_draw"), Map.of());
            if (!extra.has("hone_draw")) { return Optional.empty(); }
            List<JsonNode> all = extra.items("hone_draw");
            if (all.size() != 4 || !all.getFirst().canConvertToLong()
                    || !all.stream().skip(1).allMatch(JsonNode::isInt)) {
                throw extra.wrong("hone_draw", "four whole numbers: seed, prompt, sample and tokens drawn so far");
            }
            return Optional.of(new Draw(all.getFirst().longValue(),
                    new DrawKey(all.get(1).intValue(), all.get(2).intValue(), all.get(3).intValue())));
        }
    }

    /** Parses the prompts: one or several texts, or one or several token lists. */
    private static List<int[]> prompts(Fields body, LocalModel model) {
        JsonNode prompt = body.node("prompt").orElseThrow(() -> body.missing("prompt"));
        boolean several = prompt.isArray() && !prompt.isEmpty() && !prompt.get(0).isNumber();
        List<JsonNode> all = several ? prompt.valueStream().toList() : List.of(prompt);
        if (all.size() > MOST_PROMPTS) { throw body.wrong("prompt", "at most " + MOST_PROMPTS + " prompts"); }
        return all.stream().map(each -> {
            if (each.isString()) { return fitting(TokenRoutes.encode(body, model, each.stringValue()), model); }
            if (!each.isArray() || each.isEmpty() || each.valueStream().anyMatch(id -> !id.isInt())) {
                throw body.wrong("prompt", "a text, a list of texts, a list of token ids or a list of such lists");
            }
            return each.valueStream().mapToInt(JsonNode::intValue).toArray();
        }).toList();
    }

    /** Refuses a long prompt before the next ones are tokenized. */
    private static int[] fitting(int[] ids, LocalModel model) {
        return Answering.begun(() -> {
            if (ids.length > model.positions()) { throw new PromptTooLongException(ids.length, model.positions()); }
            return ids;
        });
    }

    private void stream(EventStream stream, Answer answer, boolean usage) throws IOException {
        Optional<ApiException> failure = answering.stream(stream, answer.replies, (prompt, event) -> {
            CompletionChoice choice = answer.choice(prompt, event);
            if (choice.add(event)) { stream.send(answer.object(List.of(choice.take()))); }
        });
        if (failure.isPresent()) {
            stream.fail(failure.get());
            return;
        }
        if (usage) { stream.send(answer.withUsage(List.of())); }
        stream.done();
    }
}
