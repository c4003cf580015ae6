package dev.hone.pipeline;

import module java.base;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.hone.config.io.AtomicFiles;
import dev.hone.pipeline.resume.StageDecision;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.RunManifest;

/** The state of each stage, and the remaining time of the whole job. The pages read it from {@code progress.json}. */
public final class PipelineProgress implements RunListener {
    private static final String FILE = "progress.json";
    private static final double WRITE_SECONDS = 3;
    /** The part of a stage's planned time that is expected after its last step, or if it is overdue. */
    private static final double REST = 0.15;

    private final Path out;
    private final DoubleSupplier clock;
    private final Map<String, Double> planned;
    private final Map<String, Part> parts = new LinkedHashMap<>();
    /** The measured and the planned seconds of the stages that this process has run from their start. */
    private double measured;
    private double foreseen;
    private double written;
    private final Set<String> waited;
    /** The largest share so far. A slower machine lengthens the remaining time, but takes no progress back. */
    private double reached;
    private Optional<Running> running = Optional.empty();

    record Part(String name, String state, double share, double seconds) {
        boolean isOver() { return state.equals("done") || state.equals("skipped"); }
    }

    /** @param planned seconds by stage */
    @JsonInclude(JsonInclude.Include.NON_ABSENT)
    record Stored(List<Part> stages, Optional<Double> secondsLeft, Map<String, Double> planned,
            Optional<Double> share) {}

    /** @param share of the whole job, from 0 to 1 */
    public record Position(String stage, long step, long steps, double share, Optional<Double> secondsLeft) {}

    private final class Running {
        final String name;
        final double begun = clock.getAsDouble();
        long steps;
        long step;
        long firstStep;
        double firstTime;
        double perStep;

        Running(String name) { this.name = name; }

        double seconds() { return clock.getAsDouble() - begun; }

        double left() {
            double whole = expected(name);
            return perStep > 0
                    ? perStep * (steps - step) + REST * Math.min(whole, perStep * steps)
                    : Math.max(whole - seconds(), REST * whole);
        }
    }

    /** @param clock in seconds */
    PipelineProgress(Path out, List<StageDecision> decisions, DoubleSupplier clock) {
        this.out = out;
        this.clock = clock;
        Stored stored = read(out);
        this.planned = new TreeMap<>(stored.planned);
        for (StageDecision each : decisions) {
            String state = each.runs() ? "pending" : each.action() == StageDecision.Action.KEEP ? "done" : "skipped";
            parts.put(each.stage().name(),
                    new Part(each.stage().name(), state, each.runs() ? 0 : 1, each.entry().seconds()));
        }
        this.waited = stored.stages.stream().filter(part -> part.state.equals("waiting")).map(Part::name)
                .collect(Collectors.toSet());
        boolean repeats = stored.stages.stream().anyMatch(part -> part.state.equals("done")
                && parts.containsKey(part.name) && parts.get(part.name).state.equals("pending"));
        this.reached = repeats ? 0 : stored.share.filter(share -> share < 1).orElse(0.0);
    }

    /** Stores the planned seconds of these stages, because a resumed run does not plan again. */
    public static void plan(Path out, Map<String, Double> seconds) {
        Stored stored = read(out);
        Map<String, Double> all = new TreeMap<>(stored.planned);
        all.putAll(seconds);
        AtomicFiles.replace(out.resolve(FILE),
                CheckpointJson.bytes(new Stored(stored.stages, stored.secondsLeft, all, stored.share)));
    }

    private static Stored read(Path out) {
        return CheckpointJson.readIfValid(out.resolve(FILE), Stored.class)
                .filter(stored -> stored.planned != null && stored.stages != null)
                .orElse(new Stored(List.of(), Optional.empty(), Map.of(), Optional.empty()));
    }

    /** Whether the last run has ended by waiting in this stage. It has planned the later stages then. */
    boolean hasWaited(String stage) { return waited.contains(stage); }

    /** Replaces the planned seconds of some stages, between two stages. */
    synchronized void replan(Map<String, Double> seconds) {
        planned.putAll(seconds);
        write("pending");
    }

    synchronized void begin(String stage) {
        running = Optional.of(new Running(stage));
        write("running");
    }

    /** Ends the running stage, if there is one. */
    synchronized void end(String state) {
        running.filter(stage -> state.equals("done") && stage.firstStep == 1).ifPresent(stage -> {
            measured += stage.seconds();
            foreseen += planned.getOrDefault(stage.name, stage.seconds());
        });
        write(state);
        running = Optional.empty();
    }

    @Override public synchronized void started(RunManifest run, long totalSteps) {
        running.ifPresent(stage -> stage.steps = totalSteps);
    }

    @Override public synchronized void step(long step, Map<String, Double> values) {
        running.ifPresent(stage -> {
            if (stage.firstStep == 0) {
                stage.firstStep = step;
                stage.firstTime = stage.seconds();
            }
            stage.step = step;
            stage.perStep = step > stage.firstStep ? (stage.seconds() - stage.firstTime) / (step - stage.firstStep) : 0;
        });
        if (clock.getAsDouble() - written > WRITE_SECONDS) { write("running"); }
    }

    /** The measured speed corrects the plan, but a short training says little about a long stage. */
    private double expected(String stage) {
        double seconds = planned.getOrDefault(stage, 0.0);
        return foreseen == 0 ? seconds : seconds * (measured + REST * seconds) / (foreseen + REST * seconds);
    }

    /** Empty for a pipeline without a plan. */
    private Optional<Double> secondsLeft() {
        return Optional.of(parts.values().stream().filter(part -> !part.isOver())
                .mapToDouble(part -> running.filter(stage -> stage.name.equals(part.name)).map(Running::left)
                        .orElseGet(() -> expected(part.name) * (1 - part.share)))
                .sum()).filter(_ -> !planned.isEmpty());
    }

    private double share() {
        double spent = parts.values().stream()
                .mapToDouble(part -> running.filter(stage -> stage.name.equals(part.name)).map(Running::seconds)
                        .orElse(part.state.equals("done") ? part.seconds : 0))
                .sum();
        reached = Math.max(reached, secondsLeft().filter(left -> spent + left > 0).map(left -> spent / (spent + left))
                .orElseGet(() -> parts.values().stream().mapToDouble(Part::share).average().orElse(0)));
        return reached;
    }

    /** Empty between two stages. */
    public synchronized Optional<Position> position() {
        return running.map(stage -> new Position(stage.name, stage.step, stage.steps, share(), secondsLeft()));
    }

    private void write(String state) {
        running.ifPresent(stage -> parts.put(stage.name, new Part(stage.name, state,
                state.equals("done") ? 1 : (double) stage.step / Math.max(1, stage.steps), stage.seconds())));
        written = clock.getAsDouble();
        try {
            AtomicFiles.replace(out.resolve(FILE),
                    CheckpointJson.bytes(
                            new Stored(List.copyOf(parts.values()), secondsLeft(), planned, Optional.of(share()))));
        } catch (UncheckedIOException | CheckpointException full) {
            // the stage reports a full disk, and can wait for space
        }
    }
}
