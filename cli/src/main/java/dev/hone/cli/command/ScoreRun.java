package dev.hone.cli.command;

import static dev.hone.train.report.ReportPage.row;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.Scorer;
import dev.hone.pipeline.io.LoadedModel;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.score.ScoreSettings;
import dev.hone.pipeline.score.ScoredRow;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.LossMode;
import dev.hone.text.encode.TokenView;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.train.loop.NonFiniteException;

/** Scores the rows of a dataset in batches and adds up the results. */
final class ScoreRun {
    /** Maximum number of rows whose results are in memory. */
    private static final int ROWS = 256;

    private final LoadedModel<Decoder> model;
    private final Dataset dataset;
    private final Scorer scorer;
    private final ExampleEncoder whole;
    private final ExampleEncoder cut;
    private final int window;
    private long tokens;
    private double total;
    private int truncated;
    private int unscored;

    ScoreRun(LoadedModel<Decoder> model, Dataset dataset, ScoreSettings settings) {
        this.model = model;
        this.dataset = dataset;
        this.scorer = new Scorer(model.model(), settings.microbatchTokens());
        this.window = settings.window(model.positions());
        LossMode mode = settings.lossMode(dataset);
        this.whole = model.encoder(EncodeOptions.of(mode, Math.max(window, window + 1))); // shows if a row is longer
        this.cut = model.encoder(EncodeOptions.of(mode, window));
    }

    void into(Consumer<List<ScoredRow>> results) {
        for (int from = 0; from < dataset.size(); from += ROWS) {
            int first = from;
            List<Row> rows = IntStream.range(from, Math.min(dataset.size(), from + ROWS)).parallel()
                    .mapToObj(this::encoded).toList();
            List<Scorer.Score> scores = scorer.score(rows.stream().map(Row::encoded).toList());
            List<ScoredRow> batch = new ArrayList<>();
            for (int i = 0; i < rows.size(); i++) {
                if (!Double.isFinite(scores.get(i).total())) {
                    throw new NonFiniteException(dataset.samples().get(first + i).origin() + ": its log-probability is "
                            + scores.get(i).total() + ", expected a number: the model's weights are too large, or"
                            + " its training diverged; use another checkpoint, or try --dtype fp32");
                }
                tokens += scores.get(i).tokens();
                total += scores.get(i).total();
                truncated += rows.get(i).truncated() ? 1 : 0;
                unscored += scores.get(i).tokens() == 0 ? 1 : 0;
                batch.add(result(first + i, rows.get(i), scores.get(i)));
            }
            results.accept(batch);
        }
    }

    private record Row(Encoded encoded, boolean truncated) {}

    private Row encoded(int row) {
        Sample sample = dataset.samples().get(row);
        try {
            Encoded all = whole.encode(sample);
            return all.length() > window ? new Row(cut.encode(sample), true) : new Row(all, false);
        } catch (DataException e) {
            throw sample.origin().at(e, model.template().map(ConversationRenderer::of));
        }
    }

    private ScoredRow result(int number, Row row, Scorer.Score score) {
        List<TokenView.Shown> tokenViews = TokenView.of(row.encoded(), model.tokenizer()).tokens();
        Sample sample = dataset.samples().get(number);
        boolean turns = !sample.messages().isEmpty();
        Map<String, Object> json = Results.row("row", number, "source", sample.origin().toString(),
                turns ? "messages" : "text",
                turns ? sample.messages().stream().map(Message::toMap).toList() : sample.answers().getFirst().text(),
                "tokens",
                IntStream.of(score.positions()).mapToObj(i -> tokenViews.get(i).text()).toList(), "token_ids",
                IntStream.of(score.positions()).map(i -> row.encoded().ids()[i]).toArray(), "logprobs",
                score.logProbs(), "logprob", score.total(), "token_count", score.tokens());
        score.perplexity().ifPresent(perplexity -> json.put("perplexity", perplexity));
        json.put("truncated", row.truncated());
        return new ScoredRow(json, ScoredRow.texts(sample, "prompt", "text"),
                row("tokens", Integer.toString(score.tokens()), "logprob", ScoredRow.number(score.total()),
                        "perplexity", score.perplexity().map(ScoredRow::number).orElse("")));
    }

    String summary() {
        String perplexity = tokens == 0 ? "none" : String.format(Locale.ROOT, "%.4f", Math.exp(-total / tokens));
        return String.format(Locale.ROOT, "%,d rows (%s), %,d tokens scored: log-probability %.4f, perplexity %s",
                dataset.size(), dataset.schema().describe(), tokens, total, perplexity)
                + Results.remark(truncated, "rows were longer than " + window + " tokens and were truncated")
                + Results.remark(unscored, "rows have no token to score")
                + dataset.skipped().warning().map("; "::concat).orElse("");
    }
}
