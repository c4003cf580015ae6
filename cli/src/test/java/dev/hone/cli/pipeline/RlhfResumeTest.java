package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.AdapterFolder;
import dev.hone.pipeline.compare.Choice;
import dev.hone.pipeline.io.Results;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.checkpoint.RunFiles;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A second {@code hone rlhf} in a folder: after changed flags, moved files, or a full disk. */
@Tag("slow")
class RlhfResumeTest {
    @TempDir
    static Path common;
    @TempDir
    Path folder;
    private static TinyRlhf job;
    private static Path unbroken;

    @BeforeAll
    static void runOnce() throws IOException {
        job = TinyRlhf.in(common);
        unbroken = common.resolve("unbroken");
        job.finish(unbroken, "");
    }

    private Path copy() throws IOException { return TinyRlhf.copy(unbroken, folder.resolve("a copy")); }

    private static List<FileDigest> content(Path run) throws IOException {
        return TinyRlhf.files(run).stream().map(FileDigest::of).toList();
    }

    @Test
    void harmlessFlagsAndMovedInputsRepeatNothing() throws IOException {
        Path out = copy();
        TinyRlhf moved = TinyRlhf.in(folder);
        Files.writeString(moved.base().resolve("README.md"), "A model card.");
        String flags = "--resume --threads=1 --microbatch-tokens 64 --save_total_limit 1 --save_steps 0 --sft.save_dtype bf16"
                + " --per_device_train_batch_size 4 --gradient_accumulation_steps 2 --devices 1 --gradient_checkpointing on";
        assertThat(moved.finish(out.resolve("."), flags).lines()).filteredOn(line -> line.contains("already done"))
                .hasSize(5);
        assertThat(out.resolve("pipeline.yaml")).content().contains("microbatch_tokens: 64", "model: " + moved.base())
                .doesNotContain(common.toString());
        assertThat(job.finish(out, "--resume --per_device_train_batch_size 4 --gradient_accumulation_steps 2"))
                .contains("grpo: already done").doesNotContain("rows, read as");
        assertThat(out.resolve("pipeline.yaml")).content().doesNotContain("microbatch_tokens");
    }

    @Test
    void newTrainingNeedsOverwriteAndTheRefusalNamesItsCost() throws IOException {
        Path out = copy();
        List<FileDigest> before = content(out);
        String cost = "the training of reward (learning_rate changed), grpo (stage reward changed).";
        assertThat(job.run(out, "--resume --reward.learning_rate 0.01").refusal()).contains("--overwrite true", cost);
        assertThat(Cli
                .run("pipeline", out.resolve("pipeline.yaml").toString(), "--resume", "--reward.learning_rate", "0.01")
                .refusal()).contains("--overwrite true", cost);
        assertThat(job.run(out, "--resume --sft.max_steps 5").refusal())
                .contains("the training of reward (stage sft changed)");
        assertThat(job.run(out, "--resume --grpo.max_steps 3").refusal())
                .contains("the training of grpo (max_steps changed).");
        TinyRlhf other = TinyRlhf.in(folder);
        Files.writeString(other.base().resolve("config.json"), "\n", StandardOpenOption.APPEND);
        assertThat(other.run(out, "--resume").refusal()).contains("the training of sft (model changed)");
        assertThat(content(out)).isEqualTo(before);
        assertThat(job.finish(out, "--overwrite --reward.learning_rate 0.01")).contains("sft: already done",
                "reward: runs again").containsPattern("the whole pipeline takes about [^(]+\\(reward ");
    }

    @Test
    void aCopyTrainsFurtherAtAConstantRateAndLeavesItsOriginal() throws IOException {
        Path out = copy();
        List<FileDigest> before = content(unbroken);
        assertThat(job.finish(out, "--resume --grpo.max_steps 5")).contains("grpo: continues", "resuming after step 4");
        assertThat(out.resolve("grpo/checkpoint-5")).exists();
        assertThat(
                Cli.run("pipeline", out.resolve("pipeline.yaml").toString(), "--resume", "--grpo.max_steps", "6").err())
                .contains("resuming after step 5");
        assertThat(content(unbroken)).isEqualTo(before);
    }

    @Test
    void aModelThatTheRunWouldReplaceIsRefusedFirst() throws IOException {
        Path out = copy();
        List<FileDigest> before = content(out);
        Path link = Files.createSymbolicLink(folder.resolve("link"), out.resolve("grpo/model"));
        for (Path model : List.of(out.resolve("model"), out.resolve("sft/checkpoint-4"), link)) {
            assertThat(new TinyRlhf(model, job.pairs()).run(out, "--overwrite").refusal()).contains("another --out");
        }
        for (String flag : List.of("--reward_base ", "--grpo.ref_model ")) {
            assertThat(job.run(out, "--overwrite " + flag + link).refusal()).contains("another --out");
        }
        assertThat(Cli
                .run("pipeline", out.resolve("pipeline.yaml").toString(), "--model",
                        out.resolve("grpo/model").toString())
                .refusal()).contains("stage sft: model", "another --out");
        assertThat(content(out)).isEqualTo(before);
    }

