package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.objective.distillation.Gkd;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.safetensors.SafetensorsException;
import dev.hone.testkit.Golden;
import dev.hone.text.DataException;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.distillation.DistillationRecipe;
import dev.hone.train.loop.FrozenModels;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.loop.Resources;
import dev.hone.train.loop.Run;
import dev.hone.train.loop.StepPlan;
import dev.hone.train.loop.StepSize;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.report.RunListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole runs of a student with its teacher. */
@Tag("slow")
class DistillationRunTest {
    private static final Path TEACHER = Golden.path("distill", "runs").resolve("teacher");

    private static final Path FOREIGN = Golden.path("distill", "runs").resolve("teacher_llama3");

    @TempDir
    static Path shared;

    @TempDir
    Path folder;

    private RecipeRuns runs;
    private Path data;

    @BeforeEach
    void runs() {
        runs = RecipeRuns.in(folder);
        data = runs.data("gkd");
    }

    private double[] losses(String out, Path teacher, String... settings) {
        List<String> all = new ArrayList<>(List.of("--teacher_model", teacher.toString()));
        all.addAll(List.of(settings));
        runs.run("gkd", out, RecipeRuns.POLICY, data, all.toArray(String[]::new));
        return runs.history(out).curve("loss").ys();
    }

    /** The first loss of a student that has nothing to learn from its teacher, which is the same model. */
    private double lossAtItself(String out, String... settings) {
        RecipeRuns.withoutGradient(() -> losses(out, RecipeRuns.POLICY, settings));
        return runs.history(out).curve("loss").ys()[0];
    }

