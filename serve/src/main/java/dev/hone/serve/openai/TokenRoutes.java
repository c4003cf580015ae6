package dev.hone.serve.openai;

import module java.base;
import dev.hone.config.io.JsonNodes;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.PromptTooLongException;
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
    private ServedModels.Served served(Optional<String> name) {
        return name.map(models::require).orElseGet(models::first);
    }

    /** Encodes a text with the tokenizer's special tokens, unless the request switches them off. */
    static int[] encode(Fields body, LocalModel model, String text) {
        boolean special = body.flag("add_special_tokens").orElse(true);
        return Answering.begun(() -> {
            PromptTooLongException.refuseLong(model.tokenizer(), text, model.positions());
            return special ? model.tokenizer().encodeWithSpecialTokens(text) : model.tokenizer().encode(text);
        });
    }

    Response tokenize(Request request) throws IOException {
        Fields body = request.json();
        ServedModels.Served served = served(body.text("model"));
        LocalModel model = served.model();
        int[] ids;
        if (body.has("messages")) { // the template alone writes the special tokens
            Fields chat = Fields.of(JsonNodes.object(body.json().deepCopy()).without("add_special_tokens"), "");
            ids = Answering.begun(() -> model.tokens(ChatBody.read(chat, served.adapter())));
        } else {
            ids = encode(body, model, body.requiredText("prompt"));
        }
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
                Json.object("prompt",
                        Answering.begun(() -> served(body.text("model")).model().tokenizer().decode(tokens))));
    }

    Response info(Request request) {
        ServedModels.Served served = served(request.query("model"));
        LocalModel model = served.model();
        Vocabulary vocabulary = model.tokenizer().vocabulary();
        Map<String, Object> info = Json.object("tokenizer_class", "hone", "vocab_size", vocabulary.size(),
                "model_max_length",
                model.positions());
        Map<String, OptionalInt> roles = Map.of("bos_token", vocabulary.bos(), "eos_token", vocabulary.eos(),
                "pad_token",
                vocabulary.pad(), "unk_token", vocabulary.unk());
        roles.forEach((role, id) -> info.put(role,
                Json.orNull(id.isPresent() ? vocabulary.token(id.getAsInt()) : Optional.empty())));
        info.put("chat_template", Json.orNull(model.template(served.adapter()).map(template -> template.source())));
        return Response.json(info);
    }
}
