package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.stored.StoredIdentity;
import dev.hone.stored.StoredRun;
import dev.hone.tensor.Scope;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.EarlierRun;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** What the conversion of an earlier version's run accepts, refuses and says. */
@Tag("slow")
class ConvertedRunTest {
    private static final String NOTICE = "continues with today's tokens";
    private static final String OTHER_TOKENS = "16 rows (sha256 0123456789abcdef)";

    @TempDir
    Path folder;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private Path stored = Path.of("");

    private Path out() { return folder.resolve("out"); }

    private void copy(String run) throws IOException {
        stored = StoredRunsTest.STORED.resolve(run);
        StoredRunsTest.copy(stored, out());
    }

    /** @param flags replace those of the stored command */
    private String resume(BooleanSupplier stop, Object... flags) {
        List<String> words = StoredRunsTest.words(stored.resolve("manifest.json"), out());
        for (int i = 0; i < flags.length; i += 2) {
            int place = words.indexOf(flags[i].toString());
            if (place >= 0) { words.subList(place, place + 2).clear(); }
            words.addAll(List.of(flags[i].toString(), flags[i + 1].toString()));
        }
        output.reset();
        Recipes.job(Methods.settings(words.getFirst(), words.subList(1, words.size())),
                new TrainingJob.RunContext(List.of(), new PrintStream(output, true), stop)).run();
        return output.toString();
    }

    private String resume(Object... flags) { return resume(() -> false, flags); }

    private static void edit(Path file, Consumer<ObjectNode> change) {
        ObjectNode json = CheckpointJson.MAPPER.readTree(AtomicFiles.read(file)).asObject();
        change.accept(json);
        AtomicFiles.replace(file, CheckpointJson.bytes(json));
    }

    /** Changes {@code run.json}, as if the version of the run had written it so. */
    private void editRun(Consumer<ObjectNode> change) {
        Path file = out().resolve("checkpoint-2/run.json");
        edit(file, change);
        FileDigest digest = FileDigest.of(file);
        edit(file.resolveSibling("manifest.json"), manifest -> manifest.path("files").valueStream()
                .filter(entry -> entry.path("name").asString().equals("run.json"))
                .forEach(entry -> entry.asObject().put("bytes", digest.bytes()).put("sha256", digest.sha256())));
    }

    private void hasOtherTokens() {
        editRun(run -> run.withObjectProperty("content").put("training rows", OTHER_TOKENS));
    }

