package dev.hone.serve;

import module java.base;

/** Advice for the routes of other servers that clients often ask for. */
final class MissingRoutes {
    /** The keys match the beginning of a path without {@code /v1}. At most one of them matches. */
    private static final Map<String, String> ADVICE = Map.of(
            "embeddings?|api/embed(dings)?|vector_stores",
            "Hone computes no embeddings. Use a server for embedding models,"
                    + " or rank documents with a reward model at /v1/rerank",
            "api/(?!embed)\\w+",
            "this is Ollama's API. Use an OpenAI client with the base URL /v1, or write a file for Ollama with"
                    + " hone export",
            "fine_tuning|fine-tunes|files|uploads",
            "fine-tuning jobs and their files need hone serve --base_models NAME=MODEL",
            "batches|messages/batches",
            "send the requests in parallel, or answer a file with hone generate --data FILE",
            "messages/count_tokens", "count tokens with POST /tokenize, or read usage.input_tokens of an answer",
            "assistants|threads|conversations", "use /v1/responses with previous_response_id",
            "moderations", "serve a classifier or a reward model, and use /classify",
            "audio|images|videos|realtime",
            "Hone generates only text. A model that sees accepts images at /v1/chat/completions",
            "complete|completion|generate|generate_stream|infill", "use /v1/completions");

    private MissingRoutes() {}

    static Optional<String> advice(String path) {
        return ADVICE.entrySet().stream().filter(entry -> path.matches("(/v1)?/(" + entry.getKey() + ")(/.*)?"))
                .map(Map.Entry::getValue).findFirst();
    }
}
