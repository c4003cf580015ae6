package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.LoadedModel;
import dev.hone.cli.StageCommand;
import dev.hone.cli.Terminal;
import dev.hone.config.Config;
import dev.hone.eval.Evaluation;
import dev.hone.eval.EvaluationSettings;
import dev.hone.eval.judge.JudgeSettings;
import dev.hone.text.data.file.DataFolder;
import dev.hone.train.data.PromptText;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RewardSettings;

/** {@code hone evaluate}: scores a model's answers to questions, and compares them with another model's. */
public final class EvaluateCommand extends StageCommand {
    public EvaluateCommand() {
        super("evaluate", Makes.NOTHING, List.of(ModelSettings.class, DataSettings.class, RewardSettings.class,
                ComparisonSettings.class, EvaluationSettings.class, JudgeSettings.class));
    }

    @Override public void require(Config config) { evaluation(config); }

    @Override public void requireData(Config config) {
        DataSettings data = config.get(DataSettings.class);
        PromptText.require(data);
        PromptText.load(config.get(ModelSettings.class).model(), data.with(DataFolder.forEvaluation(data.inputs())));
    }

    @Override public int run(Call call, Terminal terminal) {
        LoadedModel.requireFolder(call.get(ModelSettings.class).model());
        call.get(ComparisonSettings.class).before().ifPresent(LoadedModel::requireFolder);
        Evaluation evaluation = evaluation(call.config());
        Evaluation.Result result = evaluation.run(terminal.err()::println);
        print(result, call.config(), terminal.out());
        terminal.result("written to " + call.get(ComparisonSettings.class).out());
        evaluation.require(result);
        return 0;
    }

    @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
        Evaluation evaluation = evaluation(config);
        Evaluation.Result result = evaluation.run(context.out()::println);
        print(result, config, context.out());
        evaluation.require(result);
        return new Outcome(true, result.numbers());
    }

    private static Evaluation evaluation(Config config) {
        return new Evaluation(config.get(ModelSettings.class), config.get(DataSettings.class),
                config.get(RewardSettings.class), config.get(ComparisonSettings.class),
                config.get(EvaluationSettings.class), config.get(JudgeSettings.class), List.of());
    }

    /** Prints the main score first, and the verdict last. The other metrics of rewards and lengths are in evaluation.json. */
    private static void print(Evaluation.Result result, Config config, PrintStream out) {
        out.println(result.headline());
        out.println();
        result.scores().forEach(score -> score.lines().forEach(out::println));
        result.fieldLines().forEach(out::println);
        result.arena().ifPresent(arena -> arena.counts().forEach((what, count) -> out.println(what + ": " + count)));
        result.after().forEach((name, value) -> {
            if (!name.startsWith("diversity/")) { return; }
            Double before = result.before().get(name);
            out.println(before == null
                    ? String.format(Locale.ROOT, "%s: %.4f", name, value)
                    : String.format(Locale.ROOT, "%s: %.4f before, %.4f after", name, before, value));
        });
        result.wins().ifPresent(wins -> out.println(String.format(Locale.ROOT,
                "win rate by %s: %.1f %% of %d prompts (95 %% interval %.1f to %.1f %%), ties %.1f %%", wins.by(),
                100 * wins.rate(), wins.pairs(), 100 * wins.interval().low(), 100 * wins.interval().high(),
                100 * wins.ties())));
        RunVerdict.read(config.get(ComparisonSettings.class).out())
                .ifPresent(verdict -> verdict.lines().forEach(out::println));
    }
}