    private static Map<Path, String> files(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(Files::isRegularFile)
                    .collect(Collectors.toMap(file -> file, file -> FileDigest.of(file).sha256()));
        }
    }

    private static void setWritable(Path root, boolean writable) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            files.forEach(file -> file.toFile().setWritable(writable));
        }
    }

    @Test
    void aConversionWritesNothing() throws IOException {
        copy("8a667c1c/grpo-generation");
        Map<Path, String> before = files(out());
        setWritable(out(), false);
        try (Checkpoint checkpoint = StoredRun.converted(Checkpoint.open(out().resolve("checkpoint-1")));
                Scope _ = Scope.open()) {
            assertThat(checkpoint.tensors(_ -> true).keySet()).contains("source/rows")
                    .anyMatch(name -> name.startsWith("optimizer/"));
            assertThat(new StoredIdentity(checkpoint).json().at("/arithmetic/dtype").asString()).isEqualTo("fp32");
            assertThat(StoredRun.identity(EarlierRun.in(out())).orElseThrow().has("date")).isTrue();
        } finally {
            setWritable(out(), true);
        }
        assertThat(files(out())).isEqualTo(before);
    }

    /** The resumed run replaces its manifest, and later adds a checkpoint. It is killed after each of these writes. */
    @ParameterizedTest
    @CsvSource({"8a667c1c/dpo, true", "8a667c1c/dpo, false", "8a667c1c/ppo, true", "8a667c1c/ppo, false"})
    void aKilledRunResumesAgainAndSaysItsChangeOnce(String run, boolean killedBeforeCheckpoint) throws IOException {
        copy(run);
        Map<Path, String> old = files(out().resolve("checkpoint-2"));
        assertThat(resume(() -> true)).containsOnlyOnce(NOTICE);
        assertThat(out().resolve("checkpoint-3/run.json")).content().doesNotContain("token_rules");
        if (killedBeforeCheckpoint) { Files.move(out().resolve("checkpoint-3"), folder.resolve("lost")); }

        String told = resume();
        assertThat(told).contains("resuming after step " + (killedBeforeCheckpoint ? 2 : 3));
        assertThat(told.contains(NOTICE)).isEqualTo(killedBeforeCheckpoint);
        assertThat(files(out().resolve("checkpoint-2"))).isEqualTo(old);
        StoredRunsTest.same(out().resolve("model/model.safetensors"), stored.resolve("end-model.safetensors"));
    }

    @Test
    void theSameFilesContinueWithOtherTokens() throws IOException {
        copy("6fde07b1/sft");
        hasOtherTokens();
        assertThat(resume()).containsOnlyOnce(NOTICE).contains("resuming after step 2");
        StoredRunsTest.same(out().resolve("model/model.safetensors"), stored.resolve("end-model.safetensors"));
    }

    @Test
    void theSameFilesContinueWithAnotherNumberOfRows() throws IOException {
        copy("6fde07b1/sft");
        editRun(run -> run.put("total_steps", 6).withObjectProperty("content").put("training rows",
                OTHER_TOKENS.replace("16", "24")));
        assertThat(resume()).containsOnlyOnce(NOTICE).contains("resuming after step 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--data", "--max_length", "--chat_template"})
    void otherFilesAndDataSettingsAreRefused(String flag) throws IOException {
        copy("6fde07b1/sft");
        hasOtherTokens();
        Path edited = Files.writeString(folder.resolve("capitals.jsonl"),
                Files.readString(StoredRunsTest.STORED.resolve("capitals.jsonl")).replace("Paris", "Lyon"));
        Object value = Map.of("--data", edited, "--max_length", 200, "--chat_template", "none").get(flag);
        assertThatThrownBy(() -> resume(flag, value)).isInstanceOf(CheckpointException.class)
                .hasMessageContainingAll("training rows: found", flag.substring(2) + ": found");
    }

    @Test
    void aRunWithTodaysRulesMustHaveTheSameTokens() throws IOException {
        copy("6fde07b1/sft");
        hasOtherTokens();
        editRun(run -> run.withObjectProperty("data").put("token_rules", "SEVENTH"));
        assertThatThrownBy(this::resume).hasMessageContaining("expected " + OTHER_TOKENS);
    }

    @Test
    void aRunKeepsTheColumnsThatItsManifestDescribes() throws IOException {
        copy("6fde07b1/dpo");
        Path data = Files.writeString(folder.resolve("capital-pairs.jsonl"),
                Files.readString(StoredRunsTest.STORED.resolve("capital-pairs.jsonl")).replace("\"prompt\"",
                        "\"prompt\": \"?\", \"asked\""));
        edit(out().resolve("manifest.json"), manifest -> manifest
                .put("schema", "preference pair (chosen, rejected, prompt = asked); not used: prompt")
                .withObject("/data/0").put("sha256", FileDigest.of(data).sha256()));
        assertThat(resume("--data", data)).contains("prompt = asked");
        StoredRunsTest.same(out().resolve("model/model.safetensors"), stored.resolve("end-model.safetensors"));
    }

    @Test
    void aNewerCheckpointIsRefusedEvenBesideAnOlderOne() throws IOException {
        copy("6fde07b1/sft");
        Path newer = Files.writeString(Files.createDirectory(out().resolve("checkpoint-4")).resolve("manifest.json"),
                "{\"format\": 99, \"hone\": \"9.1.0\"}");
        Map<Path, String> before = files(out());
        assertThatThrownBy(this::resume).isInstanceOf(CheckpointException.class)
                .hasMessageContainingAll(newer.toString(), "9.1.0");
        assertThat(files(out())).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"run.json", "state.json", "optimizer.safetensors", "manifest.json"})
    void aDamagedCheckpointIsRefusedWithItsFile(String name) throws IOException {
        copy("8a667c1c/sft");
        Path damaged = Files.writeString(out().resolve("checkpoint-2").resolve(name), "{");
        Map<Path, String> before = files(out());
        assertThatThrownBy(this::resume).isInstanceOf(CheckpointException.class);
        assertThat(output.toString()).contains(damaged.toString());
        assertThat(files(out())).isEqualTo(before);
    }
}
