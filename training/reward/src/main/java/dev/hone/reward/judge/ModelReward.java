package dev.hone.reward.judge;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.Internal;
import dev.hone.config.Nearest;
import dev.hone.config.Problem;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Log;
import dev.hone.decision.ReasoningFilter;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.model.head.ScoreNormaliser;
import dev.hone.model.head.ScorerReading;
import dev.hone.model.hub.DTypeChoice;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.reward.BatchReward;
import dev.hone.reward.References;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardSpec;
import dev.hone.reward.Score;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.pick.AnswerScorer;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;

/**
 * A reward model or classifier in this process. It reads the text of prompt and completion with its own chat template
 * and tokenizer, as in its training. The scores equal those of {@code hone score --reward}.
 *
 * <p>The model's configuration determines how its output becomes one number: the score itself; the expected bin Σ_k
 * k·softmax(z)_k for a model with bins; or for a model that judges steps, a combination of the probabilities that each
 * step is correct (see {@link Steps}). For a classifier, the log-odds of label k are z_k − log Σ_{j≠k} exp z_j, and
 * with a single label or independent labels ({@code problem_type: multi_label_classification}) its score; the
 * probability is their sigmoid. {@code RewardQuality} in the trainer measures the quality of the model.
 */
public final class ModelReward implements BatchReward, AutoCloseable {
    private final RewardModel model;
    private final RewardScorer scorer;
    private final ExampleEncoder encoder;
    /** Only a chat template can describe tools. */
    private final boolean hasTemplate;
    /** Cuts and joins texts as the training of a classifier did. */
    private final UnaryOperator<Sample> asTrained;
    private final Settings settings;
    private final Settings.Output output;
    private final int label;
    /** Whether a text can have several labels at once, so that their probabilities do not add up to 1. */
    private final boolean independent;

    private ModelReward(RewardModel model, ExampleEncoder encoder, ModelText text, int window, Settings settings) {
        this.hasTemplate = text.template().isPresent();
        ClassifierSpec spec = model.classifier();
        new Checks().require(settings.withPrompt() || !spec.readsPairs(), "with_prompt", false,
                "true for " + settings.path(),
                "This classifier reads pairs of texts.").done();
        this.asTrained = sample -> spec.isKnown()
                ? spec.input(sample.prompt(), sample.answers().getFirst(), text.tokenizer(), window).sample()
                : sample;
        this.model = model;
        this.scorer = new RewardScorer(model, settings.microbatchTokens());
        this.encoder = encoder;
        this.settings = settings;
        this.output = settings.output(model);
        this.label = output.ofLabel ? label(model, settings) : 0;
        this.independent = spec.multiLabel();
        // The normaliser of a classifier is its temperature.
        if (!settings.normalise() || output != Settings.Output.SCORE && !spec.isKnown()) {
            model.normaliser(ScoreNormaliser.empty(model.labels()));
        }
    }

    private static ModelReward open(Settings settings, Supplier<RewardModel> weights) {
        HubConfig config = HubConfig.read(settings.path());
        ModelText text = ModelText.open(settings.path(), settings.chatTemplate(), settings.chatTemplateKwargs());
        Decoder.requireFits(text.tokenizer().vocabulary(), config);
        ScorerReading reading = ScorerReading.of(settings.path(), settings.chatTemplate(), settings.scorerInput());
        RewardModel model = weights.get().reading(reading);
        try {
            int window = settings.maxLength() > 0
                    ? settings.maxLength()
                    : Math.max(2, model.classifier().window(model.backbone().longest()));
            EncodeOptions options = EncodeOptions.of(window).withStepSeparator(model.meaning().stepSeparator());
            ExampleEncoder encoder = model.encoder(text.tokenizer(), text.template(), options);
            Log.message(settings.path() + ": " + model.describeInput(text.template()));
            return new ModelReward(model, encoder, text, window, settings);
        } catch (RuntimeException e) {
            model.close();
            throw e;
        }
    }

    private static int label(RewardModel model, Settings settings) {
        List<String> names = model.labelNames();
        int at = settings.label().isEmpty() && names.size() == 1 ? 0 : names.indexOf(settings.label());
        if (at < 0) {
            throw new ConfigException(new Problem("label", settings.label().isEmpty() ? "nothing" : settings.label(),
                    "one of the labels of " + settings.path() + ": " + String.join(", ", names), "",
                    Nearest.of(settings.label(), names).map(near -> "Did you mean " + near + "?")
                            .orElse("Write model(path=…, label=" + names.getLast() + ").")));
        }
        return at;
    }

