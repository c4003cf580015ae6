package dev.hone.train.plan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.RolloutSettings.Asynchronous.Correction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

class RunPlanTest {
    private static RunPlan plan(String line, String... more) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(List.of(more));
        words.addAll(List.of("--model", RecipeRuns.POLICY.toString(), "--data", "rows.jsonl", "--out", "unused"));
        return RunPlan.of(Methods.settings(words.removeFirst(), words));
    }

    @ParameterizedTest
    @CsvSource({"grpo,LOCAL,NONE", "grpo --int8_rollouts true,LOCAL,TOKEN_TRUNCATE",
            "grpo --max_staleness 2,BACKGROUND,TOKEN_TRUNCATE",
            "grpo --max_staleness 2 --samplers http://127.0.0.1:1,REMOTE,TOKEN_TRUNCATE",
            "trpo --samplers http://127.0.0.1:1,REMOTE,NONE"})
    void theSourceDecidesTheCorrection(String line, OnlinePlan.Source source, Correction correction) {
        OnlinePlan online = plan(line).online().orElseThrow();
        assertThat(online.source()).isEqualTo(source);
        assertThat(online.corrections().importance()).isEqualTo(correction);
    }

    @ParameterizedTest
    @CsvSource({"ppo,value_model", "ppo-lag,cost_value_model", "rloo,ref_model", "online-dpo,ref_model",
            "dpo,ref_model", "kto,ref_model"})
    void aModelThatReadsThePolicysIdsNeedsItsTokens(String method, String key, @TempDir Path other) {
        JsonNode tokenizer = JsonMapper.shared().readTree(RecipeRuns.POLICY.resolve("tokenizer.json"));
        JsonMapper.shared().writeValue(other.resolve("tokenizer.json"), tokenizer);
        RunPlan plan = plan(method, "--" + key, other.toString());
        SharedVocabulary.require(plan);

        ObjectNode ids = tokenizer.at("/model/vocab").asObject();
        JsonNode first = ids.get("a");
        ids.set("a", ids.get("b")).set("b", first);
        JsonMapper.shared().writeValue(other.resolve("tokenizer.json"), tokenizer);
        assertThatThrownBy(() -> SharedVocabulary.require(plan)).hasMessageContainingAll(key + " " + other,
                "is b, expected a");
    }

    @Test
    void anotherModelCannotFollowAnAdapter() {
        assertThatThrownBy(plan("dpo --train_mode lora --sync_ref_model true --ref_model other")::require)
                .hasMessageContaining("no value with sync_ref_model and train_mode lora");
    }
}
