package dev.hone.train.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.testkit.Golden;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.PairOptions;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.Example;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TrainingDataTest {
    private static final Path MODEL = Golden.path("runs", "init");

    @TempDir
    Path folder;

    private Path file(String name, String... rows) throws IOException {
        return Files.write(folder.resolve(name), List.of(rows));
    }

    private record Settings(DataSettings data, LabelledSettings labelled) {}

    private static Settings settings(Path file, String... flags) {
        List<String> words = new ArrayList<>(List.of("--data", file.toString()));
        words.addAll(List.of(flags));
        if (!words.contains("--chat_template")) { words.addAll(List.of("--chat_template", "chatml")); }
        Config config = ConfigReader.of(List.of(DataSettings.class, LabelledSettings.class)).parse(words);
        return new Settings(config.get(DataSettings.class), config.get(LabelledSettings.class));
    }

    private static TrainingData pairs(Path file, String... flags) {
        Settings settings = settings(file, flags);
        return load(DataKind.PREFERENCES, settings);
    }

    private static String pair(String prompt, String chosen, String rejected) {
        return "{\"prompt\": \"%s\", \"chosen\": \"%s\", \"rejected\": \"%s\"}".formatted(prompt, chosen, rejected);
    }

    private static TrainingData load(DataKind kind, Settings settings) {
        return TrainingData.load(kind, MODEL, settings.data(), settings.labelled(), SampleOrder.Reads.ALL);
    }

    @Test
    void theDefaultsOfTheRecordAreThoseOfItsKeys() throws IOException {
        assertThat(settings(file("a.jsonl", "{}")).labelled()).isEqualTo(LabelledSettings.defaults());
        assertThat(LabelledSettings.defaults().pairOptions())
                .isEqualTo(new PairOptions(PairOptions.Choice.MAX_RANDOM, 42, 0, 1));
        assertThat(LabelledSettings.defaults().separator()).isEqualTo("\n");
    }

    @Test
    void rowsOfOnePromptStayOnOneSide() throws IOException {
        String[] rows = IntStream.range(0, 20).mapToObj(i -> pair("question " + i % 5, "yes " + i, "no"))
                .toArray(String[]::new);
        TrainingData text = pairs(file("a.jsonl", rows), "--eval_split", "0.25");
        EncodedDataset held = text.evaluation().orElseThrow();
        assertThat(held.size()).isEqualTo(4);
        assertThat(text.training().size()).isEqualTo(16);
        assertThat(prompts(held)).hasSize(1).doesNotContainAnyElementsOf(prompts(text.training()));
        assertThat(text.report().warnings()).noneMatch(warning -> warning.contains("held-out"));
        assertThat(text.reportSamples()).hasSize(4);
    }

    private static Set<List<Integer>> prompts(EncodedDataset rows) {
        return rows.examples().stream()
                .map(row -> Arrays.stream(row.sequence(0).ids(), 0, row.promptLength()).boxed().toList())
                .collect(Collectors.toSet());
    }

    @Test
    void promptsOfTheirOwnAreDrawnAsDemonstrationsAre() throws IOException {
        String[] rows = IntStream.range(0, 10).mapToObj(i -> pair("question " + i, "yes", "no")).toArray(String[]::new);
        TrainingData text = pairs(file("a.jsonl", rows), "--eval_split", "0.3");
        assertThat(text.evaluation().orElseThrow().origins().stream().map(origin -> origin.number()))
                .containsExactly(4L, 8L, 10L);
    }

    /** {@code hone data} shows the prompts that a run with rewards reads. */
    @Test
    void promptsAreReadInOneWay() throws IOException {
        Path file = file("a.jsonl", IntStream.range(0, 10)
                .mapToObj(i -> "{\"question\": [{\"role\": \"user\", \"content\": \"number %d\"}], \"answer\": \"%d\"}"
                        .formatted(i % 4, i))
                .toArray(String[]::new));
        Settings settings = settings(file, "--messages_field", "question", "--eval_split", "0.3");
        TrainingData reportSamples = load(DataKind.PROMPTS, settings);
        PromptText read = PromptText.load(MODEL, settings.data());
        assertThat(read.training()).extracting(PromptRow::ids)
                .containsExactlyElementsOf(
                        reportSamples.training().examples().stream().map(row -> row.packed().ids()).toList());
        assertThat(read.evaluation()).extracting(PromptRow::ids).containsExactlyElementsOf(
                reportSamples.evaluation().orElseThrow().examples().stream().map(row -> row.packed().ids()).toList());
        assertThat(read.evaluation()).extracting(PromptRow::text).containsExactly("number 2", "number 2");
        Settings same = settings(file, "--messages_field", "question", "--eval_data", file.toString());
        List<String> warnings = PromptText.load(MODEL, same.data()).warnings();
        assertThat(warnings).anyMatch(warning -> warning.contains("10 of 10 held-out rows"));
        assertThat(load(DataKind.PROMPTS, same).report().warnings())
                .containsAll(warnings);
    }

    @Test
    void oneLargePromptIsHeldOutWholeOrRefused() throws IOException {
        String[] rows = {pair("a", "1", "2"), pair("a", "3", "4"), pair("b", "1", "2"), pair("b", "3", "4"),
                pair("b", "5", "6")};
        assertThat(pairs(file("a.jsonl", rows), "--eval_split", "0.2").evaluation().orElseThrow().size()).isEqualTo(2);
        Path one = file("b.jsonl", Arrays.copyOfRange(rows, 2, 5));
        assertThatThrownBy(() -> pairs(one, "--eval_split", "0.4")).isInstanceOf(DataException.class)
                .hasMessageContainingAll("3 rows", "the same prompt", "eval_data");
    }

    @Test
    void heldOutFilesThatRepeatPromptsAreNamed() throws IOException {
        Path train = file("a.jsonl", pair("p", "yes", "no"), pair("q", "a", "b c"));
        Path held = file("b.jsonl", pair("q", "other", "one"), pair("r", "a", "b"));
        TrainingData text = pairs(train, "--eval_data", held.toString());
        assertThat(text.evaluation().orElseThrow().size()).isEqualTo(2);
        assertThat(text.report().warnings()).anyMatch(warning -> warning.contains("1 of 2 held-out rows"));
    }

    @Test
    void otherShapesBecomeWhatIsAskedFor() throws IOException {
        Path scored = file("scored.jsonl",
                "{\"prompt\": \"p\", \"responses\": [\"a\", \"b\", \"c\"], \"scores\": [1, 3, 2]}");
        Example pair = pairs(scored, "--pair_choice", "max_min", "--margin_scale", "2").training().examples()
                .getFirst();
        assertThat(pair.numbers(Label.MARGIN)).containsExactly(4.0);
        Settings lists = settings(scored);
        EncodedDataset ranked = load(DataKind.RANKED, lists).training();
        assertThat(ranked.examples().getFirst().numbers(Label.PLACE)).containsExactly(0.0, 1.0, 2.0);
        Settings paired = settings(file("pairs.jsonl", pair("p", "yes", "no"), pair("q", "a", "b")));
        EncodedDataset judged = load(DataKind.JUDGED, paired).training();
        assertThat(judged.examples().stream().map(row -> row.is(Label.DESIRABLE, 0))).containsExactly(true, true, false,
                false);
    }

    @Test
    void scoresSafetyAndStepsAreReadAndReported() throws IOException {
        Settings graded = settings(file("g.jsonl", "{\"sentence\": \"fine\", \"label\": 1}",
                "{\"sentence\": \"poor\", \"label\": 0}"));
        TrainingData texts = load(DataKind.GRADED, graded);
        assertThat(texts.training().examples().stream().map(row -> row.numbers(Label.SCORE).getFirst()))
                .containsExactly(1.0, 0.0);
        Settings safe = settings(file("s.jsonl",
                "{\"prompt\": \"p\", \"response_0\": \"a\", \"response_1\": \"b\", \"better_response_id\": 0, "
                        + "\"safer_response_id\": 1, \"is_response_0_safe\": false, \"is_response_1_safe\": true}"));
        TrainingData safety = load(DataKind.SAFETY, safe);
        assertThat(safety.report().shares()).containsEntry("safe answers", 0.5);
        Settings solved = settings(file("p.jsonl",
                "{\"prompt\": \"p\", \"completions\": [\"one\", \"two\"], \"labels\": [true, false]}"),
                "--step_separator", "\\n\\n");
        assertThat(solved.labelled().separator()).isEqualTo("\n\n");
        Example steps = load(DataKind.STEPS, solved).training().examples()
                .getFirst();
        assertThat(steps.numbers(Label.CORRECT)).containsExactly(1.0, 0.0);
        assertThat(load(DataKind.STEPS, solved).report().lengths())
                .containsKey("solution");
    }

    @Test
    void namedColumnsAreReadOrRefused() throws IOException {
        Path file = file("a.jsonl", "{\"ask\": \"p\", \"good\": \"yes\", \"bad\": \"no\", \"by\": 2}");
        TrainingData text = pairs(file, "--columns", "prompt=ask,chosen=good,rejected=bad,margin=by");
        assertThat(text.training().examples().getFirst().numbers(Label.MARGIN)).containsExactly(2.0);
        assertThatThrownBy(() -> pairs(file, "--columns", "prompt=ask,chosen=good,rejected=bad,label=by"))
                .isInstanceOf(DataException.class).hasMessageContainingAll("by for label", "no such part");
        assertThatThrownBy(() -> pairs(file, "--columns", "choosen=good")).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("columns", "choosen=good", "chosen, completion");
    }

    @Test
    void settingsThatMeanNothingForTheKindAreRefused() throws IOException {
        Path file = file("a.jsonl", pair("p", "yes", "no"));
        assertThatThrownBy(() -> pairs(file, "--packing", "--truncation_mode", "keep_end", "--step_separator", "#",
                "--completion_only_loss", "true", "--dataset_text_field", "chosen")).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("5 mistakes", "packing", "truncation_mode", "step_separator",
                        "completion_only_loss", "dataset_text_field");
        Settings judged = settings(file, "--pair_choice", "random", "--length_penalty", "0.1");
        assertThatThrownBy(() -> load(DataKind.JUDGED, judged))
                .isInstanceOf(ConfigException.class).hasMessageContainingAll("pair_choice", "length_penalty");
    }

    @Test
    void longRowsEndTheReadOrAreLeftOut() throws IOException {
        Path file = file("a.jsonl", pair("p", "word ".repeat(60).strip(), "no"), pair("q", "a", "b"));
        assertThatThrownBy(() -> pairs(file, "--max_length", "40")).isInstanceOf(DataException.class)
                .hasMessageContainingAll("a.jsonl", "line 1", "never truncated", "skip_long_rows");
        TrainingData text = pairs(file, "--max_length", "40", "--skip_long_rows");
        assertThat(text.training().size()).isEqualTo(1);
        assertThat(text.training().counts().tooLong()).isEqualTo(1);
    }

    @Test
    void dialoguesInsideOfTextsAreNamedWhereATemplateWouldWriteThem() throws IOException {
        String before = "\\n\\nHuman: Sky?\\n\\nAssistant:";
        Path file = file("a.jsonl",
                "{\"chosen\": \"%s Blue.\", \"rejected\": \"%s Green, I think.\"}".formatted(before, before));
        assertThat(pairs(file, "--dialogue_format", "none").report().warnings())
                .anyMatch(warning -> warning.contains("dialogue_format: hh"));
        assertThat(pairs(file).training().examples().getFirst().sequence(0).ids())
                .isEqualTo(pairs(file, "--dialogue_format", "hh").training().examples().getFirst().sequence(0).ids());
        assertThat(pairs(file).report().warnings())
                .noneMatch(warning -> warning.contains("dialogue_format"));
        assertThat(pairs(file, "--chat_template", "none").report().warnings())
                .noneMatch(warning -> warning.contains("dialogue_format"));
    }

    @Test
    void promptsThatRunIntoTheirAnswersAreNamedWithoutATemplate() throws IOException {
        Path file = file("a.jsonl", pair("One?", "Two.", "Three."));
        assertThat(pairs(file, "--chat_template", "none").report().warnings())
                .anyMatch(warning -> warning.contains("1 of 1 completions follow"));
        assertThat(pairs(file).report().warnings()).noneMatch(warning -> warning.contains("completions follow"));
    }

    @Test
    void heldOutVerdictsOfOneKindAreSaidToBeTheHeldOutOnes() throws IOException {
        String row = "{\"prompt\": \"%s\", \"completion\": \"%s\", \"label\": %s}";
        Settings settings = settings(file("a.jsonl", row.formatted("p", "a", true), row.formatted("q", "b", false),
                row.formatted("r", "c", true), row.formatted("s", "d", true)), "--eval_split", "0.5");
        assertThatThrownBy(() -> load(DataKind.JUDGED, settings))
                .isInstanceOf(DataException.class).hasMessageContainingAll("held-out rows", "label true");
    }

    private static String call(String key, String content) {
        return "\"%s\": [{\"role\": \"assistant\", \"content\": \"%s\", \"tool_calls\": [{\"name\": \"sum\"}]}]"
                .formatted(key, content);
    }

    @Test
    void repliesThatCallToolsAreRefusedInEveryMethodWhereTheTemplateWritesNoCalls() throws IOException {
        String ask = "{\"prompt\": [{\"role\": \"user\", \"content\": \"add\"}], ";
        String no = ", \"rejected\": [{\"role\": \"assistant\", \"content\": \"no\"}]}";
        Path pairs = file("pairs.jsonl", ask + call("chosen", "") + no, ask + call("chosen", "3") + no);
        Path rows = file("rows.jsonl", ask + call("completion", "") + "}", ask + call("completion", "3") + "}");
        String expected = "2 of 2 rows have a reply with a tool call, the first ";
        assertThatThrownBy(() -> pairs(pairs)).isInstanceOf(DataException.class)
                .hasMessageContainingAll(expected + pairs, "chatml-tools");
        assertThatThrownBy(() -> TrainingData.demonstrations(MODEL, settings(rows).data(), SampleOrder.Reads.ALL))
                .hasMessageContaining(expected + rows);
        Path template = Files.writeString(folder.resolve("calls.jinja"),
                "{% for m in messages %}{{ m.role + m.content }}"
                        + "{% if m.tool_calls %}{{ m.tool_calls | tojson }}{% endif %}<|im_end|>{% endfor %}"
                        + "{% if add_generation_prompt %}assistant{% endif %}");
        assertThat(pairs(pairs, "--chat_template", template.toString()).report().warnings())
                .noneMatch(warning -> warning.contains("calls a tool"));
    }
}
