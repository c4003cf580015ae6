package dev.hone.pipeline.score;

import static dev.hone.train.report.ReportPage.row;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notice;
import dev.hone.decision.Prediction;
import dev.hone.model.ModelException;
import dev.hone.model.family.Families;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.model.head.ScoreNormaliser;
import dev.hone.model.hub.MergedQlora;
import dev.hone.model.hub.WeightFormat;
import dev.hone.pipeline.io.LoadedModel;
import dev.hone.pipeline.io.Results;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.runtime.classify.TextClassifier.Scored;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.train.data.RowGroups;
import dev.hone.train.loop.NonFiniteException;
import dev.hone.train.offline.OwnPrompt;
import dev.hone.train.offline.RankingQuality;
import dev.hone.train.offline.RewardQuality;
import dev.hone.train.offline.SpoiledWins;
import dev.hone.train.settings.Deadline;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ModelSettings;

/** Scores texts or pairs with a reward model in batches and summarises the results. */
public final class RewardRun {
    /** Maximum number of rows whose results are in memory. */
    private static final int ROWS = 256;
    /** Longer names are the answers of a FAQ, which every row of the results would repeat. */
    private static final int LONGEST_NAME = 100;

    private final LoadedModel<RewardModel> model;
    private final RewardData data;
    private final ClassifierSpec spec;
    private final int window;
    private final DialogueFormat format;
    private final RewardScorer scorer;
    private final List<String> labels;
    private final boolean bins;
    private final Consumer<String> notes;
    private final List<Map.Entry<Origin, RewardQuality.Pair>> compared = new ArrayList<>();

    /**
     * Scores all data and prints a summary.
     *
     * @param results receives the rows in batches
     */
    public static void run(RewardData data, ModelSettings files, WeightFormat format, ScoreSettings settings,
            LabelledSettings labelled, Consumer<List<ScoredRow>> results, Consumer<String> notes) {
        new Checks()
                .require(labelled.similarPromptPairs() == 0, "similar_prompt_pairs", labelled.similarPromptPairs(),
                        "0, for scoring")
                .require(labelled.detailPairs() == 0, "detail_pairs", labelled.detailPairs(), "0, for scoring")
                .require(labelled.spoiledPairs() == 0, "spoiled_pairs", labelled.spoiledPairs(), "0, for scoring",
                        "It adds training rows. hone gate tests a reward model on spoiled answers.")
                .done();
        try (LoadedModel<RewardModel> model = open(files, files.model(), format, settings, notes)) {
            RewardRun run = new RewardRun(model, data, settings, files.text(), notes);
            if (data.kind() == DataKind.PREFERENCES) {
                run.pairs(labelled, results);
            } else {
                run.texts(labelled, results);
            }
        }
    }

    /** The results of a reward model on pairs, and on spoiled copies of their chosen answers. */
    public record Tested(RewardQuality quality, SpoiledWins spoiled, OwnPrompt ownPrompt,
            List<Map.Entry<Origin, RewardQuality.Pair>> pairs) {}

    /** Scores pairs and spoiled answers, and prints a summary. */
    public static Tested test(RewardData pairs, ModelSettings files, ScoreSettings settings, Results results,
            Deadline deadline, Consumer<String> notes) {
        LabelledSettings labelled = skippingLongRows();
        try (LoadedModel<RewardModel> model = openAsTrained(files, settings, notes)) {
            RewardRun run = new RewardRun(model, pairs, settings, files.text(), notes);
            RewardQuality quality = run.pairs(labelled, ScoredRow.into(results));
            SpoiledWins spoiled = SpoiledWins.of(run.scorer, run.encoder(labelled), pairs.dataset().samples(),
                    SpoiledWins.MOST_ANSWERS, () -> {}, deadline);
            notes.accept(spoiled.render());
            OwnPrompt ownPrompt = OwnPrompt.of(run.scorer, run.encoder(labelled), pairs.dataset().samples(), deadline);
            notes.accept(ownPrompt.render());
            return new Tested(quality, spoiled, ownPrompt, run.compared);
        }
    }

