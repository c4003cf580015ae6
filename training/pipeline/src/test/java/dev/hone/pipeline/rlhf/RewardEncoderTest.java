package dev.hone.pipeline.rlhf;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.AtomicFiles;
import dev.hone.hub.Hub;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** The start of the reward model. The policy has only a configuration and a tokenizer. */
class RewardEncoderTest {
    private static final String PROMPT = "name[Mill], food[Thai], area[harbour]";
    private static final String ANSWER = "The Mill is a place in the harbour area with Thai food.";
    /** With 12 layers, this width gives about 150 M parameters. */
    private static final int SMALL = 1024;

    @TempDir
    Path folder;
    private final List<String> notes = new ArrayList<>();
    private final Map<String, Object> settings = new HashMap<>();
    private final Map<String, Object> flags = new HashMap<>();
    private UnaryOperator<Config> files = config -> config.with(Map.of("model", encoder(false)));
    private UnaryOperator<String> rejected = answer -> answer + " It is not.";

    /** An encoder's files without weights. It knows the words of the English texts here, and spells all others. */
    private Path encoder(boolean uncased) {
        Path encoder = folder.resolve("encoder");
        AtomicFiles.createFolder(encoder);
        Stream<String> letters = IntStream.range('!', '~').mapToObj(Character::toString)
                .flatMap(each -> Stream.of(each, "##" + each));
        AtomicFiles
                .replace(
                        encoder.resolve("vocab.txt"), Stream
                                .of(Stream.of("[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]"), letters,
                                        Stream.of(
                                                (PROMPT + " " + ANSWER
                                                        + " Where can I find restaurants near It not the thai")
                                                        .split("\\W+")))
                                .flatMap(each -> each).distinct()
                                .collect(Collectors.joining("\n")).getBytes(StandardCharsets.UTF_8));
        Results.replace(encoder.resolve("tokenizer_config.json"),
                Map.of("do_lower_case", uncased, "tokenizer_class", "BertTokenizer"));
        Results.replace(encoder.resolve("config.json"),
                Results.read(Golden.path("scorers", "cross_encoder", "config.json"), ObjectNode.class).orElseThrow());
        return encoder;
    }

    /** @param answer empty for prompts that people will rate */
    private Optional<Path> chosen(int width, String prompt, String answer) throws IOException {
        Path model = Files.createTempDirectory(folder, "model");
        for (String name : List.of("tokenizer.json", "tokenizer_config.json")) {
            Files.copy(Golden.path("runs", "init", name), model.resolve(name));
        }
        Results.replace(model.resolve("config.json"),
                Results.read(Golden.path("runs", "init", "config.json"), ObjectNode.class).orElseThrow()
                        .put("hidden_size", width).put("intermediate_size", 3 * width).put("num_hidden_layers", 12)
                        .without(List.of("layer_types", "head_dim")));
        Path pairs = model.resolve("given.jsonl");
        Results.replaceRows(pairs, IntStream.range(0, 60)
                .mapToObj(
                        i -> Results.row("prompt", i + " " + prompt, "chosen", answer, "rejected",
                                rejected.apply(answer))));
        settings.putAll(Map.of("model", model, "preferences", List.of(pairs), "out", folder, "chat_template", "none"));
        if (answer.isEmpty()) {
            Results.replaceRows(pairs, IntStream.range(0, 60).mapToObj(i -> Results.row("prompt", i + " " + prompt)));
            settings.putAll(Map.of("prompts", settings.remove("preferences"), "rater", "people"));
        }
        RlhfSettings task = ConfigReader.record(RlhfSettings.class, settings);
        RlhfData data = RlhfData.write(task, List.of(RlhfSettings.Method.GRPO), model, _ -> {});
        return new RewardEncoder(task, data, Overrides.of(flags)).folder(files, notes::add);
    }

