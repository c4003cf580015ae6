package dev.hone.pipeline.stage;

import module java.base;
import dev.hone.config.Config;
import dev.hone.eval.Evaluate;
import dev.hone.eval.Evaluation;
import dev.hone.model.HubConfig;
import dev.hone.text.data.file.DataFolder;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.memory.Inference;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.ModelSettings;

/** Scores a model's answers to questions, and compares them with another model's. */
public final class EvaluationStage implements Stage {
    @Override public String name() { return "evaluate"; }

    @Override public OutFiles writes() { return OutFiles.EVALUATION; }

    @Override public List<Class<? extends Record>> settings() { return Evaluate.SETTINGS; }

    @Override public void require(Config config) { evaluation(config); }

    @Override public void requireData(Config config) {
        PromptText.require(config.get(DataSettings.class));
        questions(config);
        evaluation(config).withScore();
    }

    private static PromptText questions(Config config) {
        DataSettings data = config.get(DataSettings.class);
        return PromptText.load(config.get(ModelSettings.class).text(),
                data.with(DataFolder.forEvaluation(data.inputs())));
    }

    @Override public List<Inference> inferences(Config config, RowSize expected) {
        ModelSettings files = config.get(ModelSettings.class);
        ComparisonSettings comparison = config.get(ComparisonSettings.class);
        RowSize size = expected.orRead(config.get(DataSettings.class).data(),
                () -> questions(config).training().stream().map(PromptRow::prompt).toList());
        int rows = comparison.maxSamples() > 0 ? Math.min(size.rows(), comparison.maxSamples()) : size.rows();
        return Stream.concat(Stream.of(files.model()), comparison.before().stream())
                .map(files::withModel)
                .map(model -> Inference.generating(model, rows, size.tokens(), comparison.maxCompletionLength()))
                .toList();
    }

    @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
        return perform(config, Stage.notices(context), Stage.notices(context));
    }

    /** @param results receives the scores and the verdict, also if a required score is missed */
    public static Outcome perform(Config config, Consumer<String> notes, Consumer<String> results) {
        HubConfig.requireFolder(config.get(ModelSettings.class).model());
        config.get(ComparisonSettings.class).before().ifPresent(HubConfig::requireFolder);
        Evaluation evaluation = evaluation(config);
        Evaluation.Result result = evaluation.run(notes);
        report(result, results);
        results.accept("written to " + config.get(ComparisonSettings.class).out());
        evaluation.require(result);
        return new Outcome(true, result.numbers());
    }

    private static Evaluation evaluation(Config config) { return Evaluation.of(config, List.of()); }

    /** Sends the scores, and then the verdict. The other metrics are in evaluation.json. */
    private static void report(Evaluation.Result result, Consumer<String> out) {
        if (result.verdict().isEmpty()) { List.of(result.headline(), "").forEach(out); }
        result.lines().forEach(out);
        result.arena().ifPresent(arena -> arena.counts().forEach((what, count) -> out.accept(what + ": " + count)));
        result.after().forEach((name, value) -> {
            if (!name.startsWith("diversity/")) { return; }
            Double before = result.before().get(name);
            out.accept(before == null
                    ? String.format(Locale.ROOT, "%s: %.4f", name, value)
                    : String.format(Locale.ROOT, "%s: %.4f before, %.4f after", name, before, value));
        });
        result.wins().filter(_ -> !result.isOfClassifier()).ifPresent(wins -> out.accept(String.format(Locale.ROOT,
                "win rate by %s: %.1f %% of %d prompts (95 %% interval %.1f to %.1f %%), ties %.1f %%", wins.by(),
                100 * wins.rate(), wins.pairs(), 100 * wins.interval().low(), 100 * wins.interval().high(),
                100 * wins.ties())));
        result.verdict().ifPresent(verdict -> verdict.lines().forEach(out));
    }
}
