package dev.hone.train.verdict;

import dev.hone.train.report.KeyMetrics;
import dev.hone.train.report.Numbers;
import dev.hone.train.report.RunHistory;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ShareLimit;
import dev.hone.train.verdict.Measurement.Metric;
import java.util.List;
import java.util.Optional;

/** Chooses one thing to try after a verdict. It advises a higher rate only if the model has hardly moved. */
record Advice(Evidence run) {
    String after(RunVerdict verdict) {
        String advice = remedy(verdict);
        JobSettings settings = run.settings();
        // hone train reads a rate without a setting of an adapter as a rate for all weights.
        boolean newAdapter = settings.adapter().trainMode().ranked() && settings.formerAdapter().isEmpty();
        return newAdapter && advice.contains("learning_rate")
                ? advice + (advice.endsWith(".") ? "" : ".") + " Keep --lora_r " + settings.adapter().loraR()
                        + ", because this rate is for an adapter."
                : advice;
    }

    private String remedy(RunVerdict verdict) {
        List<String> findings = verdict.findings();
        if (findings.contains("collapse") && !findings.contains("chance")) { return slower(); }
        if (findings.contains("cost")) {
            return "Check that some answers in rollouts.jsonl cost less than --threshold."
                    + " If so, train for more steps; if not, raise it.";
        }
        if (findings.contains("gaming")) {
            return "Read the answers in the report, and correct the reward or the pairs before you train more.";
        }
        if (findings.contains("chance")) {
            return "Check the labels of the data. If they are right, train on more rows or for more steps.";
        }
        if (verdict.verdict() == RunVerdict.Outcome.WORSE) { return slower(); }
        if (findings.contains("forgetting")) { return lessForgetting(); }
        return switch (verdict.verdict()) {
            case SAME -> stronger();
            case UNCHECKED -> "Compare the models with hone evaluate --before, on more rows or with another check.";
            default -> run.after().heldOut()
                    ? "Confirm it on new data with hone " + (run.after().scored().isEmpty() ? "evaluate." : "score.")
                    : "Test rows that the model has not seen: train with --eval_data FILE or --eval_split 0.1.";
        };
    }

    private double rate() { return run.settings().learning().learningRate(); }

    private String chosen(String flags) { return "Train again with the settings that hone train chooses: " + flags; }

    private String slower() {
        return run.flags().get().filter(flags -> rateIn(flags) <= rate() / 2).map(this::chosen)
                .orElse("Train again from the start with --learning_rate " + Numbers.scientific(rate() / 5) + ".");
    }

    private static double rateIn(String flags) {
        List<String> words = List.of(flags.split(" "));
        int at = words.indexOf("--learning_rate");
        return at < 0 ? Double.NaN : Double.parseDouble(words.get(at + 1));
    }

    private String lessForgetting() {
        JobSettings settings = run.settings();
        if (!ShareLimit.of(settings).isEmpty() || !settings.run().savesWholeUpdate()) {
            return "Train again from the start with --learning_rate " + Numbers.scientific(rate() / 2) + ".";
        }
        return "Save a smaller part of the update, without more training:"
                + " repeat the command with --resume true --update_share 0.7.";
    }

    private String stronger() {
        RunHistory history = run.history();
        Metric task = run.after().task();
        if (task.isShare() && run.before().score().orElse(0) >= 0.9) {
            return "The initial model already solves these rows. Add harder ones.";
        }
        Optional<Difference> change = Difference.of(task, run.before(), run.after());
        if (change.filter(Difference::isLargeGain).isPresent()) {
            return "The gain may be real, but these rows cannot show it."
                    + " Check more rows: a larger --eval_data and a higher --verdict_time.";
        }
        if (task == Metric.REWARD) {
            return run.flags().get().filter(_ -> KeyMetrics.needsHigherRate(history, history.lastStep()))
                    .map(this::chosen)
                    .orElseGet(() -> KeyMetrics.advice(history, history.lastStep(), rate()));
        }
        return run.flags().get().map(this::chosen).orElse(run.after().heldOut()
                ? "Train on more rows."
                : "Train for twice as many steps: --max_steps " + 2 * Math.max(1, history.lastStep()) + ".");
    }
}
