package dev.hone.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.StoredManifest;
import dev.hone.objective.registry.Objectives;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings;
import dev.hone.pipeline.result.PipelineRun;
import dev.hone.pipeline.resume.PipelineState;
import dev.hone.pipeline.resume.StageDecision;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.testkit.Golden;
import dev.hone.text.DataException;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.report.MessageStream;
import dev.hone.train.report.TimeAccount;
import dev.hone.train.report.Verdict;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.Deadline;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The decisions of a pipeline. Its trainings have their real settings, but only write files. */
class PipelineTest {
    private static final String CONFIG = Results.text(Golden.path("runs", "init").resolve("config.json"));
    private static final String TWO = "- {command: sft}\n- {command: dpo, data: $folder/pairs.jsonl}";

    @TempDir
    Path folder;
    /** The settings of the stages that the last run has performed. */
    private final Map<String, Map<String, Object>> performed = new LinkedHashMap<>();
    private final List<String> notes = new ArrayList<>();
    private String stopping = "";
    private String refusing = "";
    private int starts;

    private final class FileStage extends TrainingStage {
        FileStage(String method) { super(Objectives.find(method).orElseThrow()); }

        @Override public void requireData(Config config) {}

        @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
            Path out = job(config).run().out();
            try (OutFolder _ = OutFolder.claim(out, _ -> {}, OutFiles.RUN)) {
                return train(config, out);
            }
        }

