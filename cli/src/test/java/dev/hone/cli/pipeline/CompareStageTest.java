package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.pipeline.Pipeline;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings;
import dev.hone.pipeline.result.PipelineRun;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.data.RowImages;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pipelines whose trainings plant a word in the answers, and whose last stage chooses the result. */
@Tag("slow")
class CompareStageTest {
    @TempDir
    Path folder;
    private Path out;
    private Path file;

    @BeforeEach
    void writePrompts() throws IOException {
        out = folder.resolve("out");
        file = folder.resolve("pipeline.yaml");
        rows("prompts", "");
    }

    private Path rows(String name, String columns) throws IOException {
        return Files.write(folder.resolve(name + ".jsonl"),
                IntStream.range(0, 24).mapToObj(i -> "{\"prompt\": \"Say " + i + ":\"" + columns + "}").toList());
    }

    private String teaches(String word, String more) throws IOException {
        return "command: sft, name: " + word + ", data: " + rows(word, ", \"completion\": \" " + word + ".\"")
                + ", max_steps: 20, learning_rate: 1e-2, lr_scheduler_type: constant, verdict: false, tensorboard: false"
                + more;
    }

    /** The preferred answers are all the same, so a constant answer is no collapse. */
    private String compare(String judge) throws IOException {
        return "command: compare, data: $folder/prompts.jsonl, max_completion_length: 4, comparisons: 48, verdict_answers: "
                + rows("preferred", ", \"completion\": \" red.\"") + ", " + judge;
    }

    private void write(String... stages) throws IOException {
        Files.writeString(file,
                "out: " + out + "\nmodel: " + Cli.MODEL + "\nchat_template: none\ndtype: fp32\nstages:\n"
                        + Stream.of(stages).map(stage -> "  - {" + stage + "}\n").collect(Collectors.joining()));
    }

    private Cli run(String... flags) {
        return Cli.run(Stream.concat(Stream.of("pipeline", file.toString()), Stream.of(flags)).toArray(String[]::new));
    }

    private PipelineRun run(RewardFunction rater, BooleanSupplier stop) {
        List<Stage> kinds = new ArrayList<>(Main.COMMANDS.stages());
        kinds.addFirst(new CompareStage(Optional.of(rater), List.of()));
        return new Pipeline(PipelineSettings.of(file, true, false), new PipelinePlan(file, kinds), List.of(), _ -> {})
                .run((_, _, _) -> new PrintStream(OutputStream.nullOutputStream()), stop, PipelineRun::save);
    }

    private void assertDelivers(Path model) {
        assertThat(out.resolve("model/model.safetensors")).hasSameBinaryContentAs(model.resolve("model.safetensors"));
    }

    @Test
    void theRaterChoosesAnyStageOrTheInputModel() throws IOException {
        write(teaches("red", ""), teaches("cat", ""), compare("rater: regex(red)"));

        assertThat(run().out()).contains("better: red against the input model, judged by the rater regex: 24 wins",
                "(from the stage red)");
        assertDelivers(out.resolve("red/model"));
        assertThat(out.resolve("pipeline.html")).content().contains("Choice of the result", "random held-out prompts");
        assertThat(run().out()).contains("(from the stage red)").doesNotContain(" ran ");
        assertThat(run("--skip", "compare").out()).contains("(from the stage red)");

        assertThat(run("--rater", "regex(\"red|cat\"):-1").out()).contains("every stage is worse", "(the input model)");
        assertDelivers(Cli.MODEL);

        assertThat(run("--compare.max_time", "0.001s").err()).contains("the time limit allows 16 of 48 answers");
    }

    @Test
    void aStopAndARatersFaultLoseNoRating() throws IOException {
        write(teaches("red", ""), compare("rater: program"));
        AtomicInteger calls = new AtomicInteger();
        RewardFunction rater = answer -> Score.of(calls.incrementAndGet() > 0 && answer.answer().contains("red"));

        assertThat(run(rater, () -> Files.exists(out.resolve("compare/samples.cache"))).stopped()).isPresent();
        assertThat(run(rater, () -> calls.get() > 0).stopped()).isPresent();
        assertThatThrownBy(() -> run(_ -> { throw new IllegalStateException("no licence"); }, () -> false))
                .hasMessageContainingAll("no licence", "The 16 ratings so far stay");
        assertThat(out.resolve("model")).doesNotExist();

        assertThat(run(rater, () -> false).origin()).contains("from the stage red");
        assertThat(calls).hasValue(2 * 48);
    }

    @Test
    void equalAnswersTieWithoutARequest() throws IOException {
        write(compare("rater: program, candidates: [" + TinyRlhf.copy(Cli.MODEL, folder.resolve("copy")) + "]"));

        PipelineRun run = run(_ -> { throw new AssertionError(); }, () -> false);

        assertThat(run.verdict().headline()).contains("no stage beats the input model", "0 wins, 24 ties, 0 losses");
    }

    @Test
    void peopleJudgeAQloraAdapter() throws IOException {
        write(teaches("red", ", train_mode: qlora"), compare("rater: people"));
        Cli waiting = run();
        assertThat(waiting.code()).as(waiting.err()).isEqualTo(1);
        assertThat(waiting.err()).contains("compare waits for the ratings of", "hone annotate", "it is quantised");

        RatingFolder ratings = RatingFolder.waiting(out).orElseThrow();
        assertThat(ratings.asked()).anyMatch(set -> set.answers().getLast().reply().content().startsWith(" "));
        Files.write(new AnnotationFolder(ratings.path()).judgements(), ratings.asked().stream().map(set -> {
            Item item = set.item();
            int trained = item.answers().indexOf(set.answers().getLast().text());
            return RowImages.line(Map.of("item", item.id(), "state", "done", "groups",
                    List.of(List.of(trained), List.of(1 - trained))));
        }).toList());

        assertThat(run("--resume").out()).contains("judged by people", " 0 losses");
        assertThat(run("--from", "red").out()).as("the ratings stay").contains("judged by people");
    }

    @Test
    void afterAFailedTestTheRaterComparesTheEarlierModels() throws IOException {
        write(teaches("red", ""), "command: evaluate, data: $folder/prompts.jsonl, max_completion_length: 4,"
                + " reward: regex(cat), min_score: {regex: 0.9}", teaches("cat", ""), compare("rater: regex(red)"));

        assertThat(run().refusal()).contains("ends in the stage evaluate", "is from the stage red");
        assertThat(run("--skip", "evaluate").out()).contains("cat against red", "(from the stage red)");
    }

    @Test
    void mistakesAreReportedBeforeAnyTraining() throws IOException {
        write(teaches("red", ""), compare("candidates: [stage red, stage blue]"));

        assertThat(run().refusal()).contains("candidates", "stage blue", "a rater, reward_model or reward");
    }
}