    /** Scores pairs with safety labels, and prints a summary. */
    public static CostQuality testCosts(RewardData pairs, ModelSettings files, ScoreSettings settings,
            Consumer<String> notes) {
        try (LoadedModel<RewardModel> model = openAsTrained(files, settings, notes)) {
            RewardRun run = new RewardRun(model, pairs, settings, files.text(), notes);
            run.requireSingleScore();
            model.model().normaliser(ScoreNormaliser.empty(1)); // a probability needs the raw score
            EncodedDataset rows = run.encoder(skippingLongRows()).encode(pairs.dataset(), DataKind.SAFETY);
            List<double[]> scores = run.scorer.score(rows.examples().stream().flatMap(Example::sequences).toList());
            for (int i = 0; i < scores.size(); i++) { requireFinite(scores.get(i), rows.origins().get(i / 2)); }
            CostQuality quality = CostQuality.of(rows.examples(),
                    scores.stream().mapToDouble(run.scorer.meaning()::number).toArray());
            quality.render().lines().forEach(notes);
            return quality;
        }
    }

    private static LabelledSettings skippingLongRows() {
        return ConfigReader.record(LabelledSettings.class, Map.of("skip_long_rows", true));
    }

    /** The dense weights of a model that was merged after QLoRA may not fit the device of its training. */
    private static LoadedModel<RewardModel> openAsTrained(ModelSettings files, ScoreSettings settings,
            Consumer<String> notes) {
        Optional<Path> adapter = MergedQlora.adapter(files.model());
        adapter.ifPresent(folder -> notes.accept("opening " + folder + " on its quantised base, as in its training"));
        return open(files, adapter.orElse(files.model()), WeightFormat.AUTO, settings, notes);
    }

    private static LoadedModel<RewardModel> open(ModelSettings files, Path weights, WeightFormat format,
            ScoreSettings settings, Consumer<String> notes) {
        return LoadedModel.reward(files, weights, format, settings.chatTemplate(), settings.chatTemplateKwargs(),
                settings.scorerInput(), notes);
    }

    private RewardRun(LoadedModel<RewardModel> model, RewardData data, ScoreSettings settings, Path text,
            Consumer<String> notes) {
        this.notes = notes;
        this.model = model;
        this.data = data;
        this.spec = model.model().classifier();
        this.window = settings.window(Families.window(text, spec.window(model.positions())));
        this.format = settings.dialogueFormat();
        this.scorer = new RewardScorer(model.model(), settings.microbatchTokens());
        this.labels = model.model().labelNames();
        this.bins = scorer.meaning().kind() == ScoreMeaning.Kind.BINS;
    }

    private void requireSingleScore() {
        if (labels.size() != 1 && !bins) {
            throw new ModelException("the model gives " + labels.size() + " scores (" + String.join(", ", labels)
                    + "), expected a single score to compare answers: use a reward model with one label, or score"
                    + " the answers separately");
        }
    }

    private RewardQuality pairs(LabelledSettings labelled, Consumer<List<ScoredRow>> results) {
        requireSingleScore();
        EncodedDataset pairs = encoder(labelled).encode(data.dataset(), DataKind.PREFERENCES);
        score(pairs, 2, results, (number, scores) -> {
            Example example = pairs.examples().get(number);
            Origin origin = pairs.origins().get(number);
            RewardQuality.Pair pair = new RewardQuality.Pair(scorer.meaning().number(scores.getFirst()),
                    scorer.meaning().number(scores.getLast()),
                    example.answerLength(0), example.answerLength(1),
                    Optional.ofNullable(data.firstBetter().get(origin)),
                    RewardQuality.firstLonger(example, model.tokenizer()));
            compared.add(Map.entry(origin, pair));
            double margin = pair.chosen() - pair.rejected();
            return new ScoredRow(
                    Results.row("row", number, "source", origin.toString(), "chosen", pair.chosen(), "rejected",
                            pair.rejected(), "margin", margin, "correct", pair.chosen() > pair.rejected(),
                            "chosen_tokens", pair.chosenLength(), "rejected_tokens", pair.rejectedLength()),
                    ScoredRow.texts(sample(pairs, number), "prompt", "chosen", "rejected"),
                    row("margin", ScoredRow.number(margin), "correct", word(pair.chosen() > pair.rejected())));
        });
        RewardQuality quality = RewardQuality.of(compared.stream().map(Map.Entry::getValue).toList());
        notes.accept(left(pairs.counts()));
        quality.render().lines().forEach(notes);
        data.lists().ifPresent(lists -> rankings(lists, labelled));
        quality.warnings().forEach(warning -> Notice.warning("result", warning).sendTo(notes));
        return quality;
    }