    /** The labels of a classifier, from its configuration alone; empty for all other models. */
    public static List<String> labels(Path folder) {
        HubConfig config = HubConfig.read(folder);
        if (!ScoreConfig.scores(config) || ScoreConfig.meaning(config).kind() != ScoreMeaning.Kind.LABELS) {
            return List.of();
        }
        return ScoreConfig.names(config, ScoreConfig.labels(config));
    }

    /** Whether a folder has a classifier that Hone has trained on single texts. */
    @Internal
    public static boolean readsSingleTexts(Path folder) {
        if (!Files.isRegularFile(folder.resolve("config.json"))) { return false; }
        ClassifierSpec spec = ClassifierSpec.read(HubConfig.read(folder));
        return spec.isKnown() && !spec.readsPairs();
    }

    /** The reward model, for inspection. */
    public RewardModel model() { return model; }

    @Override public Calling calling() { return Calling.HERE; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        boolean relative = !settings.relativeTo().isEmpty();
        List<Score> answerScores = read(inputs.stream().map(Optional::of).toList());
        List<Score> references = relative ? read(inputs.stream().map(this::reference).toList()) : answerScores;
        List<Score> scores = new ArrayList<>();
        for (int i = 0; i < inputs.size(); i++) {
            scores.add(shaped(answerScores.get(i), relative ? references.get(i) : Score.of(0)));
        }
        return List.copyOf(scores);
    }

    private Optional<RewardInput> reference(RewardInput input) {
        return References.of(input, settings.relativeTo()).stream().findFirst().map(input::answered);
    }

    private Score shaped(Score score, Score reference) {
        if (!score.usable() || !reference.usable()) { return score.usable() ? reference : score; }
        double clip = settings.clip().orElse(Double.POSITIVE_INFINITY);
        return Score.of(settings.scale() * Math.clamp(score.total() - reference.total(), -clip, clip));
    }

    private List<Score> read(List<Optional<RewardInput>> inputs) {
        List<Score> scores = new ArrayList<>();
        List<Example> rows = new ArrayList<>();
        List<Integer> places = new ArrayList<>();
        for (Optional<RewardInput> input : inputs) {
            scores.add(References.missing(settings.relativeTo()));
            try {
                if (input.isPresent()) {
                    rows.add(output == Settings.Output.STEPS
                            ? encoder.encode(steps(input.get()), DataKind.STEPS)
                            : encoder.encode(asTrained.apply(sample(input.get())), DataKind.GRADED));
                    places.add(scores.size() - 1);
                }
            } catch (DataException | ModelException e) {
                scores.set(scores.size() - 1, Score.unusable("the reward model cannot read it: " + e.getMessage()));
            }
        }
        List<double[]> raw = output == Settings.Output.STEPS
                ? scorer.steps(rows)
                : scorer.score(rows.stream().map(row -> row.sequence(0)).toList());
        for (int i = 0; i < raw.size(); i++) {
            scores.set(places.get(i), output(raw.get(i), inputs.get(places.get(i)).orElseThrow()));
        }
        return scores;
    }

    /** Whether the label that the row expects has the highest score. */
    private Score matches(double[] scores, RewardInput input) {
        Optional<String> expected = References.text(input, settings.labelFact()).map(String::strip);
        if (expected.isEmpty()) { return References.missing(settings.labelFact()); }
        List<String> names = model.labelNames();
        int index = names.indexOf(expected.get());
        if (index < 0 && expected.get().matches("\\d{1,9}")) { index = Integer.parseInt(expected.get()); }
        return index < 0 || index >= scores.length
                ? Score.unusable("the column " + settings.labelFact() + " has none of the classifier's labels: "
                        + String.join(", ", names))
                : Score.of(scores[index] == Arrays.stream(scores).max().orElseThrow());
    }

    /** The reply as a row of the model's training. In a dialogue, the model also reads the tools. */
    private Sample sample(RewardInput input) {
        boolean alone = !settings.withPrompt();
        if (!alone && !input.messages().isEmpty()) {
            return AnswerScorer.row(encoder, hasTemplate, new Passage.Dialogue(input.messages(), input.tools()),
                    input.parts());
        }
        String text = encoder.reasoning().write(
                new ReasoningFilter.Split(input.parts().reasoning(), alone ? input.answerWithCalls() : input.answer()));
        return Sample.labelled(new Passage.Plain(alone ? "" : input.prompt()), new Passage.Plain(text), Label.SCORE, 0);
    }

    private Sample steps(RewardInput input) {
        return AnswerScorer.steps(sample(input).prompt(), input.completion(), model.meaning());
    }

