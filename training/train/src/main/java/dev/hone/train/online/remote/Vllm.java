package dev.hone.train.online.remote;

import module java.base;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.Request;
import dev.hone.rollout.sampling.Sampling;
import tools.jackson.databind.JsonNode;

/**
 * The routes of vLLM 0.35, which {@code hone serve} has, too.
 *
 * @param model name of the base model on the server
 * @param hone whether the server is {@code hone serve}
 * @param bias for tokens that the policy suppresses; {@code hone serve} reads them from its model
 */
record Vllm(Connection connection, String model, boolean hone, Map<String, Integer> bias) implements Protocol {
    /** vLLM refuses more. The engine of the trainer applies all of them. */
    private static final int STOP_STRINGS = 4;

    @Override
    public Completion complete(Request request, Version version) throws IOException, InterruptedException {
        JsonNode answer = connection.post("/v1/completions", body(request, version), ROOM);
        JsonNode choice = answer.path("choices").path(0);
        String reason = choice.path("finish_reason").asString("");
        if (reason.equals("abort") || reason.equals("error")) { throw new IOException("has aborted a request"); }
        Protocol.requireVersion(version.isAdapter()
                ? List.of(answer.path("model").asString(""))
                : choice.path("weight_versions").valueStream().map(span -> span.path("version").asString("")).toList(),
                version);
        int[] prompt = request.ids();
        JsonNode read = choice.path("prompt_logprobs");
        return new Completion(Protocol.ids(choice.path("token_ids")),
                Protocol.numbers(choice.path("logprobs").path("token_logprobs").valueStream()),
                Protocol.numbers(IntStream.range(1, Math.min(read.size(), prompt.length))
                        .mapToObj(i -> read.path(i).path(String.valueOf(prompt[i])).path("logprob"))));
    }

    /** Has all sampling parameters, because a server takes missing ones from the model's generation_config.json. */
    private Map<String, Object> body(Request request, Version version) {
        GenerationConfig generation = request.generation();
        Sampling sampling = generation.sampling();
        DrawKey key = request.key();
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("model", version.isAdapter() ? version.name() : model);
        body.put("prompt", request.ids());
        body.put("max_tokens", generation.maxNewTokens());
        body.put("min_tokens", generation.support().minNewTokens());
        body.put("temperature", sampling.temperature());
        body.put("top_k", sampling.topK());
        body.put("top_p", sampling.topP());
        body.put("min_p", sampling.minP());
        body.put("repetition_penalty", sampling.repetitionPenalty());
        body.put("presence_penalty", 0);
        body.put("frequency_penalty", 0);
        if (!hone && !bias.isEmpty()) { body.put("logit_bias", bias); }
        body.put("seed", Protocol.seed(request));
        body.put("stop", generation.stop().strings().stream().limit(STOP_STRINGS).toList());
        body.put("stop_token_ids", new TreeSet<>(generation.stop().tokens()));
        body.put("ignore_eos", true); // the stop tokens of the run replace those of the server
        body.put("logprobs", 0);
        if (request.reported().prompt()) { body.put("prompt_logprobs", 0); }
        body.put("return_token_ids", true);
        body.put("return_tokens_as_token_ids", true);
        body.put("return_weight_versions", true);
        if (hone) {
            body.put("vllm_xargs",
                    Map.of("hone_draw", new long[]{sampling.seed(), key.prompt(), key.sample(), key.drawn()}));
        }
        return body;
    }

    @Override public String decode(int[] ids) throws IOException, InterruptedException {
        return connection.post("/detokenize", Map.of("model", model, "tokens", ids),
                "It may have another tokenizer. " + SAME_MODEL).path("prompt").asString("");
    }

    @Override public void load(Version version) throws IOException, InterruptedException {
        String folder = version.folder().toString();
        String remedy = remedy(version);
        if (version.isAdapter()) {
            Map<String, Object> body = new HashMap<>(Map.of("lora_name", version.name(), "lora_path", folder));
            if (!hone && version.adapter().orElseThrow().stackedExperts()) { body.put("is_3d_lora_weight", true); }
            connection.post("/v1/load_lora_adapter", body, remedy);
            return;
        }
        connection.post("/collective_rpc",
                Map.of("method", "reload_weights", "kwargs", Map.of("weights_path", folder)), remedy);
        if (!connection.post("/reset_prefix_cache?reset_running_requests=true", Map.of(), remedy).path("success")
                .asBoolean(false)) {
            throw new IOException("keeps keys and values of its former weights");
        }
        connection.post("/update_weight_version", Map.of("new_version", version.name()), remedy);
    }

    @Override public void unload(String adapter) throws IOException, InterruptedException {
        connection.post("/v1/unload_lora_adapter", Map.of("lora_name", adapter), "Start it again");
    }

    @Override public String options(Version version) {
        if (hone) { return "--sampler_weights"; }
        return version.adapter().map(adapter -> "VLLM_ALLOW_RUNTIME_LORA_UPDATING=1, --enable-lora"
                + (adapter.stackedExperts() ? ", --enable-mixed-moe-lora-format" : "")
                + (adapter.tables() ? ", --enable-lora-embedding-modules" : "")
                + " and a --max-lora-rank of at least " + adapter.rank()).orElse("VLLM_SERVER_DEV_MODE=1");
    }
}
