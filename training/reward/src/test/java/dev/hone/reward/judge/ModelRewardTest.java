package dev.hone.reward.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.HeadOptions;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.model.head.ScoreNormaliser;
import dev.hone.model.head.ScorerLoader;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.Models;
import dev.hone.model.layer.Quantisation;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.registry.RewardRules;
import dev.hone.reward.registry.Rule;
import dev.hone.rollout.StopReason;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.tokenizer.HubTokenizer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

class ModelRewardTest {
    @TempDir
    Path folder;

    private Path model;

    @BeforeEach
    void rewardModelWithTokenizer() throws IOException {
        model = Files.createDirectory(folder.resolve("reward"));
        for (String file : List.of("tokenizer.json", "tokenizer_config.json", "special_tokens_map.json")) {
            Files.copy(Golden.path("runs", "init", file), model.resolve(file));
        }
        for (String file : List.of("config.json", "model.safetensors")) {
            Files.copy(Golden.path("runs", "init_reward", file), model.resolve(file));
        }
    }

    private List<Score> score(String more, RewardInput... inputs) {
        try (ModelReward reward = (ModelReward) Rule
                .of("model(path='" + model + "', dtype=fp32, device=cpu" + more + ")")) {
            return reward.scoreAll(List.of(inputs));
        }
    }

    /** What {@code hone score} does with rows of a file: the same reader, encoder and scorer. */
    private List<double[]> asTheCommand(ExampleEncoder encoder, String rows) throws IOException {
        Path file = Files.writeString(folder.resolve("rows.jsonl"), rows);
        List<Example> encoded = encoder.encode(
                DatasetReader.read(List.of(file.toString()), ReadOptions.defaults().withKind(DataKind.GRADED)),
                DataKind.GRADED).examples();
        try (RewardModel reward = Models.reward(model, DType.FLOAT32, Device.CPU)) {
            return new RewardScorer(reward, 4096).score(encoded.stream().map(row -> row.sequence(0)).toList());
        }
    }

    private static RewardInput chat(String prompt, String completion) {
        return RewardInput.text(prompt, completion, Map.of("answer", "Five."));
    }

    /** The ids are those of some policy with another tokenizer: they mean nothing here. */
    @Test
    void scoresAreThoseOfTheModelsOwnTokenizerAndTemplate() throws IOException {
        ExampleEncoder encoder = new ExampleEncoder(HubTokenizer.load(model),
                Optional.of(ConversationRenderer.of(ChatTemplate.named("chatml"))), EncodeOptions.of(128));
        List<double[]> expected = asTheCommand(encoder, """
                {"prompt": "One?", "completion": "Two, I think.", "score": 0}
                {"prompt": "Three?", "completion": "Four", "score": 0}
                """);
        List<Score> scores = score(", chat_template=chatml",
                Rule.withIds(chat("One?", "Two, I think."), 100_000, 3), Rule.withIds(chat("Three?", "Four"), 7));
        assertThat(scores.get(0).total()).isCloseTo(expected.get(0)[0], within(1e-6));
        assertThat(scores.get(1).total()).isCloseTo(expected.get(1)[0], within(1e-6))
                .isNotEqualTo(scores.get(0).total());
    }

    @Test
    void plainTextsFollowTheirPromptAsTheyAre() throws IOException {
        List<double[]> expected = asTheCommand(
                new ExampleEncoder(HubTokenizer.load(model), Optional.empty(), EncodeOptions.of(128)),
                "{\"prompt\": \"Once\", \"completion\": \" upon a time\", \"score\": 0}");
        RewardInput input = new RewardInput(List.of(), "Once", " upon a time", new int[0], new float[0],
                StopReason.LENGTH, Map.of(), 0);
        assertThat(score(", scorer_input=[end_token=always]", input).getFirst().total())
                .isCloseTo(expected.getFirst()[0], within(1e-6));
    }

    @Test
    void aReferenceAnswersScoreIsTakenOff() {
        List<Score> absolute = score("", chat("One?", "Two."), chat("One?", "Five."));
        List<Score> relative = score(", relative_to=answer", chat("One?", "Two."), chat("One?", "Five."),
                RewardInput.text("One?", "Two.", Map.of()));
        assertThat(relative.get(0).total()).isCloseTo(absolute.get(0).total() - absolute.get(1).total(), within(1e-6));
        assertThat(relative.get(1).total()).isCloseTo(0, within(1e-6));
        assertThat(relative.get(2)).isEqualTo(Score.unusable("the row has no answer to compare with"));
    }