    /** A list can be unusable although its pair is not, for example because a third answer is too long. */
    private void rankings(Dataset lists, LabelledSettings labelled) {
        try {
            notes.accept(
                    RankingQuality.of(scorer, encoder(labelled).encode(lists, DataKind.RANKED).examples()).render());
        } catch (DataException unusable) {
            Notice.warning("data", "the order of whole lists was not measured: " + unusable.getMessage()).sendTo(notes);
        }
    }

    /**
     * Scores rows with several sequences in batches.
     *
     * @param result receives the index of a row and its scores by label
     */
    private void score(EncodedDataset rows, int sequences, Consumer<List<ScoredRow>> results,
            BiFunction<Integer, List<double[]>, ScoredRow> result) {
        for (int from = 0; from < rows.size(); from += ROWS) {
            int to = Math.min(rows.size(), from + ROWS);
            List<double[]> scores = scorer
                    .score(rows.examples().subList(from, to).stream().flatMap(Example::sequences).toList());
            List<ScoredRow> batch = new ArrayList<>();
            for (int row = from; row < to; row++) {
                List<double[]> rowScores = scores.subList((row - from) * sequences, (row - from + 1) * sequences);
                for (double[] score : rowScores) { requireFinite(score, rows.origins().get(row)); }
                batch.add(result.apply(row, rowScores));
            }
            results.accept(batch);
        }
    }

    private Sample sample(EncodedDataset rows, int number) {
        return data.dataset().samples().get(rows.places()[number]);
    }

    private void texts(LabelledSettings labelled, Consumer<List<ScoredRow>> results) {
        if (spec.isKnown()) {
            classes(results);
            return;
        }
        EncodedDataset texts = encoder(labelled).encode(data.dataset(), DataKind.GRADED);
        double[][] all = new double[labels.size()][texts.size()];
        double[] numbers = new double[texts.size()];
        double[] lengths = new double[texts.size()];
        score(texts, 1, results, (number, scores) -> {
            double[] score = scores.getFirst();
            IntStream.range(0, score.length).forEach(label -> all[label][number] = score[label]);
            numbers[number] = scorer.meaning().number(score);
            int length = texts.examples().get(number).answerLength(0);
            lengths[number] = length;
            Sample row = sample(texts, number);
            return result(number, row,
                    new Scored(TextClassifier.predict(spec, labels, score, row, false), score, length));
        });
        notes.accept(left(texts.counts()));
        if (bins) { notes.accept("score: " + spread(numbers, lengths)); }
        for (int label = 0; label < all.length; label++) {
            notes.accept(labels.get(label) + ": " + spread(all[label], lengths));
        }
    }

    private void classes(Consumer<List<ScoredRow>> results) {
        List<Sample> rows = data.dataset().samples();
        if (spec.readsPairs() && rows.getFirst().prompt().isBlank()) {
            throw new DataException(
                    rows.getFirst().origin() + ": found one text, but the classifier reads pairs: name both"
                            + " columns with --columns prompt=FIRST,completion=SECOND");
        }
        int cut = 0;
        int declined = 0;
        TextClassifier classifier = new TextClassifier(model.model(), model.text(), window, scorer.microbatchTokens());
        try {
            for (int row = 0; row < rows.size();) {
                List<ScoredRow> batch = new ArrayList<>();
                for (Scored scored : classifier.score(rows.subList(row, Math.min(rows.size(), row + ROWS)))) {
                    Sample sample = rows.get(row);
                    requireFinite(scored.scores(), sample.origin());
                    batch.add(result(row++, sample, scored));
                    cut += scored.prediction().truncated() ? 1 : 0;
                    declined += scored.prediction().declined() ? 1 : 0;
                }
                results.accept(batch);
            }
        } finally {
            classifier.stop();
        }
        notes.accept(left(rows.size(), "") + Results.remark(cut, "cut to " + window + " tokens")
                + Results.remark(declined, "declined"));
    }