    @Test
    void adaptersAndRehearsedAnswersMoveWithTheirRun() throws IOException {
        String flags = "--resume --train_mode lora --rehearsal_rows 1 --verdict false";
        Path first = folder.resolve("first");
        assertThat(job.run(first, flags + " --grpo.stop_at 2").code()).isOne();
        Path out = Files.move(first, folder.resolve("second"));
        assertThat(job.finish(out, flags)).contains("gate: already done", "resuming after step 2");

        Path copy = TinyRlhf.copy(out, folder.resolve("third"));
        assertThat(AdapterFolder.baseFolder(copy.resolve("grpo/model"))).isEqualTo(copy.resolve("sft/model"));
        Results.replace(copy.resolve("compare/choice.json"), new Choice(2, List.of()));
        job.finish(copy, flags);
        assertThat(AdapterFolder.base(copy.resolve("model"))).contains(copy.resolve("sft/model").toString());
    }

    @Test
    void aLaterJudgeIsTriedFirstAndItsKeyIsInNoFile() throws IOException {
        HttpServer judge = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        judge.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders("key=right-secret".equals(exchange.getRequestURI().getQuery()) ? 200 : 401,
                        0);
                exchange.getResponseBody().write("{\"choices\": [{\"message\": {\"content\": \"Rating: [[7]]\"}}]}"
                        .getBytes(StandardCharsets.UTF_8));
            }
        });
        judge.start();
        try {
            String flags = "--overwrite --verdict false --grpo.reward judge(model=m,url=http://127.0.0.1:"
                    + judge.getAddress().getPort() + "/v1?key=";
            Cli refused = job.run(folder, flags + "wrong-secret)");
            assertThat(refused.code()).isNotZero();
            assertThat(refused.err()).contains("401").doesNotContain("-secret", "[1/5]");
            assertThat(job.finish(folder, flags + "right-secret)")).doesNotContain("-secret");
        } finally {
            judge.stop(0);
        }
        assertThat(TinyRlhf.files(folder)).noneMatch(file -> Results.text(file).contains("-secret"));
    }

    private AutoCloseable mount(String size) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/bin/mount")) && new ProcessBuilder("mount", "-t", "tmpfs", "-o",
                "size=" + size, "tmpfs", folder.toString()).start().waitFor() == 0, "needs the right to mount a tmpfs");
        return () -> assertThat(new ProcessBuilder("umount", "-l", folder.toString()).start().waitFor()).isZero();
    }

    @Test
    void aDiskThatIsTooSmallForALaterStageIsRefusedFirst() throws Exception {
        try (AutoCloseable _ = mount("3300k")) {
            Path out = folder.resolve("run");
            String refusal = job.run(out, "").refusal();
            assertThat(refusal).containsPattern("the stage grpo lacks [\\d.]+ MB of disk space");
            assertThat(out.resolve("sft")).doesNotExist();
            job.finish(out, refusal.replaceFirst("(?s).*if you run hone rlhf with ([^.]*)\\..*", "$1"));
        }
    }

    /** The free space takes the logs, but only a part of a checkpoint or of a model. */
    @Test
    void aDiskThatFillsInEachStageLosesNoCheckpoint() throws Exception {
        try (AutoCloseable _ = mount("16m")) {
            Path out = folder.resolve("run");
            Path filler = folder.resolve("filler");
            for (String stage : List.of("sft", "reward", "gate", "grpo")) {
                boolean trains = !stage.equals("gate");
                if (trains) { assertThat(job.run(out, "--resume --" + stage + ".stop_at 2").code()).isOne(); }
                String log = untilFull(out, trains ? "step 3/4" : "] gate", filler, trains ? 60_000 : 0);
                assertThat(log).contains(trains ? "--resume" : "No space left").containsIgnoringCase("free")
                        .doesNotContain("internal error");
                if (trains) {
                    try (Checkpoint kept = new CheckpointFolder(out.resolve(stage), _ -> {}).newestGood()
                            .orElseThrow()) {
                        assertThat(kept.state().step()).isEqualTo(2);
                    }
                }
                Files.delete(filler);
            }
            assertThat(job.finish(out, "--resume --save_total_limit 1 --save_steps 0"))
                    .contains("gate: already done", "resuming after step 2");
            TinyRlhf.assertSameResult(out, unbroken, 0);
        }
    }

    /** Fills the disk when the log has a text. If the run then waits for space, the user ends it. */
    private String untilFull(Path out, String moment, Path filler, int left) {
        ByteArrayOutputStream log = new ByteArrayOutputStream() {
            @Override public synchronized void write(byte[] bytes, int from, int length) {
                super.write(bytes, from, length);
                String text = new String(bytes, from, length, StandardCharsets.UTF_8);
                if (text.contains(moment) && !Files.exists(filler)) {
                    AtomicFiles.writing(filler,
                            () -> Files.write(filler, new byte[(int) RunFiles.free(folder) - left]));
                }
                if (text.contains("the run waits")) { Thread.currentThread().interrupt(); }
            }
        };
        PrintStream stream = new PrintStream(log, true, StandardCharsets.UTF_8);
        int code = Main.run(job.words(out, "--resume"), InputStream.nullInputStream(), stream, stream);
        Thread.interrupted();
        assertThat(code).as("%s", log).isNotZero();
        return log.toString(StandardCharsets.UTF_8);
    }
}
