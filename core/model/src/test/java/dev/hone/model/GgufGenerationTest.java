package dev.hone.model;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class GgufGenerationTest {
    @TempDir
    Path folder;

    private static ObjectNode json(String text) { return JsonMapper.shared().readTree(text).asObject(); }

    @Test
    void endTokensAreRecognisedByTheirText() {
        ObjectNode keys = json("""
                {"tokenizer.ggml.model": "gemma4", "tokenizer.ggml.eos_token_id": 0,
                 "tokenizer.ggml.tokens": ["<turn|>", "<|tool_response>", "<|eom_id|>", "</s>", "<|im_end|>", "<pad>"],
                 "tokenizer.ggml.token_type": [3, 4, 3, 4, 3, 3]}""");
        assertThat(GgufGeneration.config(keys)).hasToString("{\"eos_token_id\":[0,1,2,4]}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"temperature": 0.6}                                   | {}
            {"suppress_tokens": [3, 9, 10]}                        | {"suppress_tokens": [3, 9]}
            {"repetition_penalty": 1.05}                           | {"repetition_penalty": 1.05}
            {"do_sample": true, "temperature": 0.7, "top_p": 0.95} | \
            {"do_sample": true, "temperature": 0.7, "top_k": 50, "top_p": 0.95, "min_p": 0.0}
            """)
    void settingsComeBack(String saved, String expected) throws IOException {
        Files.writeString(folder.resolve(GgufGeneration.FILE), saved);
        ObjectNode read = GgufGeneration.config(GgufGeneration.keys(folder, 10))
                .without("eos_token_id");
        assertThat(json(read.toString())).isEqualTo(json(expected));
    }

    @Test
    void oneSamplingKeyIsEnoughToSample() {
        assertThat(GgufGeneration.config(json("{\"general.sampling.top_k\": -1}")))
                .hasToString("{\"eos_token_id\":[],\"do_sample\":true,\"top_k\":0}");
    }
}
