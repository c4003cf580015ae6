package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.config.ConfigException;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code hone train} finds the method that a person who knows them all would begin with, or says what is unclear. */
@Tag("slow")
class InferredCommandTest {
    private static final Map<String, String> ROWS = Map.ofEntries(
            Map.entry("demonstrations", "{\"prompt\": \"Say %d\", \"completion\": \" It is %d.\"}"),
            Map.entry("pairs", "{\"prompt\": \"Say %d\", \"chosen\": \" It is.\", \"rejected\": \" No, %d.\"}"),
            Map.entry("verdicts", "{\"prompt\": \"Say %d\", \"completion\": \" It is.\", \"label\": true}"),
            Map.entry("classes", "{\"prompt\": \"Say %d\", \"completion\": \" It is.\", \"label\": %d}"),
            Map.entry("scores", "{\"prompt\": \"Say %d\", \"completion\": \" It is.\", \"reward\": 0.%d}"),
            Map.entry("lists", "{\"prompt\": \"Say %d\", \"responses\": [\"a\", \"b\"], \"scores\": [1, 0.%d]}"),
            Map.entry("calls", "{\"prompt\": \"Say %d\", \"completion\": \"say(%d)\"}"),
            Map.entry("named", "{\"text\": \"Say %d\", \"category\": \"kind %d\"}"),
            Map.entry("ranks", "{\"prompt\": \"Say %d\", \"completion\": \" It is.\", \"rank\": %d}"),
            Map.entry("prompts", "{\"prompt\": \"Say %d\"}"),
            Map.entry("unknown", "{\"frage\": \"Say %d\", \"antwort\": \"%d\"}"),
            Map.entry("own", "{\"q\": \"Say %d\", \"good\": \" It is.\", \"bad\": \" No, %d.\"}"));

    @TempDir
    Path folder;

    private List<String> words(String rows, String more) throws IOException {
        Path data = folder.resolve(rows + ".jsonl");
        Files.writeString(data, IntStream.range(0, 8).mapToObj(i -> ROWS.get(rows).replace("%d", "" + i))
                .collect(Collectors.joining("\n")));
        List<String> words = new ArrayList<>(
                List.of("--model", Cli.MODEL.toString(), "--data", data.toString(), "--out",
                        folder.resolve("run").toString()));
        if (!more.isEmpty()) { words.addAll(List.of(more.split(" "))); }
        return words;
    }

    private static String found(List<String> words, Consumer<String> told) {
        return Main.COMMANDS.require("train").meant(words, Main.COMMANDS, "hone", told).name();
    }

    @ParameterizedTest
    @CsvSource({"demonstrations, '', sft", "pairs, '', dpo", "verdicts, '', kto", "classes, '', ilql",
            "scores, '', ilql", "lists, '', dpo", "prompts, --reward length(target=5), grpo",
            "demonstrations, --reward numeric_match --beta 0.1, grpo", "prompts, --reward_model /r --max_steps 3, grpo",
            "own, '--columns prompt=q,chosen=good,rejected=bad', dpo",
            "pairs, --prompt_field prompt --completion_field chosen, sft", "pairs, --dataset_text_field chosen, sft",
            "demonstrations, --privileged_context completion, sdft",
            "demonstrations, --teacher_url http://localhost:1/v1, gkd"})
    void takesTheMethodThatFits(String rows, String more, String method) throws IOException {
        List<String> told = new ArrayList<>();
        assertThat(found(words(rows, more), told::add)).isEqualTo(method);
        assertThat(told).singleElement().asString().contains("equivalent command: hone " + method + " --model ");
    }

    @Test
    void anUnclearJudgementIsNoReasonForSft() throws IOException {
        List<String> words = words("ranks", "");
        assertThatThrownBy(() -> resolved(words)).hasMessageContainingAll("ranks=rank", "--ignore_columns rank");
        assertThat(found(words("ranks", "--columns ranks=rank"), _ -> {})).isEqualTo("ilql");
        assertThat(resolved(words("ranks", "--columns ranks=rank"))).contains("--learning_rate");
    }

