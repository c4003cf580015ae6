package dev.hone.eval.judge;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.registry.Judges;
import dev.hone.text.data.Columns;

/**
 * The judge of an evaluation. A service is checked at once. A local model is loaded only while it compares.
 *
 * @param service empty for a local model
 */
public record EvaluationJudge(JudgeSettings settings, Optional<JudgeReward> service) {
    /**
     * Empty if the settings name no judge.
     *
     * @param owned receives the resources, which the caller closes
     */
    public static Optional<EvaluationJudge> open(JudgeSettings settings, Judges judges, List<AutoCloseable> owned) {
        settings.judge().ifPresent(HubConfig::requireFolder);
        Optional<JudgeReward> service = settings.service().map(judges::open);
        service.ifPresent(owned::add);
        service.ifPresent(judges::check);
        return Optional.of(new EvaluationJudge(settings, service))
                .filter(_ -> service.isPresent() || settings.judge().isPresent());
    }

    /** The reference for a question: the judge's column {@code fact}, or else the expected answers. */
    public String reference(Map<String, String> facts, List<String> expected) {
        String column = service.map(judge -> judge.settings().fact()).orElse("");
        return column.isEmpty() ? String.join("\n", expected) : Columns.text(facts, column).orElse("");
    }

    public PairJudge.Result compare(List<PairJudge.Pair> pairs) {
        if (service.isPresent()) { return PairJudge.compare(pairs, service.get()::compare); }
        try (Judge local = settings.open().orElseThrow()) {
            return PairJudge.compare(local, pairs, settings.judgeInstruction());
        }
    }

    /** Describes the win rate of a comparison. */
    public String describe(PairJudge.Result result) {
        boolean ordered = !Double.isNaN(result.firstPlace());
        return String.format(Locale.ROOT, "win rate by %s%s; %.3f at equal length", settings.label(),
                ordered ? ", each pair in both orders" : "", result.lengthControlled())
                + (ordered ? "; the answer shown first won " + Math.round(100 * result.firstPlace()) + " %" : "");
    }
}