    private Score output(double[] scores, RewardInput input) {
        return switch (output) {
            case SCORE -> Score.of(scores[label]);
            case EXPECTED -> Score.of(model.meaning().mean(scores));
            case STEPS -> Score.of(settings.steps().of(scores));
            case LOG_ODDS -> Score.of(logOdds(scores));
            case PROBABILITY -> Score.of(1 / (1 + Math.exp(-logOdds(scores))));
            case MATCH -> matches(scores, input);
        };
    }

    private double logOdds(double[] scores) {
        return rawLogOdds(model.classifier().slope() > 0
                ? Arrays.stream(model.classifier().probabilities(scores))
                        .map(share -> Math.log(Math.max(share, Double.MIN_NORMAL))).toArray()
                : scores);
    }

    private double rawLogOdds(double[] scores) {
        double most = Double.NEGATIVE_INFINITY;
        for (int j = 0; j < scores.length; j++) { most = j == label ? most : Math.max(most, scores[j]); }
        double sum = 0;
        for (int j = 0; j < scores.length; j++) { sum += j == label ? 0 : Math.exp(scores[j] - most); }
        return scores.length == 1 || independent ? scores[label] : scores[label] - most - Math.log(sum);
    }

    /** Frees the weights. */
    @Override public void close() { model.close(); }

    /** How the probabilities of correct steps are combined into one score. */
    public enum Steps {
        MIN, LAST, MEAN, PRODUCT;

        double of(double[] right) {
            return switch (this) {
                case MIN -> Arrays.stream(right).min().orElseThrow();
                case LAST -> right[right.length - 1];
                case MEAN -> Arrays.stream(right).average().orElseThrow();
                case PRODUCT -> Arrays.stream(right).reduce(1, (a, b) -> a * b);
            };
        }
    }