        private Outcome train(Config config, Path out) {
            String name = out.getFileName().toString();
            if (name.equals(refusing)) { throw new DataException("a broken row"); }
            performed.put(name, config.toMap());
            write(out.resolve("checkpoint-1/state.json"), "{}");
            Results.replace(out.resolve(StoredManifest.FILE), Map.of("configuration", config.toMap(), "origins",
                    config.origins(), "started", Instant.ofEpochSecond(++starts).toString(), "time_spent",
                    Map.of("steps", 3600)));
            if (name.equals(stopping)) { return Outcome.UNFINISHED; }
            write(out.resolve("model/config.json"), CONFIG);
            Verdict.unchecked("it only writes files").write(out);
            return new Outcome(true, Map.of());
        }
    }

    private static void write(Path file, String text) {
        AtomicFiles.createFolder(file.getParent());
        AtomicFiles.writing(file, () -> Files.writeString(file, text));
    }

    private void rows(String name, String text) { write(folder.resolve(name), "{\"text\": \"" + text + "\"}"); }

    @BeforeEach
    void data() { Stream.of("rows.jsonl", "pairs.jsonl", "ptx.jsonl").forEach(name -> rows(name, "old")); }

    private PipelinePlan plan(String stages) {
        Path file = folder.resolve("pipeline.yaml");
        write(file, "out: $folder/out\ndata: $folder/rows.jsonl\nmodel: " + Golden.path("runs", "init") + "\nstages:\n"
                + stages);
        return new PipelinePlan(file,
                Stream.of("sft", "dpo", "reward", "gkd", "ppo-lag").<Stage>map(FileStage::new).toList(),
                Overrides.of(Map.of()));
    }

    /** @return the decision for each stage */
    private List<String> run(String stages, String... flags) {
        performed.clear();
        PipelinePlan plan = plan(stages);
        List<String> words = Stream.concat(Stream.of("--file=" + plan.file()), Stream.of(flags)).toList();
        List<String> lines = new ArrayList<>();
        new Pipeline(ConfigReader.of(PipelineSettings.class).parse(words).get(PipelineSettings.class), plan, words,
                notes::add).run((stage, _, how) -> {
                    lines.add(stage.name() + how);
                    return new MessageStream(notes::add);
                }, () -> false, PipelineRun::save);
        return lines;
    }

    @Test
    void aStageStaysUntilItsSettingsOrInputsChange() {
        run(TWO);
        assertThat(run(TWO)).containsExactly("sft: already done", "dpo: already done");
        assertThat(performed).isEmpty();
        rows("pairs.jsonl", "new");
        assertThat(run(TWO)).containsExactly("sft: already done", "dpo: runs again, because data changed");
        assertThat(performed.get("dpo")).containsEntry("overwrite", true);
        String changed = TWO.replace("sft}", "sft, learning_rate: 0.01}");
        assertThatThrownBy(() -> run(changed, "--resume")).hasMessageNotContaining("resume_anyway")
                .hasMessageContaining("discards the training of sft (learning_rate changed), dpo (stage sft changed)");
        run(changed, "--overwrite");
        assertThat(performed).containsOnlyKeys("sft", "dpo");
    }

    @Test
    void everyKindOfInputCounts() {
        run("- {command: reward}\n- {command: sft, name: teacher}");
        String stages = """
                - {command: gkd, teacher_model: $folder/out/teacher/model}
                - command: ppo-lag
                  reward: model(path=$folder/out/reward/model)
                  cost_model: $folder/out/reward/model
                  ptx_data: $folder/ptx*.jsonl
                  ptx_coef: 0.1
                """;
        run(stages);
        assertThat(run(stages)).allMatch(line -> line.endsWith("already done"));
        rows("ptx.jsonl", "new");
        Stream.of("teacher", "reward").forEach(
                name -> write(folder.resolve("out", name, "model/config.json"), CONFIG + "\n"));
        assertThat(run(stages)).containsExactly("gkd: runs again, because teacher_model changed",
                "ppo-lag: runs again, because cost_model, ptx_data, reward, stage gkd changed");
    }

    @Test
    void theUserSelectsStages() {
        assertThatThrownBy(() -> run(TWO, "--only", "dpo")).hasMessageContaining("no model of the stage sft");
        assertThatThrownBy(() -> run(TWO, "--from", "dpoo")).hasMessageContaining("one of sft, dpo");
        run(TWO);
        run(TWO, "--from", "dpo");
        assertThat(performed).containsOnlyKeys("dpo");
        assertThat(run(TWO, "--from", "sft", "--skip", "dpo")).contains("dpo: skipped");
        assertThat(performed).containsOnlyKeys("sft");
    }

    @Test
    void anInterruptedStageContinuesOnlyWithConsent() {
        stopping = "sft";
        assertThat(run(TWO)).containsExactly("sft");
        assertThat(states()).containsExactly("stopped", "pending");
        stopping = "";
        assertThatThrownBy(() -> run(TWO)).hasMessageContainingAll("interrupted run", "--resume", "--from sft");
        assertThat(run(TWO, "--resume")).containsExactly("sft: continues", "dpo");
        assertThat(performed.get("sft")).containsEntry("resume", true).containsEntry("overwrite", false);
        assertThat(states()).containsExactly("done", "done");
    }

    private List<String> states() {
        return Results.read(folder.resolve("out/progress.json"), JsonNode.class).orElseThrow()
                .findValuesAsString("state");
    }

    @Test
    void aLostStateCostsNoCheckpoint() throws IOException {
        run(TWO);
        Files.delete(folder.resolve("out", PipelineState.FILE));
        assertThat(run(TWO, "--resume")).containsExactly("sft: continues", "dpo: continues");
    }

    @Test
    void anOverwriteThatTheStageRefusesKeepsItFinished() {
        run(TWO);
        refusing = "dpo";
        assertThatThrownBy(() -> run(TWO.replace("dpo,", "dpo, beta: 1,"), "--overwrite")).hasMessage("a broken row");
        assertThat(states()).containsExactly("done", "failed");
        assertThat(run(TWO, "--resume")).contains("dpo: already done");
    }

    @Test
    void aCheckThatAnOlderVersionGaveUpIsCompleted() {
        run(TWO);
        Verdict.unchecked("no time. Repeat the command with --resume true when the machine is idle")
                .write(folder.resolve("out/sft"));
        assertThat(run(TWO, "--resume")).containsExactly("sft: continues", "dpo: already done");
    }

    @ParameterizedTest
    @ValueSource(strings = {"max_time: 1h", "update_share: auto"})
    void aCheckThatCouldChangeTheWeightsIsRepeatedOnlyInTheLastTraining(String setting) {
        String stages = "- {command: sft, %s, verdict_time: %d}";
        run(stages.formatted(setting, 10));
        assertThat(run(stages.formatted(setting, 20))).containsExactly("sft: continues with the new verdict_time");
        stages += "\n- {command: dpo}";
        run(stages.formatted(setting, 20));
        assertThat(run(stages.formatted(setting, 30)))
                .containsExactly("sft: already done, with the earlier verdict_time", "dpo: already done");
    }

    private long minutes(String stage) {
        return Math.round(Deadline.duration(performed.get(stage).get("time_budget").toString()).toSeconds() / 60.0);
    }

    /** Each stage reports that it has taken one hour. */
    @Test
    void spareTimeGoesToLaterStagesAndAResumedStageKeepsItsShare() {
        String stages = "- {command: sft}\n- {command: reward, time_budget: 2h}\n- {command: dpo}\ntime_budget: 10h";
        TimeAccount.takePlanning(); // of other tests
        stopping = "dpo";
        run(stages);
        assertThat(minutes("sft")).isBetween(230L, 240L);
        assertThat(minutes("reward")).isEqualTo(120);
        assertThat(minutes("dpo")).isBetween(470L, 480L);
        Path manifest = folder.resolve("out/dpo", StoredManifest.FILE);
        write(manifest, Results.text(manifest).replace("\"" + performed.get("dpo").get("time_budget"), "\"7h"));
        run(stages, "--resume");
        assertThat(minutes("dpo")).isEqualTo(420);
        assertThat(notes).noneMatch(note -> note.contains("time_budget"));
    }

    @Test
    void anOverrunIsReported() {
        run(TWO + "\ntime_budget: 30m");
        assertThat(performed.get("dpo")).containsEntry("time_budget", "1s");
        assertThat(notes).anyMatch(note -> note.matches("warning: the pipeline took .* time_budget is 30m.*"));
    }

    @Test
    void theRemainingTimeCoversAllStagesAndFollowsTheMeasuredSpeed() {
        PipelinePlan plan = plan(TWO);
        AtomicFiles.createFolder(plan.out());
        PipelineProgress.plan(plan.out(), Map.of("sft", 100.0, "dpo", 200.0));
        AtomicLong clock = new AtomicLong();
        PipelineProgress progress = new PipelineProgress(plan.out(),
                StageDecision.all(PipelineSettings.of(plan.file(), false, false), plan, PipelineState.of(plan)),
                clock::get);
        progress.begin("sft");
        clock.set(30);
        progress.step(1, Map.of());
        assertThat(progress.position()).contains(new PipelineProgress.Position("sft", 1, 0, 0.1, Optional.of(270.0)));
        clock.set(200);
        progress.end("done");
        progress.begin("dpo");
        assertThat(progress.position().orElseThrow().secondsLeft().orElseThrow()).isBetween(340.0, 400.0);
    }
}