    private static String resolved(List<String> words) {
        return String.join(" ", Main.COMMANDS.require("train").resolve(words, Main.COMMANDS, _ -> {}).words());
    }

    @ParameterizedTest
    @CsvSource({"demonstrations, '', --num_train_epochs 30", "calls, '', --load_best_model_at_end false",
            "named, '', label=category", "verdicts, '', --num_train_epochs 3", "scores, '', --num_train_epochs 3",
            "lists, '', --num_train_epochs 3",
            "own, '--columns prompt=q,chosen=good,rejected=bad', --num_train_epochs 3",
            "prompts, --reward length(target=5), --max_steps 32",
            "demonstrations, --privileged_context completion, --num_train_epochs 3"})
    void choosesSettingsForEachKindOfData(String rows, String more, String flag) throws IOException {
        assertThat(resolved(words(rows, more))).contains("--learning_rate", flag);
    }

    @Test
    void aResumedRunKeepsItsSettingsAndSavesACompleteModel() throws IOException {
        String flags = "--lora_r 2 --max_steps 2 --samples 0 --chat_template none --dtype fp32";
        for (String more : List.of(" --stop_at 1 --learning_rate 0.0123", " --resume")) {
            Cli cli = Cli.run(Stream.concat(Stream.of("train"), words("demonstrations", flags + more).stream())
                    .toArray(String[]::new));
            assertThat(cli.code()).as(cli.err()).isZero();
            assertThat(cli.err()).contains("--learning_rate 0.0123", "--train_mode lora");
        }
        assertThat(folder.resolve("run/model/model.safetensors")).exists();
    }

    @Test
    void looksAtFilesOfWhichAShareIsWanted() throws IOException {
        List<String> words = words("pairs", "");
        words.replaceAll(word -> word.endsWith(".jsonl") ? word + "(share=0.5)" : word);
        assertThat(found(words, line -> {})).isEqualTo("dpo");
    }

    @Test
    void namesColumnsThatItDoesNotKnow() throws IOException {
        List<String> words = words("unknown", "");
        assertThatThrownBy(() -> found(words, line -> {})).hasMessageContainingAll("frage, antwort", "prompt_field");
        assertThat(found(words("unknown", "--prompt_field frage --completion_field antwort"), line -> {}))
                .isEqualTo("sft");
    }

    @Test
    void aTeacherMayHaveAnotherTokenizer() throws IOException {
        List<String> words = words("demonstrations", "--teacher_model " + Cli.MODEL);
        assertThat(found(words, told -> {})).isEqualTo("gkd");
        words.set(words.size() - 1, Golden.path("tokenizers", "gpt2_bytelevel").toString());
        assertThat(found(words, told -> {})).isEqualTo("gold");
    }

    @ParameterizedTest
    @CsvSource({"pairs, --reward length(target=5), 'a reward and pairs of a better and a worse completion', hone dpo",
            "demonstrations, --reward numeric_match --teacher_url http://localhost:1/v1, 'a reward and a teacher', hone gkd",
            "prompts, '', no reward or teacher, hone grpo (a reward)"})
    void saysWhatIsUnclearAndWhatThereIsToChooseFrom(String rows, String more, String found, String choice)
            throws IOException {
        List<String> words = words(rows, more);
        assertThatThrownBy(() -> found(words, told -> {})).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(found, "exactly one training signal", choice);
    }

    @Test
    void everySettingOfTheMethodWorksAndTheRunIsThatOfItsCommand() throws IOException {
        List<String> words = words("pairs",
                "--beta 0.3 --loss_type ipo --max_steps 1 --samples 0 --chat_template none --dtype fp32");
        words.addFirst("train");
        Cli cli = Cli.run(words.toArray(String[]::new));
        assertThat(cli.code()).as(cli.err()).isZero();
        assertThat(Files.readString(folder.resolve("run/manifest.json"))).contains("\"dpo\"", "\"ipo\"")
                .doesNotContain("\"train\"");
        words.add("--betta");
        assertThat(Cli.run(words.toArray(String[]::new)).refusal()).contains("betta", "Did you mean beta?");
    }
}