    /** Settings of a reward model or classifier. */
    @SettingGroup("model")
    public record Settings(
            @Setting(names = Setting.Names.MODEL, required = true, doc = "Folder of the reward model or classifier,"
                    + " with its own tokenizer.")
            Path path,
            @Setting(doc = "Type of the reward: score; log_odds or probability of a classifier's label;"
                    + " expected, the expected bin; steps, for a model that scores steps; or match, which label_fact"
                    + " selects. Default: the type that fits the model.")
            Optional<Output> output,
            @Setting(doc = "Label whose score is used. Can be empty if the model has only one label, or to use"
                    + " all of them.")
            String label,
            @Setting(doc = "Column with the expected label of each row, by name or number. The reward is then 1 if this"
                    + " label has the highest score, otherwise 0.")
            String labelFact,
            @Setting(value = "true", doc = "Whether the model reads the prompt. With false it reads only the answer, as"
                    + " plain text, which suits classifiers of toxicity.")
            boolean withPrompt,
            @Setting(value = "min", doc = "How the probabilities of correct steps are combined: min, last, mean"
                    + " or product.")
            Steps steps,
            @Setting(value = "true", doc = "Normalise scores with the mean and standard deviation in the model,"
                    + " if it has them.")
            boolean normalise,
            @Setting(doc = "Column with a reference answer, whose score is subtracted; empty = none.")
            String relativeTo,
            @Setting(above = 0, doc = "Maximum absolute value, before scale is applied.")
            Optional<Double> clip,
            @Setting(value = "1", doc = "Factor by which the result is multiplied.")
            double scale,
            @Setting(files = true, doc = "Chat template: a built-in name, a .jinja file, or none for plain"
                    + " text; empty = the model's template.")
            String chatTemplate,
            @Setting(doc = "Variables of the chat template, such as enable_thinking=false.")
            Map<String, String> chatTemplateKwargs,
            @Setting(value = "0", min = 0, doc = "Maximum length of a row in tokens; the prompts of longer rows"
                    + " are truncated at their start. 0 = the model's maximum.")
            int maxLength,
            @Setting(value = "4096", min = 1, doc = "Tokens per forward pass.")
            int microbatchTokens,
            @Setting(value = "auto", doc = "Compute dtype; auto = the fastest one for the device, but fp32 on a"
                    + " CPU if the policy trains in fp32.")
            ComputeDType dtype,
            @Setting(value = "auto", doc = "Device: auto (in a training, the policy's), cpu, cuda or cuda:N.")
            String device,
            @Setting(value = "auto", doc = "Format of the layers' weights; int8 needs less memory, and changes the scores slightly.")
            WeightFormat quantisation,
            @Setting(doc = ScorerReading.DOC)
            Map<String, String> scorerInput) implements RewardSpec {
        /** How the scores of the labels are converted to a reward. */
        public enum Output {
            SCORE(true),
            LOG_ODDS(true),
            PROBABILITY(true),
            EXPECTED(false),
            STEPS(false),
            /** 1 if the label in the column {@code label_fact} has the highest score, otherwise 0. */
            MATCH(false);

            private final boolean ofLabel;

            Output(boolean ofLabel) { this.ofLabel = ofLabel; }
        }

        public Settings {
            if (!device.equals("auto")) { Device.parse(device); }
            boolean matches = output.map(Output.MATCH::equals).orElse(!labelFact.isEmpty());
            ScorerReading.check(scorerInput, new Checks())
                    .require(maxLength != 1, "max_length", maxLength, "0, or at least 2")
                    .require(labelFact.isEmpty() || label.isEmpty() && matches, "label_fact", labelFact,
                            "no value together with label or another output than match",
                            "label_fact compares all labels.")
                    .require(!matches || !labelFact.isEmpty(), "label_fact", labelFact, "a column for output match",
                            "Name the column with the expected label.")
                    .require(quantisation == WeightFormat.AUTO || quantisation == WeightFormat.INT8, "quantisation",
                            quantisation, "auto or int8")
                    .done();
        }

        /** @throws dev.hone.config.ConfigException if the folder, device or label does not exist */
        @Override public ModelReward open() { return open(place(), dtype); }

        /** Shares the policy's base weights, in their number type, if this model is an adapter on the same base. */
        @Override public ModelReward open(Models.Resident policy) {
            return shares(policy) ? opened(() -> Models.reward(path, policy)) : open(place(policy), type(policy));
        }

        private ModelReward open(Device on, ComputeDType type) {
            return opened(() -> Models.reward(path, DTypeChoice.type(type, path, on), on, quantisation));
        }

        /** A training in a wide type must get the same rewards on every processor, with or without bf16. */
        private ComputeDType type(Models.Resident policy) {
            DType ofPolicy = policy.model().dtype();
            return dtype == ComputeDType.AUTO && place(policy).isCpu() && ofPolicy == ofPolicy.wide()
                    ? ComputeDType.FP32
                    : dtype;
        }

        /** The default is the policy's device, so that the ranks of a host do not all use its first GPU. */
        private Device place(Models.Resident policy) {
            Device ofPolicy = policy.model().device();
            return device.equals("auto") || device.equals("cuda") && !ofPolicy.isCpu() ? ofPolicy : place();
        }

        private boolean shares(Models.Resident policy) {
            return quantisation == WeightFormat.AUTO && place(policy).equals(policy.model().device())
                    && (dtype == ComputeDType.AUTO || dtype.on(place(policy)) == policy.model().dtype())
                    && policy.carries(path);
        }

        private ModelReward opened(Supplier<RewardModel> weights) {
            new Checks().require(Files.isDirectory(path), "path", path, "a folder with a trained reward model").done();
            return ModelReward.open(this, weights);
        }

        /**
         * Returns the selected output, or by default the one that the model was trained for. Throws an exception if the
         * model does not support it.
         */
        private Output output(RewardModel model) {
            Output usual = switch (model.meaning().kind()) {
                case BINS -> Output.EXPECTED;
                case STEPS -> Output.STEPS;
                case LABELS -> Output.SCORE;
            };
            Output ofLabel = model.classifier().isKnown() ? Output.LOG_ODDS : Output.SCORE;
            Output chosen = labelFact.isEmpty() ? output.orElse(label.isEmpty() ? usual : ofLabel) : Output.MATCH;
            new Checks().require(chosen != Output.STEPS || usual == Output.STEPS, "output", "steps",
                    "another for " + path, "Only hone prm trains models that judge steps.")
                    .require(chosen != Output.EXPECTED || model.labels() > 1, "output", "expected",
                            "another for " + path,
                            "The model has one label; hone reward-bins trains models with several.")
                    .require(chosen != Output.MATCH || model.labels() > 1 && usual != Output.STEPS, "label_fact",
                            labelFact, "no value for " + path, "label_fact needs a classifier with several labels.")
                    .require(chosen.ofLabel || label.isEmpty(), "label", label, "no label with output " + chosen,
                            "This output uses all labels.")
                    .require(chosen == Output.STEPS || steps == Steps.MIN, "steps", steps, "nothing for " + path,
                            "This setting is for models that judge steps.")
                    .done();
            return chosen;
        }

        Device place() { return Device.here(device); }
    }
}
