package dev.hone.train.choice;

import module java.base;
import dev.hone.config.io.Notice;

/** Adds up the expected times of the trainings in {@code hone rlhf}. */
public final class PipelineEstimate {
    private final Map<String, Double> seconds = new LinkedHashMap<>();
    private OptionalDouble answerTokens = OptionalDouble.empty();
    private boolean complete = true;

    /**
     * Adds the next stage. A policy is expected to answer at the length that the last SFT has taught it.
     *
     * @param estimate empty if the stage will refuse its settings or its data
     * @return the plan of the stage
     */
    public List<Notice> add(String name, RlhfStage role, Optional<RunEstimate> estimate) {
        complete &= estimate.isPresent();
        if (estimate.isEmpty()) { return List.of(); }
        RunEstimate stage = estimate.get();
        if (role instanceof RlhfStage.Sft) { answerTokens = OptionalDouble.of(stage.answerTokens()); }
        if (role instanceof RlhfStage.Policy && answerTokens.isPresent()) {
            stage = stage.withAnswersOf(answerTokens.getAsDouble());
        }
        seconds.put(name, stage.time().total());
        return stage.notices();
    }

    /** Empty unless all stages have an estimate. */
    public Optional<Notice> total() {
        if (!complete || seconds.isEmpty()) { return Optional.empty(); }
        return Optional.of(Notice.info("plan: the whole pipeline takes about "
                + RunEstimate.text(seconds.values().stream().mapToDouble(Double::doubleValue).sum())
                + seconds.entrySet().stream().map(stage -> stage.getKey() + " " + RunEstimate.text(stage.getValue()))
                        .collect(Collectors.joining(", ", " (", ")"))));
    }
}
