package dev.hone.rollout.pick;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.Threads;
import dev.hone.decision.ReasoningFilter;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.family.Families;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.model.head.ScorerReading;
import dev.hone.model.head.SharedBatches;
import dev.hone.model.hub.Models;
import dev.hone.rollout.ModelText;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.template.ReplyParts;

/**
 * A reward model that scores the candidates of {@link BestOf}. It reads them as in its training, and truncates nothing.
 * Any thread can use it.
 */
public final class AnswerScorer implements BestOf.Scorer, AutoCloseable {
    private static final int BATCH_TOKENS = 4096;
    private static final int UNLIMITED = 1 << 30;

    private final RewardModel model;
    private final RewardScorer scorer;
    private final ExampleEncoder encoder;
    private final boolean hasTemplate;
    private final boolean judgesSteps;
    private final int window;
    private final SharedBatches<Example, Double> batches;

    private AnswerScorer(RewardModel model, ModelText text) {
        this.model = model;
        this.scorer = new RewardScorer(model, BATCH_TOKENS);
        this.hasTemplate = text.template().isPresent();
        this.judgesSteps = model.meaning().kind() == ScoreMeaning.Kind.STEPS;
        this.window = Families.window(text.folder(), model.backbone().longest());
        this.encoder = model.encoder(text.tokenizer(), text.template(),
                EncodeOptions.of(UNLIMITED).withStepSeparator(model.meaning().stepSeparator()));
        this.batches = new SharedBatches<>(this::compute, row -> row.sequence(0).length(), BATCH_TOKENS,
                scorer.passes());
    }

    /** @param input the setting {@code scorer_input} */
    public static AnswerScorer open(Path folder, DType dtype, Device device, Map<String, String> input) {
        require(folder);
        ModelText text = ModelText.open(folder, "");
        Decoder.requireFits(text.tokenizer().vocabulary(), HubConfig.read(folder));
        ScorerReading reading = ScorerReading.of(folder, "", input);
        RewardModel model = Models.reward(folder, dtype, device).reading(reading);
        try {
            return new AnswerScorer(model, text);
        } catch (RuntimeException refused) {
            model.close();
            throw refused;
        }
    }

    /** Refuses a folder whose model does not give an answer one score. It reads no weights. */
    public static void require(Path folder) {
        HubConfig.requireFolder(folder);
        boolean adapter = AdapterFolder.isAdapter(folder);
        boolean scores = adapter ? AdapterFolder.scores(folder) : ScoreConfig.scores(HubConfig.read(folder));
        HubConfig config = adapter && scores
                ? AdapterFolder.scoring(folder, AdapterFolder.baseFolder(folder))
                : HubConfig.read(folder);
        boolean classifies = scores && ScoreConfig.meaning(config).kind() == ScoreMeaning.Kind.LABELS
                && ScoreConfig.labels(config) > 1;
        new Checks().require(scores && !classifies, "reward_model", folder, "a model that gives each answer one score",
                (scores ? "This one has several labels." : "This one has no score head.")
                        + " Use the result of hone reward, or reward/model in the folder of hone rlhf.")
                .done();
    }

    @Override public void requireReadable(Passage.Dialogue prompt) { encode(prompt, Message.assistant(".")); }

    @Override public double[] scores(Passage.Dialogue prompt, List<Message> answers) {
        Map<Integer, Example> rows = new LinkedHashMap<>();
        double[] scores = new double[answers.size()];
        for (int i = 0; i < scores.length; i++) {
            try {
                rows.put(i, encode(prompt, answers.get(i)));
            } catch (DataException unreadable) {
                if (i == 0) { throw unreadable; }
                scores[i] = Double.NaN;
            }
        }
        Iterator<Double> computed = Threads.await(batches.submit(List.copyOf(rows.values()))).iterator();
        rows.keySet().forEach(i -> scores[i] = computed.next());
        return scores;
    }

    /** If the prompt ends with the beginning of the answer, the reward model reads both as one turn. */
    private Example encode(Passage.Dialogue prompt, Message answer) {
        List<Message> turns = new ArrayList<>(prompt.messages());
        if (turns.size() < 2 || turns.getLast().role() != Role.ASSISTANT) { return encodeWhole(prompt, answer); }
        String text = turns.removeLast().content() + answer.content();
        return encodeWhole(prompt.with(turns), new Message(Role.ASSISTANT, text, answer.extras()));
    }

    private Example encodeWhole(Passage.Dialogue prompt, Message answer) {
        Example row;
        try {
            Sample sample = row(encoder, hasTemplate, prompt, ReplyParts.of(answer));
            row = judgesSteps
                    ? encoder.encode(steps(sample.prompt(), answer.content(), model.meaning()), DataKind.STEPS)
                    : encoder.encode(sample, DataKind.GRADED);
        } catch (DataException unreadable) {
            throw new DataException("the reward model cannot read the dialogue: " + unreadable.getMessage(),
                    unreadable);
        }
        int length = row.sequence(0).length();
        if (length <= window) { return row; }
        throw new DataException("the dialogue is too long for the reward model: it has " + length
                + " tokens, expected at most " + window + ". Shorten it, or use a reward model with a longer context");
    }

    /**
     * A reply as a row of a reward model's training.
     *
     * @param hasTemplate whether the reward model has a chat template, without which it cannot read the tools
     */
    public static Sample row(ExampleEncoder encoder, boolean hasTemplate, Passage.Dialogue prompt, ReplyParts reply) {
        String text = encoder.reasoning().write(new ReasoningFilter.Split(reply.reasoning(), reply.answer()));
        Message answer = Message.assistant(text).withToolCalls(reply.toMessage(0).toolCalls());
        Sample row = Sample.labelled(prompt, new Passage.Dialogue(List.of(answer)), Label.SCORE, 0);
        return hasTemplate ? row : encoder.scored(row).withPrompt(new Passage.Dialogue(prompt.messages()));
    }

    /** Splits an answer into steps at the model's separator, and skips blank steps. */
    public static Sample steps(Passage prompt, String answer, ScoreMeaning meaning) {
        List<Passage> steps = Arrays.stream(answer.split(Pattern.quote(meaning.stepSeparator())))
                .filter(step -> !step.isBlank()).<Passage>map(Passage.Plain::new).toList();
        if (steps.isEmpty()) { throw new DataException("found no step in it, expected some text"); }
        return new Sample(prompt, steps, Map.of(Label.CORRECT, Collections.nCopies(steps.size(), 1.0)));
    }

    /** An answer with steps has the score of its worst step. */
    private List<Double> compute(List<Example> rows) {
        return judgesSteps
                ? scorer.steps(rows).stream().map(steps -> Arrays.stream(steps).min().orElseThrow()).toList()
                : scorer.score(rows.stream().map(row -> row.sequence(0)).toList()).stream()
                        .map(model.meaning()::number).toList();
    }

    /** Waits for the running calls, and frees the weights. */
    @Override public void close() {
        batches.close();
        model.close();
    }
}
