package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import dev.hone.text.tokenizer.Vocabulary;
import tools.jackson.databind.JsonNode;

/** Routes for tokenising and detokenising text. Evaluation tools expect them without {@code /v1}. */
final class TokenRoutes {
    private static final int MOST_IDS = 10_000_000;

    private final ServedModels models;

    TokenRoutes(ServedModels models) { this.models = models; }

    /** Returns the named model, or by default the first one. */
    private LocalModel model(Optional<String> name) {
        return models.require(name.orElseGet(() -> models.names().first())).model();
    }

    Response tokenize(Request request) throws IOException {
        Fields body = request.json();
        LocalModel model = model(body.text("model"));
        int[] ids = body.has("messages")
                ? Answering.begun(() -> model.tokens(ChatBody.read(body, Optional.empty())))
                : body.flag("add_special_tokens").orElse(true)
                        ? model.tokenizer().encodeWithSpecialTokens(body.requiredText("prompt"))
                        : model.tokenizer().encode(body.requiredText("prompt"));
        return Response.json(Json.object("tokens", ids, "count", ids.length, "max_model_len", model.positions()));
    }

    Response detokenize(Request request) throws IOException {
        Fields body = request.json();
        List<JsonNode> ids = body.items("tokens");
        if (ids.size() > MOST_IDS || ids.stream().anyMatch(id -> !id.isInt())) {
            throw body.wrong("tokens", "a list of token ids");
        }
        int[] tokens = ids.stream().mapToInt(JsonNode::intValue).toArray();
        return Response.json(
                Json.object("prompt", Answering.begun(() -> model(body.text("model")).tokenizer().decode(tokens))));
    }

    Response info(Request request) {
        LocalModel model = model(request.query("model"));
        Vocabulary vocabulary = model.tokenizer().vocabulary();
        Map<String, Object> info = Json.object("tokenizer_class", "hone", "vocab_size", vocabulary.size(),
                "model_max_length",
                model.positions());
        Map<String, OptionalInt> roles = Map.of("bos_token", vocabulary.bos(), "eos_token", vocabulary.eos(),
                "pad_token",
                vocabulary.pad(), "unk_token", vocabulary.unk());
        roles.forEach((role, id) -> info.put(role,
                Json.orNull(id.isPresent() ? vocabulary.token(id.getAsInt()) : Optional.empty())));
        info.put("chat_template", Json.orNull(model.template().map(template -> template.source())));
        return Response.json(info);
    }
}
