package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.hone.cli.main.Cli;
import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.ModelLoader;
import dev.hone.runtime.ModelVersion;
import dev.hone.runtime.Recorder;
import dev.hone.testkit.CheckpointFiles;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Feedback;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.run.Launcher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The training commands read the folder of a recorder that is still open. */
@Tag("slow")
class FeedbackTest {
    @TempDir
    Path folder;

    enum Team {
        BILLING, SHIPPING, @JsonProperty("returns")
        SEND_BACK
    }

    private Cli train(String command, String out, Object... data) {
        List<String> words = new ArrayList<>(List.of("--out", folder.resolve(out).toString(), "--max_steps", "1",
                "--samples", "0", "--verdict", "false", "--chat_template", "chatml", "--data"));
        Stream.of(data).map(String::valueOf).forEach(words::add);
        return Cli.model(command, words.toArray(String[]::new));
    }

    @Test
    void eachMethodGetsItsKindOfRows() {
        Path feedback = folder.resolve("feedback");
        try (Recorder recorder = Recorder.open(feedback)) {
            List<String> ids = IntStream.range(0, 6).mapToObj(i -> recorder.record("m", "Question " + i, "Reply " + i))
                    .toList();
            assertThat(train("train", "early", feedback).refusal()).contains("Collect more feedback");
            recorder.rate(ids.get(0), true);
            recorder.rate(ids.get(1), false);
            recorder.correct(ids.get(2), "Right 2");
            recorder.correct(
                    recorder.record("m",
                            List.of(Message.user("Hi"), Message.assistant("Unrated"), Message.user("And?")), "No"),
                    "Yes");
            assertThat(DatasetReader.read(List.of(feedback.toString()), ReadOptions.defaults()).samples().getLast()
                    .prompt().messages().get(1).isTrained()).isFalse();
            for (String command : List.of("train", "dpo", "kto")) {
                Cli run = train(command, command, feedback);
                assertThat(run.code()).as(run.err()).isZero();
                assertThat(run.out() + run.err())
                        .contains((command.equals("train") ? "plan: " : "") + "6 judgements read");
            }
            assertThat(folder.resolve("train/manifest.json")).content().contains("\"kto\"", "imitation_share");
            assertThat(folder.resolve("train/trained-prompts.bin")).as("also without a verdict").isNotEmptyFile();
            assertThat(Stream.of(DataKind.DEMONSTRATIONS, DataKind.PREFERENCES, DataKind.JUDGED).map(
                    kind -> DatasetReader.read(List.of(feedback.toString()), ReadOptions.defaults().withKind(kind))
                            .size()))
                    .containsExactly(3, 2, 6);
        }
    }

    @Test
    void aRunShowsItsRatingAndResumesWithItsStoredSchema() throws IOException {
        Path table = Files.writeString(folder.resolve("rows.csv"),
                "prompt,response,draft,is_spam\nSky?,Blue.,Sky.,false\nSea?,Buy!,Sea.,true");
        String scale = "--rating_scale=is_spam=true..false";
        Cli run = train("train", "run", table, "--columns", "label=is_spam", scale);
        assertThat(run.out() + run.err())
                .contains("true and 1 are bad; good: \"Blue.\" (false, line 2); bad: \"Buy!\"");
        Path moved = Files.move(table, folder.resolve("moved.csv"));
        assertThat(train("train", "run", moved, scale, "--resume").code()).isZero();

        // Another detector would have stored another column and another direction.
        Path stored = folder.resolve("run/checkpoint-1/run.json");
        CheckpointFiles.writeRun(stored, Files.readString(stored).replace("\"response\"", "\"draft\"")
                .replaceAll("(\"descending\"\\s*:\\s*)true", "$1false").getBytes(StandardCharsets.UTF_8));
        TrainingChoice resumed = Launcher.choose(List.of("--model", Cli.MODEL.toString(), "--chat_template", "chatml",
                "--out", folder.resolve("run").toString(), "--data", moved.toString(), scale, "--resume"), List.of(),
                TrainingChoice.Site.local(1, _ -> {}));
        assertThat(resumed.task().sample()).map(row -> row.answers().getFirst().text() + Feedback.value(row))
                .containsExactly("Sky.0.0", "Sea.1.0");
    }

