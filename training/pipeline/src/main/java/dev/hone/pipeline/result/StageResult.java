package dev.hone.pipeline.result;

import module java.base;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.train.report.TimeAccount;

/** The state of a stage after a run, with its total time and its metrics. */
public record StageResult(PipelineStage stage, State state, double seconds, Map<String, Double> numbers) {
    private static final List<String> MAIN = List.of("win_rate", "eval_reward", "reward_before", "reward",
            "eval_cost", "cost", "objective/kl", "rouge_l", "eval_accuracy", "accuracy", "cost_accuracy", "cost_limit",
            "policy_accuracy", "eval_rewards/accuracies", "eval_rewards/margins",
            "rewards/margins", "eval_loss", "loss");
    private static final int NUMBERS = 3;

    public enum State {
        RAN, STOPPED, WAITING, ALREADY_DONE, SKIPPED;

        public boolean halts() { return this == STOPPED || this == WAITING; }

        @Override public String toString() { return name().toLowerCase(Locale.ROOT).replace('_', ' '); }
    }

    /** The seconds that count for a budget. Only the manifest of a training has those of a killed process. */
    public double spent() {
        return state == State.SKIPPED ? 0 : Math.max(seconds, TimeAccount.total(TimeAccount.read(stage.folder())));
    }

    /** The time and the main figure, in the user's words. */
    public String summary() {
        if (state != State.RAN) { return state == State.WAITING ? "waits for ratings" : state.toString(); }
        return "done in " + clock(seconds) + Stream.of("eval_reward", "eval_accuracy", "accuracy", "eval_loss")
                .filter(numbers::containsKey).findFirst().map(name -> String.format(Locale.ROOT, ", held-out %s %.2f",
                        name.replace("eval_", ""), numbers.get(name)))
                .orElse("");
    }

    Map<String, String> row() {
        Map<String, String> row = new LinkedHashMap<>(Map.of("stage", stage.name()));
        row.put("state", state.toString());
        row.put("time", clock(seconds));
        int shown = numbers.containsKey("cost") ? NUMBERS + 1 : NUMBERS;
        row.put("numbers", Stream
                .concat(MAIN.stream().filter(numbers::containsKey).limit(shown), addedRewards(numbers.keySet()))
                .map(name -> String.format(Locale.ROOT, "%s %.3f", name, numbers.get(name)))
                .collect(Collectors.joining(", ")));
        row.put("folder", (stage.makesModel() && state != State.STOPPED ? stage.model() : stage.folder()).toString());
        return row;
    }

    /** The metrics of the rewards that a training has beside its reward model. */
    static Stream<String> addedRewards(Collection<String> metrics) {
        return metrics.stream().filter(name -> metrics.contains("rewards/model/mean")
                && name.matches("rewards/(?!model/|outlier_penalty/)[^/]+/mean")).sorted();
    }

    /** {@code 1:05}, or with hours {@code 1:01:05}. */
    public static String clock(double time) {
        long seconds = Math.round(time);
        return seconds < 3600
                ? String.format(Locale.ROOT, "%d:%02d", seconds / 60, seconds % 60)
                : String.format(Locale.ROOT, "%d:%02d:%02d", seconds / 3600, seconds / 60 % 60, seconds % 60);
    }
}
