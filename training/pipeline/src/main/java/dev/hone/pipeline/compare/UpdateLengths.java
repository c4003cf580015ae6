package dev.hone.pipeline.compare;

import dev.hone.config.Config;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.AdapterFolder;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.MergedQlora;
import dev.hone.model.hub.ModelAverage;
import dev.hone.model.hub.ModelFolder;
import dev.hone.pipeline.rater.AnswerSampler;
import dev.hone.stored.StoredVerdict;
import dev.hone.tensor.DType;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.Advice;
import dev.hone.train.report.NoVerdictException;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.verdict.GeneralQuestions;
import dev.hone.train.verdict.Measurement;
import dev.hone.train.verdict.RunCheck;
import dev.hone.train.verdict.TrainedPrompts;
import dev.hone.train.verdict.Witness;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The last candidate of a comparison with a shorter or a longer update. No length suits all tasks, and the training's own
 * reward rises with each. Each length has a folder like a stage, inside the folder of the comparison.
 */
record UpdateLengths(Config config) {
    static final String FOLDER = "update-lengths";

    private CompareSettings settings() { return config.get(CompareSettings.class); }

    private Path trained() { return Path.of(settings().candidates().getLast()); }

    /** Models that have learned the same pairs share their faults, so a learned reward is only a brake. */
    private List<Double> lengths() {
        return settings().updateLengths().stream()
                .filter(length -> length < 1 || settings().judges().stream().noneMatch(Witness::isLearned)).toList();
    }

    private Path folder(double length) {
        return settings().out().resolve(FOLDER)
                .resolve(settings().stage(trained()).map(stage -> stage.getFileName().toString()).orElse("update")
                        + "-x" + Advice.format(length));
    }

    /** The comparison with these models as further candidates. */
    Config compared() {
        return lengths()
                .isEmpty()
                        ? config
                        : config.with(Map.of(CompareStage.CANDIDATES, Stream.concat(settings().candidates().stream(),
                                lengths().stream().map(length -> folder(length).resolve("model").toString()))
                                .toList()));
    }

    /** Writes the models, and checks them for the damage that the comparison does not see. False if the stage was stopped. */
    boolean write(TrainingJob.RunContext context) {
        if (lengths().isEmpty()) { return true; }
        Optional<Path> stage = settings().stage(trained());
        // The adapter of a merged model is small, and its product scales exactly.
        Path update = stage.map(folder -> folder.resolve("model" + RunFolder.ADAPTER)).filter(AdapterFolder::isAdapter)
                .orElse(trained());
        Path base = MergedQlora.unmerged(settings().updateBase().orElseThrow());
        List<Verdict.Check> failed = stage.flatMap(StoredVerdict::read).map(Verdict::checks).orElse(List.of()).stream()
                .filter(Verdict.Check::failed).toList();
        try {
            Optional<Measurement> before = knowledge(CompareStage.models(config).getFirst(), context);
            for (double length : lengths()) {
                Path folder = folder(length);
                AtomicFiles.createFolder(folder);
                new RunFolder(folder).put("model",
                        place -> ModelAverage.ofUpdates(List.of(ModelAverage.Term.of(update, length)), base)
                                .writeSmallest(place, ModelFolder.Format.of(DType.FLOAT32)));
                stage.ifPresent(run -> TrainedPrompts.copy(run, folder));
                List<Verdict.Check> measured = before.stream().flatMap(first -> GeneralQuestions.checks(first,
                        knowledge(folder.resolve("model"), context).orElseThrow())).toList();
                Stream<Verdict.Check> inherited = failed.stream()
                        .filter(check -> measured.stream().noneMatch(own -> own.kind().equals(check.kind())));
                Verdict.of(RunVerdict.Outcome.UNCHECKED, "a later comparison judges this model",
                        Stream.concat(measured.stream(), inherited).toList(),
                        Advice.NONE).write(folder);
            }
            return true;
        } catch (NoVerdictException stopped) {
            return false;
        }
    }

    private Optional<Measurement> knowledge(Path model, TrainingJob.RunContext context) {
        if (GpuWeights.count(model).parameters() < RunCheck.KNOWING_PARAMETERS) { return Optional.empty(); }
        try (AnswerSampler.Source source = new AnswerSampler(ContestAnswers.asTrained(config, model, _ -> {}),
                ContestPrompts.of(config, trained()).text(),
                settings().out(), context).open(model)) {
            return Optional.of(GeneralQuestions.measure(source.writer()));
        }
    }
}