    /** As PEFT saves one: without a tokenizer. */
    @Test
    void anAdapterReadsWithTheTokenizerOfItsBase() {
        double raw = score("", chat("One?", "Two.")).getFirst().total();
        Path adapter = folder.resolve("adapter");
        try (RewardModel base = Models.reward(model, DType.FLOAT32, Device.CPU)) {
            Adapter.fresh(base, LoraSpec.allLinear(2, 2), model.toString(), 1).save(adapter, DType.FLOAT32);
        }
        model = adapter;
        assertThat(score("", chat("One?", "Two.")).getFirst().total()).isCloseTo(raw, within(1e-6));
    }

    @Test
    void clippedAndScaled() {
        double raw = score("", chat("One?", "Two.")).getFirst().total();
        double clip = Math.abs(raw) / 2;
        assertThat(score(", scale=3", chat("One?", "Two.")).getFirst().total()).isCloseTo(3 * raw, within(1e-5));
        assertThat(score(", clip=" + clip + ", scale=2", chat("One?", "Two.")).getFirst().total())
                .isCloseTo(2 * Math.copySign(clip, raw), within(1e-6));
    }

    @Test
    void theSavedNormaliserIsUsedUnlessRefused() {
        double raw = score("", chat("One?", "Two.")).getFirst().total();
        try (RewardModel reward = Models.reward(model, DType.FLOAT32, Device.CPU)) {
            reward.normaliser(new ScoreNormaliser(10, List.of(2.0), List.of(4.0)));
            ModelFolder.save(reward, model, ModelFolder.Format.of(DType.FLOAT32));
        }
        assertThat(score("", chat("One?", "Two.")).getFirst().total()).isCloseTo((raw - 2) / 4, within(1e-6));
        assertThat(score(", normalise=false", chat("One?", "Two.")).getFirst().total()).isCloseTo(raw, within(1e-6));
        assertThat(score(", output=log_odds", chat("One?", "Two.")).getFirst().total()).isCloseTo(raw, within(1e-6));
    }

    @Test
    void reasoningIsNotScored() {
        assertThat(score(", chat_template=chatml", chat("One?", "<think>Three?</think>Two.")))
                .isEqualTo(score(", chat_template=chatml", chat("One?", "Two.")));
    }

    /** As in Detoxify, each label has the sigmoid of its own logit. */
    @Test
    void independentLabelsOfTheAnswerAlone() throws IOException {
        try (RewardModel three = new ScorerLoader(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU,
                Quantisation.NONE).start(HeadOptions.reward(3).withLabels(3), Optional.empty())) {
            ModelFolder.save(three, model, ModelFolder.Format.of(DType.FLOAT32));
        }
        Path config = model.resolve("config.json");
        Files.writeString(config, JsonMapper.shared().readTree(config).asObject()
                .put("problem_type", "multi_label_classification").toString());
        for (int k = 0; k < 3; k++) {
            String label = ", with_prompt=false, label=LABEL_" + k;
            double logit = score(label, chat("One?", "Two.")).getFirst().total();
            assertThat(score(label + ", output=probability", chat("Another prompt", "Two.")).getFirst().total())
                    .isCloseTo(1 / (1 + Math.exp(-logit)), within(1e-6));
        }
    }

