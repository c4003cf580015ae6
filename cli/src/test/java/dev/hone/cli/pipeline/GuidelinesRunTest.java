package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import dev.hone.cli.main.Cli;
import dev.hone.testkit.ChatMock;
import dev.hone.train.report.GuidelineReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Guidelines in all commands. The teacher needs a correction for every other prompt, and the rater wants the word "red". */
@Tag("slow")
class GuidelinesRunTest {
    private static final String RULES = """
            Colours only.

            - Name the colour red.
            - Be brief. `length_limit(3)`
            - Never name a cat. `words(forbidden=[cat])`
            """;

    @TempDir
    Path folder;
    private final AtomicInteger credit = new AtomicInteger(Integer.MAX_VALUE);
    private final AtomicInteger invented = new AtomicInteger();
    private final List<String> paid = Collections.synchronizedList(new ArrayList<>());
    private ChatMock teacher;
    private ChatMock rater;

    @BeforeEach
    void start() throws IOException {
        teacher = new ChatMock(this::teach);
        rater = new ChatMock(
                asked -> "{\"1\": {\"reason\": \"I looked for red\", \"verdict\": \"%s\"}, \"2\": {\"verdict\": \"kept\"}}"
                        .formatted(asked.matches("(?s).*\\[answer].*red.*") ? "kept" : "broken"));
        Files.writeString(folder.resolve("rules.md"), RULES);
        Files.writeString(folder.resolve("system.txt"), "Paint.\n");
        Files.write(folder.resolve("prompts.txt"), IntStream.range(0, 80).mapToObj("Say %d:"::formatted).toList());
    }

    @AfterEach
    void stop() { Stream.of(teacher, rater).forEach(ChatMock::close); }

    private String teach(String asked) {
        if (credit.getAndDecrement() <= 0) { return "429 {\"error\": {\"code\": \"insufficient_quota\"}}"; }
        if (asked.startsWith("Say")) { paid.add(asked); }
        if (asked.contains("new tasks")) {
            return "{\"tasks\": [\"Invent%d\", \"Say 3:\"]}".formatted(invented.incrementAndGet());
        }
        return asked.matches("Say \\d*[13579]:") ? "a cat." : "red.";
    }

    /** A word with @ is a file in the test's folder. */
    private Cli hone(String words) { return Cli.run(words.replace("@", folder + "/").split(" +")); }

    private String rlhf(String flags) {
        return "rlhf --model " + Cli.MODEL + " --prompts @prompts.txt --guidelines @rules.md --rater " + rater.url()
                + " --out @run"
                + " --chat_template chatml --system_prompt @system.txt --dtype fp32 --tensorboard false --max_completion_length 6"
                + " --rehearsal_rows 0 --sft.learning_rate 3e-3 --sft.train_mode full --grpo.max_steps 2 --verbose true "
                + flags;
    }

    private static String output(Cli run) {
        assertThat(run.code()).as(run.err()).isZero();
        return run.err() + run.out();
    }

    @Test
    void aTeachersCorrectedRepliesArePaidOnceAndTheResultIsATable() throws IOException {
        String command = rlhf("--teacher " + teacher.url() + " --teacher_prompts 2");
        credit.set(20);
        assertThat(hone(command).refusal()).contains("the teacher at", "has no credit left");
        credit.set(Integer.MAX_VALUE);
        assertThat(output(hone(command + " --resume"))).contains("verdict: better", "hone audit", "--guidelines")
                .containsPattern("0 % \\(0 to \\d+\\) +100 % \\(\\d+ to 100\\) +All guidelines together");
        assertThat(paid).doesNotHaveDuplicates();
        assertThat(teacher.asked)
                .anyMatch(asked -> asked.contains("- Name the colour red. (I looked for red)\n- Never name a cat."));
        assertThat(teacher.requests).anyMatch(
                request -> request.at("/messages/0/content").asString().startsWith("Paint.\n\nColours only."));
        assertThat(Files.readAllLines(folder.resolve("run/teach/rows.jsonl")))
                .allMatch(row -> row.contains("\"red.\"") && !row.contains("Colours"))
                .filteredOn(row -> row.contains("Invent")).hasSize(2);
        assertThat(GuidelineReport.read(folder.resolve("run")).answers()).isNotEmpty()
                .noneMatch(each -> each.prompt().contains("Invent") || paid.contains(each.prompt()));
        assertThat(Files.readString(folder.resolve("run/pipeline.html"))).contains("Never name a cat.");
    }