    private ScoredRow result(int number, Sample row, Scored scored) {
        Map<String, Object> json = json(number, row.origin(), scored);
        Map<String, String> texts = ScoredRow.texts(row, spec.readsPairs() ? "first text" : "prompt", "text");
        Map<String, String> figures = new LinkedHashMap<>();
        Prediction found = scored.prediction();
        if (json.get("score") instanceof Double score) {
            figures.put("score", ScoredRow.number(score));
        } else if (scorer.meaning().classes().isEmpty()) {
            IntStream.range(0, labels.size())
                    .forEach(label -> figures.put(labels.get(label), ScoredRow.number(scored.scores()[label])));
        }
        if (!scorer.meaning().classes().isEmpty()) {
            texts.put("answer", found.labels().isEmpty() ? "(no label)" : String.join(", ", found.labels()));
            figures.put("confidence", String.format(Locale.ROOT, "%.2f", found.confidence()));
        }
        if (spec.threshold() > 0) { figures.put("declined", word(found.declined())); }
        return new ScoredRow(json, texts, figures);
    }

    private static String word(boolean truth) { return truth ? "yes" : "no"; }

    private Map<String, Object> json(int row, Origin origin, Scored scored) {
        double[] score = scored.scores();
        Prediction found = scored.prediction();
        Map<String, Object> json = Results.row("row", row, "source", origin.toString());
        if (score.length == 1 || bins) { json.put("score", scorer.meaning().number(score)); }
        if (score.length > 1) {
            Map<String, Double> scores = new LinkedHashMap<>();
            IntStream.range(0, score.length).forEach(label -> scores.put(labels.get(label), score[label]));
            boolean sentences = spec.isKnown() && labels.stream().anyMatch(name -> name.length() > LONGEST_NAME);
            if (!sentences) { json.put("scores", scores); }
            json.put("label", found.answer());
            if (!scorer.meaning().classes().isEmpty()) {
                json.put("probability", Collections.max(found.probabilities().values()));
            }
            if (spec.multiLabel()) {
                json.putAll(Results.row("labels", found.labels(), "confidence", found.confidence()));
            }
        }
        json.put("token_count", scored.tokens());
        if (spec.threshold() > 0) { json.put("declined", found.declined()); }
        if (found.truncated()) { json.put("truncated", true); }
        return json;
    }

    private static String spread(double[] scores, double[] lengths) {
        double mean = Arrays.stream(scores).average().orElseThrow();
        double deviation = Math.sqrt(Arrays.stream(scores).map(s -> (s - mean) * (s - mean)).average().orElseThrow());
        return String.format(Locale.ROOT,
                "mean %.4f, deviation %.4f, lowest %.4f, highest %.4f, correlation with length %s",
                mean, deviation, Arrays.stream(scores).min().orElseThrow(), Arrays.stream(scores).max().orElseThrow(),
                RewardQuality.correlation(scores, lengths).stream()
                        .mapToObj(value -> String.format(Locale.ROOT, "%.3f", value)).findFirst().orElse("none"));
    }

    private static void requireFinite(double[] score, Origin origin) {
        if (!Arrays.stream(score).allMatch(Double::isFinite)) {
            throw new NonFiniteException(origin + ": the model's score is " + Arrays.toString(score)
                    + ", expected finite numbers: the weights are damaged, or the range of dtype is too small; try"
                    + " dtype: fp32");
        }
    }

    private ExampleEncoder encoder(LabelledSettings labelled) {
        return model.encoder(labelled.options(window,
                format == DialogueFormat.AUTO && data.dataset().schema().dialogues() != DialogueFormat.NONE));
    }

    private String left(EncodedDataset.Counts counts) {
        return left(counts.samples() - counts.tooLong() - counts.equal(),
                Results.remark(counts.shortened(), "prompts were truncated at their start to fit " + window + " tokens")
                        + Results.remark(counts.tooLong(), "did not fit and were skipped")
                        + Results.remark(counts.equal(), "pairs of equal answers were skipped"));
    }

    private String left(long rows, String remarks) {
        Dataset read = data.dataset();
        String columns = read.mapping().withUsed(RowGroups.COLUMN).columns();
        return String.format(Locale.ROOT, "%,d rows (%s)", rows, columns) + remarks
                + read.skipped().warning().map("; "::concat).orElse("");
    }
}