    @Test
    void aClassifiersLabelAsLogOddsOrProbability() throws IOException {
        try (RewardModel three = new ScorerLoader(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU,
                Quantisation.NONE).start(HeadOptions.reward(3).withLabels(3), Optional.empty())) {
            ModelFolder.save(three, model, ModelFolder.Format.of(DType.FLOAT32));
        }
        Path config = model.resolve("config.json");
        Files.writeString(config, Files.readString(config).replace("LABEL_0", "bad").replace("LABEL_1", "fair")
                .replace("LABEL_2", "good"));
        double sum = 0;
        for (String label : List.of("bad", "fair", "good")) {
            double probability = score(", output=probability, label=" + label, chat("One?", "Two.")).getFirst().total();
            double odds = score(", output=log_odds, label=" + label, chat("One?", "Two.")).getFirst().total();
            assertThat(odds).isCloseTo(Math.log(probability / (1 - probability)), within(1e-5));
            sum += probability;
        }
        assertThat(sum).isCloseTo(1, within(1e-6));
        List<String> labels = List.of("bad", "fair", "good");
        String best = labels.stream().max(Comparator.comparingDouble(
                label -> score(", label=" + label, RewardInput.text("One?", "Two.", Map.of())).getFirst().total()))
                .orElseThrow();
        assertThat(score(", label_fact=intent", Stream.of("bad", "fair", "good", "" + labels.indexOf(best), "3")
                .map(label -> RewardInput.text("One?", "Two.", Map.of("intent", label))).toArray(RewardInput[]::new)))
                .containsExactly(Score.of(best.equals("bad")), Score.of(best.equals("fair")),
                        Score.of(best.equals("good")), Score.of(true),
                        Score.unusable("the column intent has none of the classifier's labels: bad, fair, good"));
        assertThat(score(", label_fact=intent", chat("One?", "Two.")).getFirst().usable()).isFalse();
        assertThatThrownBy(() -> score(", label_fact=intent, label=bad", chat("a", "b")))
                .hasMessageContaining("label_fact");
        assertThat(score(", output=match, label_fact=intent", RewardInput.text("One?", "Two.", Map.of("intent", best))))
                .containsExactly(Score.of(true));
        assertThatThrownBy(() -> score(", output=match", chat("a", "b"))).isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("label_fact", "a column for output match");
        assertThatThrownBy(() -> score(", output=score, label_fact=intent", chat("a", "b")))
                .hasMessageContaining("label_fact compares all labels");
        assertThatThrownBy(() -> score(", label=god", chat("a", "b"))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("bad, fair, good").hasMessageContaining("Did you mean good?");
        assertThatThrownBy(() -> score("", chat("a", "b"))).isInstanceOf(ConfigException.class)
                .hasMessageContaining("found nothing");
    }

    /** Both adapters stand on one base in memory, and neither sees what the other does. */
    @Test
    void anAdapterOnThePolicysOwnBaseTakesNoSecondOne() {
        Path base = Golden.path("runs", "init");
        model = folder.resolve("adapter");
        try (RewardModel scoring = new ScorerLoader(base, DType.FLOAT32, Device.CPU, Quantisation.NONE)
                .start(HeadOptions.reward(7), Optional.empty())) {
            Adapter adapter = Adapter.fresh(scoring, LoraSpec.allLinear(2, 2), base.toString(), 1);
            adapter.parameters().forEach(each -> each.value().fill(0.05));
            adapter.save(model, DType.FLOAT32);
        }
        List<Score> alone = score("", chat("One?", "Two."), chat("Three?", "Four, five."));
        try (Decoder policy = Decoder.load(base, DType.FLOAT32, Device.CPU)) {
            ModelReward.Settings settings = (ModelReward.Settings) RewardRules
                    .parse(List.of("model(path='" + model + "', dtype=auto, device=cpu)")).getFirst().settings();
            Models.Resident resident = new Models.Resident(policy, base, Quantisation.NONE);
            Adapter trained = Adapter.fresh(policy, LoraSpec.allLinear(2, 2), base.toString(), 2);
            try (ModelReward reward = settings.open(resident)) {
                Decoder judge = (Decoder) reward.model().backbone();
                assertThat(judge.borrowed()).containsAll(judge.parameters()).isNotEmpty();
                trained.parameters().forEach(each -> each.value().fill(0.3));
                assertThat(reward.scoreAll(List.of(chat("One?", "Two."), chat("Three?", "Four, five."))))
                        .isEqualTo(alone);
            }
            assertThat(policy.parameters()).as("still there").allMatch(each -> each.value().count() > 0);
            try (Scope scope = Scope.open()) {
                assertThat(policy.embedded(Tensors.of(new long[]{5})).toFloats()).hasSize(policy.width());
            }
        }
    }

    private void saveAs(int labels, ScoreMeaning meaning) {
        try (RewardModel made = new ScorerLoader(Golden.path("runs", "init"), DType.FLOAT32, Device.CPU,
                Quantisation.NONE)
                .start(new HeadOptions(labels, Optional.empty(), OptionalInt.empty(), Optional.of(meaning), 3, false),
                        Optional.empty())) {
            ModelFolder.save(made, model, ModelFolder.Format.of(DType.FLOAT32));
        }
    }

    @Test
    void binsGiveTheExpectedOne() {
        saveAs(3, ScoreMeaning.BINS);
        RewardInput input = chat("One?", "Two.");
        double expected = 0;
        for (int label = 0; label < 3; label++) {
            expected += label * score(", output=probability, label=LABEL_" + label, input).getFirst().total();
        }
        assertThat(score("", input).getFirst().total()).isCloseTo(expected, within(1e-6));
        saveAs(3, ScoreMeaning.LABELS);
        assertThat(score(", output=expected", input).getFirst().total()).isCloseTo(expected, within(1e-6));
        assertThatThrownBy(() -> score(", output=steps", input)).hasMessageContaining("hone prm");
        assertThatThrownBy(() -> score(", output=expected, label=LABEL_1", input)).hasMessageContaining("label");
        assertThatThrownBy(() -> score(", steps=last, output=expected", input)).hasMessageContaining("steps");
    }

    /** As {@code hone prm} reads them: each step with the separator behind it. */
    @Test
    void stepsAreJudgedWhereTheyEnd() throws IOException {
        saveAs(2, ScoreMeaning.steps(";"));
        Path rows = Files.writeString(folder.resolve("steps.jsonl"),
                "{\"prompt\": \"One?\", \"completions\": [\"Two\", \" three, four\"], \"labels\": [true, false]}");
        Example row = ExampleEncoder
                .of(HubTokenizer.load(model), Optional.empty(), EncodeOptions.of(128).withStepSeparator(";"))
                .encode(DatasetReader.read(List.of(rows.toString()), ReadOptions.defaults().withKind(DataKind.STEPS)),
                        DataKind.STEPS)
                .examples().getFirst();
        double[] right = new double[2];
        try (RewardModel judge = Models.reward(model, DType.FLOAT32, Device.CPU)) {
            for (int step = 0; step < 2; step++) {
                int length = row.numbers(Label.END).get(step).intValue() + 1;
                Encoded until = new Encoded(Arrays.copyOf(row.sequence(0).ids(), length), new float[length]);
                double[] logits = new RewardScorer(judge, 64).score(List.of(until)).getFirst();
                right[step] = 1 / (1 + Math.exp(logits[0] - logits[1]));
            }
        }
        RewardInput input = chat("One?", "Two; three, four;\n;");
        assertThat(right[0]).isNotCloseTo(right[1], within(1e-4));
        assertThat(score("", input, chat("One?", "Two")).stream().map(Score::total).toList())
                .usingElementComparator(ModelRewardTest::nearly)
                .containsExactly(Math.min(right[0], right[1]), right[0]);
        assertThat(score(", steps=last", input).getFirst().total()).isCloseTo(right[1], within(1e-5));
        assertThat(score(", steps=mean", input).getFirst().total())
                .isCloseTo((right[0] + right[1]) / 2, within(1e-5));
        assertThat(score(", steps=product", input).getFirst().total()).isCloseTo(right[0] * right[1], within(1e-5));
        assertThat(((Score.Unusable) score("", chat("One?", " ;")).getFirst()).reason()).contains("no step");
    }

    private static int nearly(double a, double b) { return Math.abs(a - b) < 1e-5 ? 0 : Double.compare(a, b); }

    @Test
    void whatDoesNotFitSpoilsNoOther() {
        List<Score> scores = score(", max_length=40", chat("One?", "Two."), chat("One?", "word ".repeat(100)));
        assertThat(scores.get(0).usable()).isTrue();
        assertThat(((Score.Unusable) scores.get(1)).reason()).contains("the reward model cannot read it", "40");
    }

    @Test
    void severalTurnsNeedATemplate() {
        RewardInput dialogue = new RewardInput(List.of(Message.user("a"), Message.assistant("b"), Message.user("c")),
                "a\nb\nc", "d", new int[0], new float[0], StopReason.END_TOKEN, Map.of(), 0);
        assertThat(((Score.Unusable) score("", dialogue).getFirst()).reason()).contains("chat template");
        assertThat(score(", chat_template=chatml", dialogue).getFirst().usable()).isTrue();
    }

    @Test
    void mistakesAreToldBeforeAnythingIsRead() {
        assertThatThrownBy(() -> Rule.of("model(path=/no/such/folder)")).isInstanceOf(ConfigException.class)
                .hasMessageContaining("/no/such/folder");
        assertThatThrownBy(() -> RewardRules.parse(List.of("model")))
                .hasMessageContaining("model.path: found no value");
    }

    @Test
    void readsTheToolsOfThePrompt() throws IOException {
        Path template = Files.writeString(folder.resolve("tools.jinja"), "{% for tool in tools or [] %}{{ tool.name }}"
                + "{% endfor %}{% for turn in messages %}{{ turn.role }}: {{ turn.content }}\n{% endfor %}");
        Passage prompt = new Passage.Dialogue(List.of(Message.user("Weather?")), List.of(Map.of("name", "forecast")));
        RewardInput offered = RewardInput.text("Weather?", "Sun", RewardInput.withTools(Map.of(), prompt));
        RewardInput column = RewardInput.text("Weather?", "Sun", Map.of("tools", "[{\"name\": \"forecast\"}]"));
        RewardInput without = RewardInput.text("Weather?", "Sun", Map.of());
        String chat = ", chat_template='" + template + "'";
        assertThat(score(chat, offered)).allMatch(Score::usable).isEqualTo(score(chat, column))
                .isNotEqualTo(score(chat, without));
        for (String unable : List.of(", chat_template=none", ", chat_template=alpaca")) {
            assertThat(score(unable, offered)).allMatch(Score::usable).isEqualTo(score(unable, without));
        }
    }
}
