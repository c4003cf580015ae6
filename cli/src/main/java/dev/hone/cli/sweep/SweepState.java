package dev.hone.cli.sweep;

import module java.base;
import dev.hone.pipeline.resume.PipelineState;
import dev.hone.stored.StoredPipeline;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.io.Results;

/**
 * The results of a sweep's trials, stored in {@code sweep.json} in its folder.
 *
 * @param metric the deciding metric, after the first measurement
 */
record SweepState(int format, String metric, List<Trial> trials) {
    private static final String FILE = "sweep.json";

    SweepState { trials = List.copyOf(trials); }

    /**
     * A trial.
     *
     * @param settings its values
     * @param shared digest of the common settings and data
     * @param results the metric after each completed part of the run
     * @param failure why the trial failed; empty if it did not
     */
    record Trial(Map<String, String> settings, String shared, List<Double> results, double seconds, String failure) {
        boolean same(Trial other) { return settings.equals(other.settings) && shared.equals(other.shared); }

        /** {@code learning_rate 0.0003, lora_r 8}. */
        String describe() {
            return settings.entrySet().stream().map(each -> each.getKey() + " " + each.getValue())
                    .collect(Collectors.joining(", "));
        }
    }

    /** @param digest of the settings and the data that the trials have now */
    static Optional<SweepState> read(Path out, List<PipelineStage> trials, String digest) {
        return StoredPipeline.sweep(out.resolve(FILE), PipelineState.steps(trials), digest, SweepState.class);
    }

    void write(Path out) { Results.replace(out.resolve(FILE), this); }

    boolean same(SweepState other) {
        return trials.size() == other.trials.size()
                && IntStream.range(0, trials.size()).allMatch(i -> trials.get(i).same(other.trials.get(i)));
    }

    SweepState with(String decides, int number, Trial trial) {
        List<Trial> all = new ArrayList<>(trials);
        all.set(number, trial);
        return new SweepState(format, decides, all);
    }

    /** Trials with at least {@code parts} completed parts, sorted by their metric after that part. */
    List<Integer> ranked(Collection<Integer> some, int parts, Optional<SweepCommand.Direction> direction) {
        if (parts == 0) { return List.copyOf(some); }
        int sign = direction.orElse(SweepCommand.Direction.of(metric)) == SweepCommand.Direction.MINIMIZE ? 1 : -1;
        return some.stream().filter(trial -> trials.get(trial).results().size() >= parts)
                .sorted(Comparator.comparingDouble(trial -> sign * trials.get(trial).results().get(parts - 1)))
                .toList();
    }
}
