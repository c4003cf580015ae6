package dev.hone.train.verdict;

import module java.base;
import dev.hone.text.data.guess.ClassNames;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.verdict.CheckResult.Effect;

/**
 * The measurements of a model and of the one that it replaces, with the checks that compare them. Older rows are those
 * that the replaced model has learned.
 *
 * @param source names the replaced model
 * @param replaced its results on all checked rows
 * @param unseen the checked rows that the replaced model has not learned
 * @param heldOut whether the saved model has not learned them either
 * @param older older rows; can be empty if the unseen ones decide
 * @param validated empty if the run has no cross-validation, or no new rows
 * @param hasNewRows whether the run has any row that is no older one
 */
record Replacement(String source, Measurement replaced, Pair unseen, boolean heldOut, Pair older,
        Optional<Validated> validated, boolean hasNewRows) {
    static final String REFERENCE = "replaced model";
    /** The share of the older rows that a model may lose, after subtracting the rows that it gains. */
    private static final double LOST = 0.02;
    /** In a cross-validation, any further rows change some answers near the border of two classes. */
    private static final int VALIDATION_NOISE = 2;
    /** The share of the older rows that may be overturned, as those with a wrong label are. */
    private static final double OVERTURNED = 0.01;
    private static final int NAMED_ROWS = 3;

    /** The results of the replaced model and of the new one on the same rows. */
    record Pair(Measurement before, Measurement after) {
        static final Pair NONE = new Pair(Measurement.NONE, Measurement.NONE);

        /** A model with another tokenizer has no comparable loss, so its answers are compared. */
        Metric metric(Metric wanted) { return before.of(wanted).length > 0 ? wanted : Metric.OVERLAP; }

        Optional<Difference> change(Metric wanted) { return Difference.of(metric(wanted), before, after); }

        /** The gain on each row that has both values. */
        double[] gains(Metric metric) {
            double[] old = before.of(metric);
            double[] now = after.of(metric);
            return IntStream.range(0, Math.min(old.length, now.length)).mapToDouble(i -> now[i] - old[i])
                    .filter(Double::isFinite).toArray();
        }
    }

    /**
     * The cross-validation of the older rows, without and with the new rows.
     *
     * @param overturned the number of rows that were confidently right, and are now confidently wrong
     */
    record Validated(Pair rows, long overturned) {}

    private Optional<Difference> decisive(Metric metric) { return unseen.change(metric).filter(_ -> heldOut); }

    private static Metric metric(Findings own) {
        return own.task().difference().map(Difference::metric).orElse(Metric.EXACT);
    }

    /** Adds the checks to those against the initial model. If rows remain that neither model has learned, they decide. */
    Findings applyTo(Findings own) {
        Metric metric = metric(own);
        Stream<CheckResult> named = Stream.of(CheckResult.of(CheckName.REPLACED, Status.REMARK, source));
        Optional<Difference> decisive = decisive(metric);
        if (decisive.isPresent()) {
            CheckResult task = decisive.get().decides(CheckName.REPLACED,
                    decisive.get().sentence(REFERENCE, "rows that neither has learned"));
            return own.decidedBy(task).and(named);
        }
        Optional<CheckResult> kept = keptWhenValidated().or(() -> kept(metric));
        Optional<CheckResult> fresh = newRows(metric);
        boolean failed = Stream.concat(kept.stream(), fresh.stream()).anyMatch(CheckResult::failed);
        return own.and(named).and(kept.stream()).and(changedRows(own).stream()).and(fresh.stream())
                .and(withoutEvidence(kept.isEmpty() && fresh.isEmpty()).filter(_ -> !failed).stream());
    }

    /** The rows whose changed answers the report shows. */
    Pair shown(Findings own) {
        if (decisive(metric(own)).isPresent()) { return unseen; }
        return validated.filter(_ -> keptWhenValidated().isPresent()).map(Validated::rows).orElse(older);
    }

    private Optional<CheckResult> kept(Metric wanted) {
        Metric metric = older.metric(wanted);
        if (metric != Metric.ACCURACY && metric != Metric.EXACT) {
            return older.change(metric).map(change -> result(change.worsened(),
                    change.sentence(REFERENCE, "older rows")).with(change));
        }
        double[] gains = older.gains(metric);
        if (gains.length == 0) { return Optional.empty(); }
        long lost = lost(gains);
        return Optional.of(result(loses(gains, 0), "it loses " + (lost == 0 ? "none" : lost) + " of the " + gains.length
                + " older rows of the " + REFERENCE));
    }

    /** A head can learn contradictory rows by heart. Then only the cross-validation shows that similar texts are lost. */
    private Optional<CheckResult> keptWhenValidated() {
        return validated.flatMap(each -> {
            double[] gains = each.rows.gains(Metric.ACCURACY);
            return Optional
                    .of(result(true, "the new rows contradict the older ones: with them, the cross-validation loses "
                            + lost(gains) + " of the " + gains.length + " rows of the " + REFERENCE))
                    .filter(_ -> loses(gains, VALIDATION_NOISE) || each.overturned > OVERTURNED * gains.length);
        });
    }

    private static long lost(double[] gains) { return DoubleStream.of(gains).filter(gain -> gain < 0).count(); }

    private static boolean loses(double[] gains, int least) {
        return -DoubleStream.of(gains).sum() > Math.max(least, LOST * gains.length);
    }

    private static CheckResult result(boolean failed, String claim) {
        return CheckResult.harmIf(failed, CheckName.OLDER_ROWS, claim);
    }

    /** Names the first older rows with another answer, beginning with the lost ones. */
    private Optional<CheckResult> changedRows(Findings own) {
        Pair rows = shown(own);
        List<RunVerdict.Answer> changed = Regressions.changed(rows.before, rows.after);
        if (changed.isEmpty()) { return Optional.empty(); }
        String first = changed.stream().limit(NAMED_ROWS)
                .map(row -> quoted(row.prompt()) + " " + quoted(row.before()) + " → " + quoted(row.after()))
                .collect(Collectors.joining("; "));
        return Optional.of(CheckResult.of(CheckName.OLDER_ROWS, Status.REMARK,
                changed.size() + " answered differently: " + first + (changed.size() > NAMED_ROWS ? "; …" : "")));
    }

    private static String quoted(String text) { return '"' + ClassNames.excerpt(text) + '"'; }

    /** The saved model has learned these rows, and their labels can be wrong. So only a loss on them counts. */
    private Optional<CheckResult> newRows(Metric metric) {
        return unseen.change(metric).map(change -> CheckResult
                .of(CheckName.REPLACED, change.worsened() ? Status.FAILED : Status.REMARK,
                        change.sentence(REFERENCE, "new rows"))
                .with(change).withIf(change.worsened(), Effect.HARM));
    }

    private Optional<CheckResult> withoutEvidence(boolean uncompared) {
        return Optional.of(uncompared
                ? "too few rows to compare the model with the " + REFERENCE
                : "the " + REFERENCE + " has learned all these rows, so they cannot show a gain over it")
                .filter(_ -> uncompared || !hasNewRows)
                .map(claim -> CheckResult.unmeasured(CheckName.REPLACED, claim));
    }
}