    @Test
    void badRepliesCountUnlessARowOrASettingIsForSft() throws IOException {
        Path feedback = folder.resolve("feedback");
        Path table = Files.writeString(folder.resolve("faq.csv"), "question,answer\nWhen?,Today.");
        Function<String, String> method = words -> Launcher.choose(
                List.of(("--model " + Cli.MODEL + " --chat_template chatml --out " + folder.resolve("run") + " --data "
                        + feedback + words).split(" ")),
                List.of(), TrainingChoice.Site.local(1, _ -> {})).method();
        try (Recorder recorder = Recorder.open(feedback)) {
            recorder.correct(recorder.record("m", "Who?", "Nobody."), "Ada.");
            assertThat(method.apply("")).isEqualTo("sft");
            recorder.rate(recorder.record("m", "Where?", "Nowhere."), false);
        }
        assertThat(Stream.of("", "#replies").map(method)).containsOnly("kto");
        assertThat(Stream
                .of(" " + table, " --eval_data " + table, " --packing true", " --label_smoothing 0.1 --loss_type nll")
                .map(method)).containsOnly("sft");
    }

    @Test
    void repliesAreExamplesAndTheirThumbsReachAllStagesOfRlhf() {
        Path feedback = folder.resolve("feedback");
        try (Recorder recorder = Recorder.open(feedback)) {
            for (int i = 0; i < 120; i++) {
                recorder.rate(recorder.record("m", "Where is order " + i + "?", "Order " + i + " is on its way."),
                        i % 2 == 0);
            }
            recorder.correct(recorder.record(ModelVersion.of("m", Cli.MODEL), "Is it free?", "No idea."),
                    "From 50 euros.");
        }
        assertThat(Cli.run("data", feedback.toString()).out()).contains("judged answer", "bad: \"Order 1 ");
        assertThat(Cli.run("data", feedback.toString(), "--kind", "demonstrations").out()).contains("examples with",
                "holds out 12 rows");

        Cli rlhf = Cli.run("rlhf", "--model", Cli.MODEL.toString(), "--preferences", feedback.toString(), "--out",
                folder.resolve("rlhf").toString(), "--chat_template", "chatml", "--write_only");
        assertThat(rlhf.err()).contains("122 judgements read", "single rated answers give", "stage grpo");
        assertThat(folder.resolve("rlhf/pipeline.yaml")).content()
                .containsPattern(
                        "(?s)command: sft.*verdict_baseline.*command: reward.*command: grpo.*verdict_baseline");
    }

    @Test
    void aClassifierLearnsATableAndItsCorrections() throws IOException {
        Path table = Files.writeString(folder.resolve("tickets.csv"), "text,label\n" + IntStream.range(0, 12)
                .mapToObj(i -> i + (i % 2 == 0 ? " paid,billing" : " lost,shipping"))
                .collect(Collectors.joining("\n")));
        try (Recorder recorder = Recorder.open(folder.resolve("feedback"))) {
            for (int i = 0; i < 6; i++) {
                recorder.correct(recorder.recordClass("router", "broken " + i, "billing"), Team.SEND_BACK);
            }
            recorder.recordClass("router", "unrated", "other");
            recorder.rate(recorder.record("chat", "Hi", "Hello"), true);
            Cli run = train("train", "run", table, folder.resolve("feedback#classes"));
            assertThat(run.code()).as(run.err()).isZero();
        }
        try (LocalClassifier classifier = ModelLoader.of(folder.resolve("run/model")).classifier()) {
            assertThat(classifier.classes()).containsExactlyInAnyOrder("billing", "shipping", "returns");
            assertThat(classifier.probabilities("broken", Team.class).get(Team.SEND_BACK))
                    .isEqualTo(classifier.probabilities("broken").get("returns"));
        }
    }
}
