package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.testkit.Golden;
import dev.hone.text.tokenizer.Vocabulary;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** A base model that ends texts with {@code <|endoftext|>} is taught chatml, whose replies end with {@code <|im_end|>}. */
@Tag("slow")
class SavedModelTest {
    @TempDir
    Path folder;

    private Path base() {
        Path base = folder.resolve("base");
        HubFolder.copyCompanions(RecipeRuns.POLICY, base);
        HubFolder.copy(RecipeRuns.POLICY, base, "model.safetensors");
        HubFolder.remove(base.resolve("generation_config.json"));
        change(base, RecipeRuns.POLICY.resolve("config.json"), config -> config.put("eos_token_id", 503));
        for (String name : List.of("tokenizer_config.json", "special_tokens_map.json")) {
            change(base, base.resolve(name), config -> config.put("eos_token", "<|endoftext|>"));
        }
        return base;
    }

    private static void change(Path to, Path file, Consumer<ObjectNode> how) {
        ObjectNode json = (ObjectNode) Golden.json(file);
        how.accept(json);
        HubFolder.write(to.resolve(file.getFileName()), json);
    }

    @Test
    void theFilesNameTheEndTokenThatWasTaught() {
        RecipeRuns runs = RecipeRuns.in(folder);
        Path base = base();
        Path whole = runs.run("sft", "whole", base, runs.data("gkd"), "--chat_template", "chatml", "--max_steps", "1")
                .model();
        assertThat(HubConfig.read(whole).tokenIds("eos_token_id")).containsExactly(505);
        assertThat(HubConfig.readFile(whole.resolve("generation_config.json")).tokenIds("eos_token_id"))
                .containsExactly(505, 503);
        assertThat(Vocabulary.read(whole).eos()).hasValue(505);
        Path adapter = runs.run("sft", "lora", base, runs.data("gkd"), "--chat_template", "chatml", "--max_steps", "1",
                "--train_mode", "lora").model();
        assertThat(HubConfig.readFile(adapter.resolve("tokenizer_config.json")).text("eos_token"))
                .hasValue("<|im_end|>");
    }
}