    @Test
    void shortEnglishPairsGetTheEncoderAndThePlanNamesIt() throws IOException {
        flags.putAll(
                Map.of("seed", 3, "grpo.learning_rate", 1e-4, "learning_rate", 2e-4, "reward.head_learning_rate", 1e-3,
                        "reward.layerwise_lr_decay", 0.9));
        assertThat(chosen(SMALL, PROMPT, ANSWER)).contains(folder.resolve("encoder"));
        assertThat(notes).singleElement().asString().contains("plan: ", RewardEncoder.NAME, "Apache 2.0",
                "--reward_from_sft");
    }

    @Test
    void shortEnglishRequestsGetTheEncoderBeforeAnyRating() throws IOException {
        assertThat(chosen(SMALL, "Where can I find restaurants near the harbour?", ""))
                .contains(folder.resolve("encoder"));
        assertThat(chosen(SMALL, "Where can I find restaurants near the harbour? ".repeat(30), "")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "Beschreibe die Mühle am Hafen | Das Lokal am Hafen kocht jeden Abend thailändisch.",
            "描述港口的磨坊 | 磨坊是港口的一家泰国餐厅。",
            "Sort the list in place | It is done with items.sort(key=len) in the list.",
            "Wat is de beste molen in de haven? | ''"})
    void textsThatTheEncoderMustSpellGetTheLanguageModel(String prompt, String answer) throws IOException {
        assertThat(chosen(SMALL, prompt, answer)).isEmpty();
        assertThat(notes).singleElement().asString().contains("from the language model", "vocabulary");
    }

    @Test
    void pairsThatDifferOnlyInCapitalsNeedACasedTokenizer() throws IOException {
        rejected = answer -> answer.replace("Thai", "thai").replace("The", "the");
        assertThat(chosen(SMALL, PROMPT, ANSWER)).isPresent();
        files = config -> config.with(Map.of("model", encoder(true)));
        assertThat(chosen(SMALL, PROMPT, ANSWER)).isEmpty();
        assertThat(notes.getLast())
                .contains("tokenizer of the encoder cannot tell the answers apart in 60 of 60 pairs");
    }

    @Test
    void pairsThatDifferOnlyInTheirLinesKeepTheEncoder() throws IOException {
        rejected = answer -> answer.replace(" in ", "\nin ");

        assertThat(chosen(SMALL, PROMPT, ANSWER)).isPresent();
    }

    @Test
    void longTextsToysAndLargeModelsGetTheLanguageModel() throws IOException {
        assertThat(chosen(SMALL, PROMPT, (ANSWER + " ").repeat(30))).isEmpty();
        assertThat(chosen(64, PROMPT, ANSWER)).isEmpty();
        assertThat(chosen(4096, PROMPT, ANSWER)).isEmpty();
        assertThat(notes).zipSatisfy(List.of("long", "parameters", "parameters"),
                (note, cause) -> assertThat(note).contains(cause));
    }

    @ParameterizedTest
    @CsvSource({"train_mode, qlora", "reward.num_layers_unfrozen, 2", "lora_target_modules, q_proj",
            "max_length, 2048"})
    void flagsForTheLanguageModelKeepIt(String key, String value) throws IOException {
        flags.put(key, value);
        assertThat(chosen(SMALL, PROMPT, ANSWER)).isEmpty();
        assertThat(notes).singleElement().asString().contains("you have set " + key.replace("reward.", ""));
    }

    @Test
    void theUsersChoiceFetchesNothing() throws IOException {
        files = _ -> { throw new AssertionError("a download"); };
        settings.put("reward_from_sft", true);
        assertThat(chosen(SMALL, PROMPT, ANSWER)).isEmpty();
        assertThat(notes).isEmpty();
    }

    @Test
    void withoutANetworkTheRunContinuesWithAWarning() throws IOException {
        files = config -> config.with(Map.of("model", Hub.model("org/missing"))); // the tests are offline
        assertThat(chosen(SMALL, PROMPT, ANSWER)).isEmpty();
        assertThat(notes).singleElement().asString().contains("warning", "--reward_base", "HF_HUB_OFFLINE");
    }
}
