package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.stored.StoredRun;
import dev.hone.testkit.CheckpointFiles;
import dev.hone.testkit.Golden;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.SplitRule;
import dev.hone.train.data.TrainingData;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeldOutRuleTest {
    private static final Path MODEL = Golden.path("runs", "init");
    @TempDir
    Path folder;

    private JobSettings settings(String prompts) throws IOException {
        Path rows = Files.write(folder.resolve("rows.jsonl"),
                prompts.chars().mapToObj("{\"prompt\": \"%c\", \"completion\": \" yes\"}"::formatted).toList());
        return Methods.settings("sft",
                Map.of("model", MODEL.toString(), "data", rows.toString(), "out", folder.toString(),
                        "eval_split", 2, "resume", true));
    }

    private static String heldOut(JobSettings settings) {
        return RunRules.of(settings.run().earlier()).during(() -> {
            List<String> prompts = TrainingData.demonstrations(MODEL, settings.data(), SampleOrder.Reads.ALL)
                    .reportSamples().stream()
                    .map(sample -> sample.prompt().text()).toList();
            assertThat(PromptText.load(MODEL, settings.data()).evaluation()).map(PromptRow::text).isEqualTo(prompts);
            return String.join("", prompts);
        });
    }

    @ParameterizedTest
    @CsvSource({"abcabc, (.)\\1", "abcd, ..", "aaaa, aa"})
    void theRowsOfAPromptStayTogether(String prompts, String pattern) throws IOException {
        assertThat(heldOut(settings(prompts))).matches(pattern);
    }

    @Test
    void aNewRunDrawsItsRowsInAnyOrderOfTheFile() throws IOException {
        assertThat(RunRules.of(settings("abcdefgh").run().earlier()).split()).isEqualTo(SplitRule.DRAW);
        assertThat(new StringBuilder(heldOut(settings("abcdefgh"))).reverse())
                .hasToString(heldOut(settings("hgfedcba")));
    }

    @Test
    void aResumedRunKeepsItsRule() throws IOException {
        JobSettings settings = settings("abcabc");
        RunIdentity identity = RunIdentity.of(settings, Map.of(), 2, 64);
        RunRules fresh = RunRules.of(settings.run().earlier());
        Path stored = Files.createDirectories(new CheckpointFolder(folder, _ -> {}).path(1)).resolve(RunIdentity.FILE);
        CheckpointFiles.writeRun(stored,
                identity.at(new RunRules(fresh.began(), StoredRun.split("PROMPT"), fresh.schemas())).json());
        assertThat(heldOut(settings)).isEqualTo("cc");
        CheckpointFiles.writeRun(stored, identity.json()); // names no rule
        assertThat(heldOut(settings)).isEqualTo("bc");
        CheckpointFiles.writeRun(stored, identity.at(RunRules.of(settings.run().earlier())).json());
        assertThat(heldOut(settings)).isEqualTo("bc");
    }
}