    @Test
    void thePlanCountsPaidTokensAndGivesAGpuItsSteps() {
        String plan = "plan " + rlhf("--teacher " + teacher.url()).replace("--grpo.max_steps 2", "");
        assertThat(output(hone(plan)))
                .containsPattern("the teacher will get about [\\d,]+ requests, with up to [\\d,]+ input tokens")
                .containsPattern("for all stages, the rater will get about [\\d,]+ requests")
                .contains("grpo: 18 steps");
        assertThat(output(hone(plan.replace("fp32", "bf16") + " --device rtx4090"))).contains("grpo: 32 steps");
        assertThat(List.of(teacher.asked, rater.asked)).allMatch(List::isEmpty);
    }

    @Test
    void badFilesAreRefusedBeforeAnyRequest() throws IOException {
        String command = rlhf("--teacher " + teacher.url());
        assertThat(hone(command.replace("rules.md", "none.md")).refusal()).contains("none.md");
        assertThat(hone(command.replace("system.txt", "none.txt")).refusal()).contains("system_prompt", "none.txt");
        Files.writeString(folder.resolve("rules.md"), "Be nice.");
        assertThat(hone(command).refusal()).contains("has no list");
        assertThat(List.of(teacher.asked, rater.asked)).allMatch(List::isEmpty);
    }

    @Test
    void aModelWithoutUsableSamplesEndsEarlyWithARemedy() throws IOException {
        assertThat(hone(rlhf("--attempts 1")).refusal()).contains("SFT needs at least 8 replies", "--teacher");
        assertThat(folder.resolve("run/sft/model")).doesNotExist();

        Files.write(folder.resolve("examples.jsonl"),
                IntStream.range(100, 160).mapToObj("{\"prompt\": \"Say %d:\", \"completion\": \"red.\"}"::formatted)
                        .toList());
        assertThat(output(hone(rlhf("--attempts 1 --demonstrations @examples.jsonl --overwrite"))))
                .contains("verdict: better");
    }

    @Test
    void aServerAnswersPromptsAndIsTested() throws IOException {
        String source = " --url " + teacher.url() + " --data @prompts.txt --system_prompt @system.txt";
        output(hone("generate" + source + " --out @rows.jsonl"));
        output(hone("generate" + source + " --out @rows.jsonl"));
        assertThat(paid).hasSize(80);
        assertThat(Files.readAllLines(folder.resolve("rows.jsonl"))).hasSize(80).first().asString()
                .contains("\"Paint.\"", "Say 0:", "\"completion\":\"red.\"");
        assertThat(
                output(hone("evaluate" + source + " --guidelines @rules.md --rater " + rater.url() + " --out @test")))
                .containsPattern("100 % .* Be brief.\n50 % \\(39 to 61\\) +Never name a cat.");
        assertThat(Files.readString(folder.resolve("test/report.html"))).contains("I looked for red");
    }

    @Test
    void aJudgesCriteriaComeFromAFile() throws IOException {
        Files.writeString(folder.resolve("rows.jsonl"), "{\"prompt\": \"Snow?\", \"completion\": \"White\"}\n");
        try (ChatMock judge = new ChatMock(_ -> "{\"score\": 7}")) {
            output(hone("label --data @rows.jsonl --out @labels.jsonl --judge judge(url=" + judge.url()
                    + ",criteria=@rules.md)"));
            assertThat(judge.paid()).singleElement().asString().contains("Name the colour red.")
                    .doesNotContain("rules.md");
        }
    }
}
