package dev.hone.train.online.remote;

import module java.base;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.Request;
import dev.hone.rollout.sampling.Sampling;
import tools.jackson.databind.JsonNode;

/** The native routes of SGLang 1.0. */
record Sglang(Connection connection, Map<String, Integer> bias) implements Protocol {
    @Override
    public Completion complete(Request request, Version version) throws IOException, InterruptedException {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("input_ids", request.ids());
        body.put("sampling_params", parameters(request));
        body.put("return_logprob", true);
        body.put("logprob_start_len", request.reported().prompt() ? 0 : -1);
        if (version.isAdapter()) { body.put("lora_path", version.name()); } // an unknown name is refused
        JsonNode info = connection.post("/generate", body, ROOM).path("meta_info");
        if (info.path("finish_reason").path("type").asString("").equals("abort")) {
            throw new IOException("has aborted a request");
        }
        if (!version.isAdapter()) {
            Stream<JsonNode> spans = info.path("weight_versions").valueStream().map(span -> span.path("version"));
            Protocol.requireVersion(Stream.concat(spans, info.path("weight_version").asOptional().stream())
                    .map(label -> label.asString("")).distinct().toList(), version);
        }
        JsonNode sampled = info.path("output_token_logprobs"); // [log-prob, id, text] for each token
        return new Completion(sampled.valueStream().mapToInt(token -> token.path(1).intValue(-1)).toArray(),
                Protocol.numbers(sampled.valueStream().map(token -> token.path(0))),
                Protocol.numbers(info.path("input_token_logprobs").valueStream().skip(1).map(token -> token.path(0))));
    }

    private Map<String, Object> parameters(Request request) {
        GenerationConfig generation = request.generation();
        Sampling sampling = generation.sampling();
        Map<String, Object> parameters = new LinkedHashMap<>();
        parameters.put("max_new_tokens", generation.maxNewTokens());
        parameters.put("min_new_tokens", generation.support().minNewTokens());
        parameters.put("temperature", sampling.temperature());
        parameters.put("top_k", sampling.topK() == 0 ? -1 : sampling.topK());
        parameters.put("top_p", sampling.topP());
        parameters.put("min_p", sampling.minP());
        parameters.put("repetition_penalty", sampling.repetitionPenalty());
        if (!bias.isEmpty()) { parameters.put("logit_bias", bias); }
        parameters.put("sampling_seed", Protocol.seed(request));
        parameters.put("stop", generation.stop().strings());
        parameters.put("stop_token_ids", new TreeSet<>(generation.stop().tokens()));
        parameters.put("no_stop_trim", true);
        return parameters;
    }

    @Override public String decode(int[] ids) throws IOException, InterruptedException {
        return connection.post("/detokenize", Map.of("tokens", ids), "It may have another tokenizer. " + SAME_MODEL)
                .path("text").asString("");
    }

    @Override public void load(Version version) throws IOException, InterruptedException {
        String folder = version.folder().toString();
        if (version.isAdapter()) {
            List<String> extras = version.adapter().orElseThrow().extras();
            if (!extras.isEmpty()) { // it would ignore most of them
                throw new MismatchException("is SGLang, which does not apply " + String.join(" or ", extras)
                        + " of an adapter. Set sampler_format to model");
            }
            connection.post("/load_lora_adapter", Map.of("lora_name", version.name(), "lora_path", folder),
                    remedy(version));
        } else {
            connection.post("/update_weights_from_disk",
                    Map.of("model_path", folder, "weight_version", version.name(), "flush_cache", true),
                    remedy(version));
        }
    }

    @Override public void unload(String adapter) throws IOException, InterruptedException {
        connection.post("/unload_lora_adapter", Map.of("lora_name", adapter), "Start it again");
    }

    @Override public String options(Version version) {
        return version.adapter()
                .map(adapter -> "--enable-lora, --lora-target-modules all and a --max-lora-rank of at least "
                        + adapter.rank())
                .orElse("no separate key for its administration");
    }
}
