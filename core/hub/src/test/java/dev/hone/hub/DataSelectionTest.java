package dev.hone.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

class DataSelectionTest {
    private static final String CARD = """
            {"configs": [
              {"config_name": "en", "data_files": "rows.json"},
              {"config_name": "zh", "data_files": [{"split": "train", "path": ["zh/**/a[0-4]*"]}, {"split": "hard", "path": "zh/?.csv"}]},
              {"config_name": "de", "data_dir": "de"}]}""";
    private static final List<String> FILES = List.of("rows.json", "rows_zh.json", "zh/a1.csv", "zh/a7.csv", "zh/b.csv",
            "zh/more/a2.csv", "de/x_all.csv", "de/x_test.csv", "de/x_train.csv");
    /**
     * Files of the recipes' data sets, as public programs name them. Those programs give only the folders and splits of
     * the last two, so their shards have the names that the library datasets writes.
     */
    private static final Map<String, List<String>> PUBLISHED = Map.of(
            "openai/gsm8k", files("main socratic", "train test", "-00000-of-00001.parquet"),
            "stanfordnlp/imdb", files("plain_text", "train test unsupervised", "-00000-of-00001.parquet"),
            "Salesforce/wikitext", List.of("wikitext-103-raw-v1/train-00000-of-00002.parquet",
                    "wikitext-103-raw-v1/train-00001-of-00002.parquet",
                    "wikitext-2-raw-v1/train-00000-of-00001.parquet"),
            "Anthropic/hh-rlhf",
            files("harmless-base helpful-base helpful-online helpful-rejection-sampled", "train test", ".jsonl.gz"),
            "PKU-Alignment/PKU-SafeRLHF",
            files("data/Alpaca-7B data/Alpaca2-7B data/Alpaca3-8B", "train test", ".jsonl"),
            "tatsu-lab/alpaca", List.of("data/train-00000-of-00001-a09b74b3ef9c3b56.parquet"),
            "OpenAssistant/oasst1",
            List.of("2023-04-12_oasst_all.messages.jsonl.gz", "2023-04-12_oasst_ready.trees.jsonl.gz",
                    "data/train-00000-of-00001-b42a775f407cee45.parquet",
                    "data/validation-00000-of-00001-134b8fd0c89408b6.parquet"),
            "trl-lib/ultrafeedback_binarized", files("data", "train test", "-00000-of-00001.parquet"),
            "lvwerra/stack-exchange-paired",
            files("data/finetune data/reward data/rl data/evaluation", "train", "-00000-of-00001.parquet"));

    private static List<String> files(String folders, String splits, String ending) {
        return Stream.of(folders.split(" "))
                .flatMap(folder -> Stream.of(splits.split(" ")).map(split -> folder + "/" + split + ending)).toList();
    }

    private static List<String> select(String name, String card, List<String> files) {
        return new DataSelection(HubName.of(name).orElseThrow(),
                new Listing("c0", files, JsonMapper.shared().readTree(card))).files();
    }

    @ParameterizedTest
    @CsvSource({"en, rows.json", "en/train, rows.json", "zh, zh/a1.csv zh/more/a2.csv", "zh/hard, zh/b.csv",
            "hard, zh/b.csv",
            "de, de/x_train.csv", "de/test, de/x_test.csv", "zh/more/train, zh/more/a2.csv"})
    void configurationsNameTheirFiles(String part, String files) {
        assertThat(select("org/rows:" + part, CARD, FILES)).containsExactly(files.split(" "));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ":train"})
    void severalConfigurationsNeedADefault(String part) {
        assertThatThrownBy(() -> select("org/rows" + part, CARD, FILES))
                .hasMessageContainingAll("several configurations", "en/train, zh/train, zh/hard, de/test, de/train");
        assertThat(select("org/rows" + part, CARD.replace("\"en\"", "\"default\""), FILES))
                .containsExactly("rows.json");
    }

    @Test
    void trainTakesNoFileWithoutASplit() {
        assertThat(select("org/rows", "{}", FILES)).containsExactly("de/x_train.csv");
        List<String> files = List.of("train.jsonl.gz", "votes/votes.jsonl.gz", "old/train.jsonl.gz");
        assertThat(select("org/rows:train", "{}", files)).containsExactly("train.jsonl.gz");
        assertThat(select("org/rows:votes/train", "{}", files)).containsExactly("votes/votes.jsonl.gz");
    }

    @Test
    void everyRecipeNamesPartsThatExist() throws IOException {
        Pattern data = Pattern.compile("(?m)(?:data: |^ +- )(?![\\w-]+-data/)(([\\w-]+/[\\w.-]+)(?::([\\w/.-]+))?)");
        Set<String> used = new HashSet<>();
        try (DirectoryStream<Path> recipes = Files
                .newDirectoryStream(Clone.path("cli/src/main/resources/dev/hone/cli/recipes"), "*.yaml")) {
            for (Path recipe : recipes) {
                for (MatchResult name : data.matcher(Files.readString(recipe)).results().toList()) {
                    used.add(name.group(2));
                    assertThat(select(name.group(1), "{}", PUBLISHED.getOrDefault(name.group(2), List.of())))
                            .as(name.group(1))
                            .isNotEmpty()
                            .allMatch(file -> file.contains(Objects.requireNonNullElse(name.group(3), "train")));
                }
            }
        }
        assertThat(used).isEqualTo(PUBLISHED.keySet());
    }

    @ParameterizedTest
    @CsvSource({"train.csv train.jsonl, train.jsonl", "train_1.csv train_2.csv train.json, train_1.csv train_2.csv",
            "a.json a.jsonl.gz b.jsonl, a.json b.jsonl", "a.csv b.csv all.parquet, all.parquet",
            "LICENSE.txt rows.txt.gz, rows.txt.gz", "rows.csv train_log.txt, rows.csv"})
    void oneFormatIsRead(String files, String selected) {
        for (String card : List.of("{}", "{\"configs\": [{}]}", "{\"configs\": [{\"data_files\": \"*\"}]}")) {
            assertThat(select("org/rows", card, List.of(files.split(" ")))).containsExactly(selected.split(" "));
        }
    }

    @Test
    void textFilesOfSplitsPrecedeOtherFilesWithoutOne() {
        assertThat(select("org/rows", "{}", List.of("labels.json", "test.txt", "train.txt")))
                .containsExactly("train.txt");
    }

    @ParameterizedTest
    @CsvSource({"test/train_times.jsonl train/a.jsonl train/code_eval.jsonl", "test.txt train.txt",
            "code_eval/test/a.csv code_eval/train/a.csv", "train_data/test.csv train_data/train.csv",
            "test/dev.csv train/dev.csv train/eval.csv"})
    void foldersNameTheSplitBeforeFiles(String testAndTraining) {
        List<String> files = List.of(testAndTraining.split(" "));
        assertThat(select("org/rows:test", "{}", files)).containsExactly(files.getFirst());
        assertThat(select("org/rows", "{}", files)).isEqualTo(files.subList(1, files.size()));
    }
}