    private static String[] with(String line, String... more) {
        return Stream.concat(Stream.of(line.split(" ")), Stream.of(more)).toArray(String[]::new);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--lmbda 0 --beta 0", "--lmbda 1 --beta 1", "--lmbda 0 --seq_kd true"})
    void aStudentComesNearItsTeacher(String line) {
        double[] losses = losses("run", TEACHER, with(line, "--max_steps", "25", "--learning_rate", "5e-3",
                "--per_device_train_batch_size", "12", "--max_new_tokens", "8"));
        assertThat(Arrays.stream(losses).skip(22).max().orElseThrow()).isLessThan(0.7 * losses[0]);
        double ownAnswers = line.contains("lmbda 1") ? 1 : 0;
        assertThat(runs.history("run").last("on_policy").orElse(0)).isEqualTo(ownAnswers);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--lmbda 0 --beta 0", "--lmbda 1 --beta 0.5", "--lmbda 1 --beta 1"})
    void aStudentLikeItsTeacherHasNothingToLearn(String line) {
        double loss = lossAtItself("run", with(line, "--max_steps", "1", "--max_new_tokens", "8"));
        assertThat(loss).isCloseTo(0, within(1e-6));
        assertThat(runs.history("run").last("grad_norm").orElseThrow()).isLessThan(1e-5);
    }

    @Test
    void howAStepIsCutChangesNothing() {
        String[] settings = {"--max_steps", "4", "--learning_rate", "1e-2", "--optim", "sgd", "--lmbda", "0.5",
                "--max_new_tokens", "8", "--seq_kd", "true"};
        double[] whole = losses("whole", TEACHER, with("--microbatch_tokens 100000", settings));
        assertThat(losses("parts", TEACHER, with("--microbatch_tokens 1", settings))).containsExactly(whole,
                within(1e-5));
    }

    @Test
    void aRunThatIsStoppedAndResumedEqualsAnUnbrokenOneBitForBit() {
        String[] settings = {"--teacher_model", TEACHER.toString(), "--max_steps", "8", "--learning_rate", "3e-3",
                "--lmbda", "0.5", "--max_new_tokens", "8"};
        runs.run("gkd", "whole", RecipeRuns.POLICY, data, settings);
        AtomicInteger steps = new AtomicInteger();
        runs.run("gkd", () -> steps.incrementAndGet() == 5, runs.words("broken", RecipeRuns.POLICY, data, settings));
        runs.run("gkd", "broken", RecipeRuns.POLICY, data, with("--resume true", settings));
        assertThat(SftJobTest.weights(folder.resolve("broken")))
                .isEqualTo(SftJobTest.weights(folder.resolve("whole")));
        assertThat(runs.history("whole").curve("on_policy").ys()).contains(0, 1);
    }

    /** The same teacher as a model of its own, and as an adapter that the student's frozen base takes on and off. */
    @Test
    void aTeacherMayBeAnAdapterOnTheStudentsBase() {
        Path adapter = runs.run("sft", "adapter", RecipeRuns.POLICY, data, "--train_mode", "lora", "--max_steps", "10",
                "--learning_rate", "1e-2").model();
        Path merged = runs.run("sft", "merged", RecipeRuns.POLICY, data, "--train_mode", "lora", "--max_steps", "10",
                "--learning_rate", "1e-2", "--merge_adapter", "true").model();
        String[] settings = {"--train_mode", "lora", "--max_steps", "3", "--learning_rate", "1e-2", "--lmbda", "0"};
        double[] shared = losses("shared", adapter, settings);
        assertThat(shared[0]).isGreaterThan(1e-3);
        assertThat(shared).containsExactly(losses("own", merged, settings), within(1e-5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--teacher_dtype bf16", "--teacher_quantisation int8", "--teacher_quantisation nf4"})
    void aTeacherMayBeSmallerInMemory(String line) {
        String[] settings = {"--max_steps", "1", "--lmbda", "0"};
        double[] wide = losses("wide", TEACHER, settings);
        double[] narrow = losses("narrow", TEACHER, with(line, settings));
        assertThat(narrow[0]).isCloseTo(wide[0], within(0.1 * wide[0])).isNotEqualTo(wide[0]);
    }

    /** Over the whole vocabulary it is the same; of few tokens the divergence is smaller, and nothing is read twice. */
    @Test
    void theBestTokensAreReadOnceAndKept() throws IOException {
        String cache = folder.resolve("cache").toString();
        String[] settings = {"--lmbda", "0", "--max_steps", "6", "--learning_rate", "5e-3", "--eval_split", "0.25"};
        String kept = " --teacher_cache " + cache;
        double[] whole = losses("whole", TEACHER, settings);
        assertThat(losses("all", TEACHER, with("--teacher_top_k 100000" + kept, settings))).containsExactly(whole,
                within(2e-5));
        assertThat(runs.told().toString()).contains("top 512 of 512 tokens hold 100.00 %");
        double[] few = losses("few", TEACHER, with("--teacher_top_k 20" + kept, settings));
        for (int i = 0; i < few.length; i++) { assertThat(few[i]).isPositive().isLessThan(whole[i]); }
        List<Path> files = files(cache);
        assertThat(losses("again", TEACHER, with("--teacher_top_k 20" + kept, settings))).containsExactly(few,
                within(1e-6));
        assertThat(files(cache)).isEqualTo(files);
    }

    private static List<Path> files(String folder) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of(folder))) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    /** What is kept of one teacher and its rows is never taken for another's, or for other rows. */
    @Test
    void whatBelongsToOtherDataIsNotTaken() throws IOException {
        String[] settings = {"--lmbda", "0", "--max_steps", "1", "--teacher_top_k", "512", "--teacher_cache",
                folder.resolve("cache").toString()};
        losses("first", TEACHER, settings);
        assertThat(lossAtItself("self", settings)).isCloseTo(0, within(1e-5));
        data = runs.write("others", List.of("{\"prompt\": \"Who?\", \"completion\": \"Nobody but him.\"}"));
        double[] kept = losses("others", TEACHER, settings);
        assertThat(kept[0]).isCloseTo(losses("read", TEACHER, "--lmbda", "0", "--max_steps", "1")[0], within(1e-5));
        assertThat(files(folder.resolve("cache").toString())).hasSize(3);
    }

    /** A teacher that knows the answers by heart, in tokens of its own; trained once for all cases. */
    private static synchronized Path foreignTeacher() {
        Path model = shared.resolve("teacher/model");
        if (!Files.exists(model)) {
            RecipeRuns teacherRuns = RecipeRuns.in(shared);
            teacherRuns.run("sft", "teacher", FOREIGN, teacherRuns.data("gkd"), "--max_steps", "40", "--learning_rate",
                    "1e-2",
                    "--per_device_train_batch_size", "12");
        }
        return model;
    }

    /** It brings the student to the answers. */
    @ParameterizedTest
    @ValueSource(strings = {"--lmbda 0", "--lmbda 0 --uld_use_hybrid_loss true", "--lmbda 0.5",
            "--lmbda 0 --xtoken_loss_type p_kl"})
    void aTeacherMayHaveAnotherTokenizer(String line) {
        runs.run("gold", "run", RecipeRuns.POLICY, data, with(line, "--teacher_model", foreignTeacher().toString(),
                "--max_steps", "25", "--learning_rate", "5e-3", "--per_device_train_batch_size", "12",
                "--max_new_tokens", "8"));
        double[] losses = runs.history("run").curve("loss").ys();
        assertThat(losses[24]).isPositive().isLessThan(0.8 * losses[0]);
    }

    /** The same tokenizer cuts everywhere: then a student like its teacher has nothing to learn here, either. */
    @Test
    void acrossTokenizersAStudentLikeItsTeacherHasNothingToLearn() {
        RecipeRuns.withoutGradient(() -> runs.run("gold", "run", RecipeRuns.POLICY, data, "--teacher_model",
                RecipeRuns.POLICY.toString(), "--lmbda", "0", "--max_steps", "1", "--microbatch_tokens", "1"));
        assertThat(runs.history("run").curve("loss").ys()[0]).isCloseTo(0, within(1e-6));
    }

    /** The model with the answer in its prompt teaches the model without; where the prompt says no more, nothing. */
    @Test
    void aModelTeachesItselfWhatItReads() {
        String[] settings = {"--privileged_context", "hint", "--max_new_tokens", "8",
                "--per_device_train_batch_size", "2", "--chat_template", "chatml"};
        data = hints("Say: yes, it is so.");
        double[] losses = losses("run", RecipeRuns.POLICY,
                with("--lmbda 0 --max_steps 20 --learning_rate 5e-3", settings));
        assertThat(losses[0]).isGreaterThan(1e-5);
        assertThat(Arrays.stream(losses).skip(15).max().orElseThrow()).isLessThan(0.5 * losses[0]);
        data = hints("");
        assertThat(lossAtItself("same", with("--lmbda 1 --max_steps 1 --teacher_prompt_template "
                + "{prompt}{privileged_context}", settings))).isCloseTo(0, within(1e-7));
        assertThatThrownBy(() -> losses("none", RecipeRuns.POLICY, "--privileged_context", "clue"))
                .isInstanceOf(DataException.class).hasMessageContaining("no column clue").hasMessageContaining("hint");
    }

    /** Without teacher_model it is the model itself, which may follow what it learns; a broken run goes on the same. */
    @Test
    void aTeacherThatFollowsItsStudentIsPartOfTheRun() {
        data = hints("Say: yes, it is so.");
        String[] settings = with(
                "--privileged_context hint --lmbda 1 --max_steps 8 --learning_rate 5e-3 --num_iterations 3"
                        + " --max_new_tokens 8 --per_device_train_batch_size 2 --chat_template chatml");
        String[] follows = with("--teacher_update_rate 0.2", settings);
        runs.run("sdft", "whole", RecipeRuns.POLICY, data, follows);
        AtomicInteger steps = new AtomicInteger();
        runs.run("sdft", () -> steps.incrementAndGet() == 5, runs.words("broken", RecipeRuns.POLICY, data, follows));
        runs.run("sdft", "broken", RecipeRuns.POLICY, data, with("--resume true", follows));
        assertThat(SftJobTest.weights(folder.resolve("broken")))
                .isEqualTo(SftJobTest.weights(folder.resolve("whole")));
        runs.run("sdft", "still", RecipeRuns.POLICY, data, settings);
        double[] following = runs.history("whole").curve("loss").ys();
        double[] still = runs.history("still").curve("loss").ys();
        assertThat(following[0]).isEqualTo(still[0]).isGreaterThan(1e-5);
        assertThat(following[7]).isNotEqualTo(still[7]);
    }

    private Path hints(String hint) {
        return runs.write("hints" + hint.length(), Stream.of("Is it so?", "Is it late?").map(
                prompt -> "{\"prompt\": \"%s\", \"completion\": \"Yes.\", \"hint\": \"%s\"}".formatted(prompt, hint))
                .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"minillm", "opd"})
    void aStudentComesToWriteWhatItsTeacherFindsProbable(String command) {
        runs.run(command, "run", RecipeRuns.POLICY, data, "--teacher_model", TEACHER.toString(), "--lmbda", "1",
                "--max_steps", "50", "--learning_rate", "5e-3", "--per_device_train_batch_size", "12",
                "--max_new_tokens", "8");
        double[] given = runs.history("run").curve("loss").ys();
        assertThat(Arrays.stream(given).allMatch(Double::isFinite)).isTrue();
        // completions of the trained length: over five seeds, the reverse KL fell to between 0.67 and 0.82 of its value
        String[] measure = with("--lmbda 1 --beta 1 --max_steps 1 --per_device_train_batch_size 12 --max_new_tokens 8");
        double before = losses("before", TEACHER, measure)[0];
        runs.run("gkd", "after", folder.resolve("run/model"), data,
                Stream.concat(Stream.of("--teacher_model", TEACHER.toString()), Stream.of(measure))
                        .toArray(String[]::new));
        assertThat(runs.history("after").curve("loss").ys()[0]).isLessThan(0.92 * before);
    }

    @Test
    void mistakesAreTold() throws IOException {
        assertThatThrownBy(() -> runs.run("gkd", "none", RecipeRuns.POLICY, data)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("teacher_model");
        assertThatThrownBy(() -> runs.run("opd", "given", RecipeRuns.POLICY, data, "--teacher_model",
                TEACHER.toString())).isInstanceOf(ConfigException.class).hasMessageContaining("lmbda");
        assertThatThrownBy(() -> losses("following", TEACHER, "--teacher_update_rate", "0.1"))
                .isInstanceOf(ConfigException.class).hasMessageContaining("teacher_update_rate");
        assertThatThrownBy(() -> losses("kept", TEACHER, "--teacher_top_k", "5")).isInstanceOf(ConfigException.class)
                .hasMessageContaining("lmbda 0");
        assertThatThrownBy(() -> losses("missing", folder.resolve("nobody"))).isInstanceOf(SafetensorsException.class)
                .hasMessageContaining("nobody");
        assertThatThrownBy(() -> losses("foreign", FOREIGN)).isInstanceOf(ModelException.class)
                .hasMessageContaining("a different vocabulary").hasMessageContaining("hone gold");
        Path texts = runs.write("texts", List.of("{\"text\": \"One two three\"}", "{\"text\": \"Four five six\"}"));
        assertThatThrownBy(() -> runs.run("gkd", "texts", RecipeRuns.POLICY, texts, "--teacher_model",
                TEACHER.toString())).isInstanceOf(DataException.class).hasMessageContaining("--lmbda 0");
        runs.run("gkd", "texts", RecipeRuns.POLICY, texts, "--teacher_model", TEACHER.toString(), "--lmbda", "0",
                "--max_steps", "1");
        assertThat(Files.exists(folder.resolve("texts/model/model.safetensors"))).isTrue();
    }

    /** The memory plan looks at the memory that is free then. */
    @ParameterizedTest
    @CsvSource({"--train_mode full, frozen plan", "--train_mode lora, frozen plan",
            "--teacher_top_k 5 --lmbda 0, plan"})
    void aTeacherThatStaysIsOpenedBeforeStepsArePlanned(String line, String expected) {
        List<String> words = runs.words("plan", RecipeRuns.POLICY, data,
                with(line, "--teacher_model", TEACHER.toString()));
        List<String> calls = new ArrayList<>();
        try (Decoder student = Models.decoder(RecipeRuns.POLICY, DType.FLOAT32, Device.CPU)) {
            DistillationRecipe recipe = new DistillationRecipe(RunPlan.of(RecipeRuns.settings("gkd", words)),
                    new Gkd(0.5, 0, true));
            assertThatThrownBy(() -> recipe.prepare(new Noting(calls), student))
                    .isInstanceOf(CancellationException.class);
        }
        assertThat(String.join(" ", calls)).isEqualTo(expected);
    }

    /** Ends when steps are planned. */
    private record Noting(List<String> calls, Resources resources) implements Run {
        Noting(List<String> calls) { this(calls, new Resources()); }

        @Override public Collective ranks() { return Collective.ALONE; }

        @Override public ModelPlacement placement() { return ModelPlacement.everywhere(Collective.ALONE); }

        @Override public boolean dropout() { return false; }

        @Override public RunListener listener() {
            return new RunListener() {
            };
        }

        @Override public <T extends AutoCloseable> T own(T resource) { return resources.add(resource); }

        @Override public <T extends FrozenModels> T frozen(Supplier<T> open) {
            calls.add("frozen");
            return own(open.get());
        }

        @Override public StepPlan plan(StepSize size) {
            calls.add("plan");
            resources.close();
            throw new CancellationException();
        }
    }

    @Test
    void aTeacherSmallerThanItsStudentIsWorthAWarning() {
        runs.run("gkd", "run", runs.withTokenizer(TEACHER), data, "--teacher_model", RecipeRuns.POLICY.toString(),
                "--max_steps", "1", "--lmbda", "0");
        assertThat(runs.told().toString()).contains("warning: teacher_model has").contains("fewer than the student's");
    }
}
