package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.testkit.Golden;
import dev.hone.text.DataException;
import dev.hone.train.data.UnavailableException;
import dev.hone.train.distillation.TeacherServerStub;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whole runs of a student whose teacher is behind an OpenAI-compatible endpoint. */
@Tag("slow")
class ServedTeacherRunTest {
    private static final Path TEACHER = Golden.path("distill", "runs").resolve("teacher");

    @TempDir
    Path folder;

    private RecipeRuns runs;
    private Path data;
    private TeacherServerStub server;

    @BeforeEach
    void start() throws IOException {
        runs = RecipeRuns.in(folder);
        data = runs.data("gkd");
        server = new TeacherServerStub(TEACHER);
    }

    @AfterEach
    void stop() { server.close(); }

    private double[] losses(String command, String out, String teacher, String line) {
        runs.run(command, out, RecipeRuns.POLICY, data, (teacher + " " + line).split(" +"));
        return runs.history(out).curve("loss").ys();
    }

    private String served(String more) { return "--teacher_url " + server.url() + " " + more; }

    /** Asked for all tokens, it says what a model in memory says; only the written ones matter to hone opd. */
    @ParameterizedTest
    @CsvSource({"gkd, --lmbda 0, false", "gkd, --lmbda 0.5 --beta 1, true", "opd, --lmbda 1, false",
            "minillm, --lmbda 1, true"})
    void itTeachesAsAModelInMemoryDoes(String command, String line, boolean echoes) {
        server.echoes = echoes;
        String more = line + " --max_steps 4 --learning_rate 1e-2 --optim sgd --max_new_tokens 6 --eval_split 0.25";
        double[] expected = losses(command, "memory", "--teacher_model " + TEACHER, more);
        double[] losses = losses(command, "served", served(command.equals("opd") ? "" : "--teacher_top_k 512"), more);
        assertThat(losses).containsExactly(expected, within(5e-5));
        assertThat(server.requests()).isPositive();
    }

    /** Silence and failures are told and waited for; the key is sent, and stands nowhere. */
    @Test
    void aServerThatIsSilentForAWhileIsAskedAgain() throws IOException {
        String key = Objects.requireNonNull(System.getenv("PATH"));
        server.codes = number -> number == 2 ? 0 : number == 3 ? 503 : 200;
        losses("gkd", "run", served("--teacher_token_env PATH --teacher_timeout 2 --teacher_top_k 20"),
                "--lmbda 1 --max_steps 2 --max_new_tokens 4");
        assertThat(runs.told().toString())
                .contains("waiting for the teacher: the service took more than 2.0 s; ", "HTTP 503")
                .doesNotContain(key);
        assertThat(server.keys).containsOnly("Bearer " + key);
        try (Stream<Path> files = Files.walk(folder.resolve("run"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1)).as("%s", file)
                        .doesNotContain(key);
            }
        }
    }

    /** Where it stays away the run ends with what it has learned, and goes on as if nothing had been. */
    @Test
    void aServerThatStaysAwayCostsNothingThatWasLearned() {
        String line = "--lmbda 1 --max_steps 6 --max_new_tokens 4 --learning_rate 5e-3 --teacher_retries 0"
                + " --teacher_top_k 20 --save_steps 100";
        losses("gkd", "whole", served(""), line);
        server.codes = number -> number > 24 + 3 * 4 ? 401 : 200;
        assertThatThrownBy(() -> losses("gkd", "broken", served(""), line)).isInstanceOf(UnavailableException.class)
                .hasMessageContaining("HTTP 401").hasMessageContaining("3 steps is saved")
                .hasMessageContaining("--resume");
        server.codes = number -> 200;
        losses("gkd", "broken", served("--resume true"), line);
        assertThat(SftJobTest.weights(folder.resolve("broken")))
                .isEqualTo(SftJobTest.weights(folder.resolve("whole")));
    }

    @Test
    void storedLogProbsCountOnlyForTheirTeacher() {
        String line = "--lmbda 0 --max_steps 2 --teacher_top_k 20 --teacher_cache " + folder.resolve("cache");
        double[] first = losses("gkd", "first", served(""), line);
        int requests = server.requests();
        server.factor = 2;
        assertThat(losses("gkd", "other", served(""), line)).isNotEqualTo(first);
        assertThat(server.requests()).isEqualTo(2 * requests);
        server.factor = 1;
        assertThat(losses("gkd", "again", served(""), line)).isEqualTo(first);
        assertThat(server.requests()).as("only the trial").isEqualTo(2 * requests + 1);
    }

    @Test
    void mistakesAreTold() {
        assertThatThrownBy(() -> losses("gkd", "two", served(""), "--teacher_model " + TEACHER))
                .isInstanceOf(ConfigException.class).hasMessageContaining("one teacher");
        assertThatThrownBy(
                () -> losses("gkd", "open", "--teacher_url http://example.org/v1", "--teacher_token_env PATH"))
                .isInstanceOf(ConfigException.class).hasMessageContaining("https://");
        assertThatThrownBy(() -> losses("gold", "foreign", served(""), "--lmbda 0")).isInstanceOf(ConfigException.class)
                .hasMessageContaining("teacher_url");
        server.codes = number -> 201; // an answer without log-probs
        assertThatThrownBy(() -> losses("gkd", "mute", served(""), "--lmbda 0 --max_steps 1"))
                .isInstanceOf(DataException.class).hasMessageContaining("prompt_logprobs");
    }
}
