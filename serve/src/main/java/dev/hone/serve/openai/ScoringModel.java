package dev.hone.serve.openai;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.family.Families;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.model.head.SharedBatches;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.pick.AnswerScorer;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.tokenizer.TokenSpans;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * A reward model, cost model or classifier of a server. It encodes texts as {@code hone score} does. Requests that wait
 * at the same time are computed together.
 */
public final class ScoringModel implements AutoCloseable {
    /** Tokens in a forward pass. */
    private static final int BATCH_TOKENS = 4096;
    private static final int UNLIMITED = 1 << 30;

    private final RewardModel model;
    private final SharedBatches<Example, double[]> batches;
    private final Tokenizer tokenizer;
    private final int window;
    private final ExampleEncoder encoder;
    /** Measures rows of any length. */
    private final ExampleEncoder unlimited;

    /** @param model is closed with this object */
    public ScoringModel(RewardModel model, ModelText text) {
        this.model = model;
        RewardScorer scorer = new RewardScorer(model, BATCH_TOKENS);
        this.batches = new SharedBatches<>(rows -> judgesSteps()
                ? scorer.steps(rows)
                : scorer.score(rows.stream().map(row -> row.sequence(0)).toList()), row -> row.sequence(0).length(),
                BATCH_TOKENS, scorer.passes());
        this.tokenizer = text.tokenizer();
        this.window = Math.max(2,
                Families.window(text.folder(), model.classifier().window(model.backbone().longest())));
        this.encoder = model.encoder(text.tokenizer(), text.template(),
                EncodeOptions.of(window).withStepSeparator(model.meaning().stepSeparator()));
        this.unlimited = model.encoder(text.tokenizer(), text.template(),
                EncodeOptions.of(UNLIMITED).withStepSeparator(model.meaning().stepSeparator()));
    }

    /** Whether a folder has a model or an adapter with a score head. */
    public static boolean isIn(Path folder) {
        return AdapterFolder.isAdapter(folder)
                ? AdapterFolder.scores(folder)
                : ScoreConfig.scores(HubConfig.read(folder));
    }

    List<String> labels() { return model.labelNames(); }

    ScoreMeaning meaning() { return model.meaning(); }

    boolean judgesSteps() { return meaning().kind() == ScoreMeaning.Kind.STEPS; }

    ClassifierSpec classifier() { return model.classifier(); }

    /** The probability of each label. */
    double[] probabilities(double[] scores) { return classifier().probabilities(scores); }

    /**
     * The limits of a request in tokens; 0 = none.
     *
     * @param row of a whole row with the marks of the template; -1 = the model's window
     * @param keepsEnd whether the limit of the row cuts the beginning of texts instead of their end
     */
    record Limits(int row, int prompt, int answer, boolean keepsEnd) {}

    /**
     * Encodes a row. Limits cut the longest texts first. The marks of the template stay, because the score is read at
     * the last one.
     *
     * @throws DataException if the template refuses the text, or the answer is too long
     */
    Example encode(Passage wholePrompt, Passage wholeAnswer, Limits limits) {
        Sample given = Sample.labelled(wholePrompt, wholeAnswer, Label.SCORE, 0);
        Sample read = judgesSteps() ? given : encoder.scored(given); // reasoning that is removed takes no room
        Passage prompt = cut(read.prompt(), limits.prompt, false);
        Passage answer = cut(read.answers().getFirst(), limits.answer, false);
        if (limits.row == 0) { return encode(encoder, window, prompt, answer); }
        int most = limits.row < 0 ? window : Math.min(window, limits.row);
        Optional<Example> best = Optional.empty();
        int low = 1;
        int high = most;
        for (int tokens = high; low <= high; tokens = (low + high) >>> 1) {
            Example row = encode(unlimited, UNLIMITED, cut(prompt, tokens, limits.keepsEnd),
                    cut(answer, tokens, limits.keepsEnd));
            if (row.sequence(0).length() <= most) {
                best = Optional.of(row);
                low = tokens + 1;
            } else {
                high = tokens - 1;
            }
        }
        return best.orElseThrow(() -> new DataException("the marks of the template leave no room for text in " + most
                + " tokens: raise truncate_prompt_tokens"));
    }

    private Passage cut(Passage passage, int tokens, boolean keepsEnd) {
        return tokens == 0 ? passage : switch (passage) {
            case Passage.Plain(String text) -> new Passage.Plain(cut(text, tokens, keepsEnd));
            case Passage.Dialogue dialogue -> dialogue.with(dialogue.messages().stream()
                    .map(turn -> new Message(turn.role(), cut(turn.content(), tokens, keepsEnd), turn.extras()))
                    .toList());
        };
    }

    private String cut(String whole, int tokens, boolean keepsEnd) {
        String text = keepsEnd ? tokenizer.longTexts().end(whole, tokens) : tokenizer.longTexts().start(whole, tokens);
        TokenSpans spans = tokenizer.encodeWithSpans(text);
        if (spans.size() <= tokens) { return text; }
        return keepsEnd
                ? text.substring(spans.starts()[spans.size() - tokens])
                : text.substring(0, spans.ends()[tokens - 1]);
    }

    private Example encode(ExampleEncoder chosen, int room, Passage prompt, Passage answer) {
        if (classifier().isKnown()) {
            return chosen.encode(TextClassifier.input(classifier(), prompt, answer, tokenizer, room).sample(),
                    DataKind.GRADED);
        }
        if (!judgesSteps()) { return chosen.encode(Sample.labelled(prompt, answer, Label.SCORE, 0), DataKind.GRADED); }
        String text = answer instanceof Passage.Plain plain ? plain.text() : answer.messages().getLast().content();
        return chosen.encode(AnswerScorer.steps(prompt, text, meaning()), DataKind.STEPS);
    }

    /** Scores rows in batches. The next batch begins only while the caller waits, so other requests get their turn. */
    final class Scoring implements SlowAnswer {
        private final List<Example> rows;
        private final List<double[]> scores = new ArrayList<>();
        private Future<List<double[]>> batch;

        Scoring(List<Example> rows) {
            this.rows = rows;
            this.batch = submit();
        }

        private Future<List<double[]>> submit() {
            int end = scores.size();
            for (int tokens = 0; end < rows.size() && tokens < BATCH_TOKENS; end++) {
                tokens += rows.get(end).sequence(0).length();
            }
            return batches.submit(rows.subList(scores.size(), end));
        }

        /** For each row, the scores of its labels, or the probability that each of its steps is correct. */
        List<double[]> scores() { return scores; }

        @Override public boolean advance(Duration patience) throws InterruptedException {
            try {
                scores.addAll(batch.get(patience.toNanos(), TimeUnit.NANOSECONDS));
            } catch (TimeoutException running) {
                return false;
            } catch (ExecutionException failure) {
                throw new IllegalStateException(String.valueOf(failure.getCause()), failure);
            }
            if (scores.size() == rows.size()) { return true; }
            batch = submit();
            return false;
        }

        @Override public void cancel() { batch.cancel(false); }
    }

    /** Waits for the submitted batches and frees the weights. */
    @Override public void close() {
        batches.close();
        model.close();
    }
}
