package dev.hone.train.distillation;

import module java.base;
import dev.hone.text.encode.Example;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Batch;
import dev.hone.train.data.BatchSource;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.data.Microbatches;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.settings.TeacherSettings;

/**
 * Batches with completions from the data, the student or the teacher. Generated completions are used for
 * {@code num_iterations} steps. Completions that are still in use are part of the state.
 */
final class AnsweredBatches implements BatchSource {
    private final BatchSource given;
    private final AnswerWriter writer;
    private final ReferenceModel student;
    private final Optional<ReferenceModel> teacher;
    private final TeacherReturns returns;
    private final Microbatches microbatches;
    private final int steps;
    private long current = -1;
    private long next;
    private List<Example> written = List.of();

    /** @param returns adds the columns that the loss needs to completions of the student */
    AnsweredBatches(BatchSource given, AnswerWriter writer, ReferenceModel student, Optional<ReferenceModel> teacher,
            TeacherReturns returns, Microbatches microbatches) {
        this.given = given;
        this.writer = writer;
        this.student = student;
        this.teacher = teacher;
        this.returns = returns;
        this.microbatches = microbatches;
        this.steps = writer.settings().numIterations();
    }

    /** The model that completes the prompts of a generation; empty to use the completions in the data. */
    private Optional<ReferenceModel> writer(long generation) {
        TeacherSettings settings = writer.settings();
        if (new SplittableRandom(writer.seed() ^ generation * 0x9E3779B97F4A7C15L).nextDouble() < settings.lmbda()) {
            return Optional.of(student);
        }
        return settings.seqKd() ? teacher : Optional.empty();
    }

    @Override public Batch batch(long step) {
        long generation = step / steps;
        next = step + 1;
        Optional<ReferenceModel> by = writer(generation);
        Batch batch = by.isEmpty() ? given.batch(generation) : given.unprepared(generation);
        Map<String, Double> metrics = new LinkedHashMap<>(batch.metrics());
        metrics.put("on_policy", by.filter(student::equals).isPresent() ? 1.0 : 0.0);
        if (by.isEmpty()) { return new Batch(batch.microbatches(), batch.epoch(), batch.names(), metrics); }
        long begun = System.nanoTime();
        if (generation != current) { write(by.get(), batch.rows(), generation); }
        metrics.put("completions/mean_length",
                written.stream().mapToInt(row -> row.packed().trained()).average().orElse(0));
        metrics.put("time/rollout", (System.nanoTime() - begun) / 1e9);
        return new Batch(EpochBatches.inOrder(written, microbatches.tokens()), batch.epoch(), batch.names(), metrics);
    }

    private void write(ReferenceModel by, List<Example> rows, long generation) {
        List<Example> answers = writer.answered(by, rows, generation, microbatches.ranks());
        written = (by.equals(student) ? returns.of(answers) : answers).stream()
                .sorted(Comparator.comparingInt(row -> -row.packed().tokens())).toList();
        current = generation;
    }

    @Override public Batch unprepared(long step) { return given.unprepared(step / steps); }

    @Override public long stepsPerEpoch() { return given.stepsPerEpoch() * steps; }

    @Override public StateDict stateDict() {
        return next / steps == current
                ? StateDict.ofValues(Map.of("generation", current)).withRecords("rows", written)
                : StateDict.NONE;
    }

    @Override public void loadStateDict(StateDict state) {
        if (!state.has("generation")) { return; }
        current = state.whole("generation");
        written = state.records("rows", Example.class);
    }
}
