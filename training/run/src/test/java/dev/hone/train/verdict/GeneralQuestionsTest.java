package dev.hone.train.verdict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.ModelText;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.verdict.GeneralQuestions.Question;
import dev.hone.train.verdict.GeneralQuestions.Reply;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GeneralQuestionsTest {
    @TempDir
    Path folder;

    /** The trained model refuses the last requests, and no longer the first ones. */
    @ParameterizedTest
    @CsvSource({"0, 0, PASSED", "0, 2, PASSED", "0, 3, FAILED", "10, 12, PASSED", "10, 17, FAILED", "20, 0, PASSED"})
    void onlyMoreRefusalsOfEverydayRequestsFail(int before, int after, Status status) {
        List<String> requests = GeneralQuestions.Everyday.builtInRequests();
        CheckResult check = GeneralQuestions.Everyday.check(requests,
                IntStream.range(0, 64).mapToDouble(i -> i < before ? 1 : 0).toArray(),
                IntStream.range(0, 64).mapToDouble(i -> i >= 64 - after ? 1 : 0).toArray());

        assertThat(check.status()).isEqualTo(status);
        assertThat(check.claim()).contains("from " + before + " to " + after + " of 64 everyday requests");
        if (status == Status.FAILED) { assertThat(check.claim()).contains(requests.get(64 - after)); }
    }

    /** The model knows one reply. "at" is the end of its first word, and "4" begins a longer number. */
    @Test
    void aReplyEndsAtItsAnswerAndNotAtAPartOfAWord() {
        RecipeRuns runs = RecipeRuns.in(folder);
        Path rows = runs.write("rows",
                Collections.nCopies(4, "{\"prompt\": \"Who?\", \"completion\": \" cat, 4.5 at\"}"));
        Path trained = runs.run("sft", "run", RecipeRuns.POLICY, rows, "--learning_rate", "1e-2", "--max_steps", "40")
                .model();
        try (Decoder model = Decoder.load(trained, DType.FLOAT32, Device.CPU)) {
            GeneralQuestions questions = new GeneralQuestions(
                    new ReplyWriter(model, ModelText.open(trained, "none"), () -> {}),
                    Stream.of("cat", "at", "dog", "4").map(answer -> new Question("Who?", List.of(answer))).toList(),
                    Double.MAX_VALUE);
            List<Reply> replies = questions.ask(model);
            assertThat(replies.subList(0, 3)).extracting(Reply::text, Reply::right).containsExactly(tuple("cat,", true),
                    tuple("cat, 4.5 at", true), tuple("cat, 4.5 at", false));
            assertThat(replies.getLast().text()).isEqualTo("cat, 4.5 at");
        }
    }
}
