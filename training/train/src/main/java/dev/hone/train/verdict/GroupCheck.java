package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.data.RowGroups;
import dev.hone.train.report.Metric;
import dev.hone.train.report.Verdict.Status;

/** Measures the task in each group of {@code group_by}. A gain in the mean can hide a loss in one group. */
final class GroupCheck {
    private GroupCheck() {}

    /** All groups share one error rate, because chance makes one of many groups look worse. */
    static Stream<CheckResult> of(RowGroups names, Metric metric, Measurement before, Measurement after) {
        double[] old = before.of(metric);
        double[] now = after.of(metric);
        Map<String, List<Integer>> groups = names.divide(
                IntStream.range(0, now.length).filter(i -> Double.isFinite(old[i] + now[i])).boxed().toList(),
                i -> metric.isOfReplies() ? after.replies().get(i).origin() : after.sources().get(i).origin());
        Map<String, Difference> changes = new HashMap<>();
        groups.forEach((name, rows) -> {
            double[] own = new double[now.length];
            Arrays.fill(own, Double.NaN);
            rows.forEach(i -> own[i] = now[i]);
            Difference.of(metric, old, own, after).ifPresent(change -> changes.put(name, change));
        });
        return groups.entrySet().stream().map(group -> {
            String place = "in the group " + group.getKey() + ", ";
            Difference change = changes.get(group.getKey());
            if (change == null) {
                return CheckResult.of(CheckName.GROUP, Status.REMARK,
                        place + metric.label() + " went from " + metric.number(mean(old, group.getValue())) + " to "
                                + metric.number(mean(now, group.getValue())) + "; too few prompts for a decision");
            }
            Status status = switch (change.decision()) {
                case BETTER, SAME -> Status.PASSED;
                case UNDECIDED -> Status.DOUBTFUL;
                case WORSE -> change.p() * changes.size() < Difference.LEVEL ? Status.FAILED : Status.DOUBTFUL;
            };
            return CheckResult.of(CheckName.GROUP, status, place + change.sentence("prompts")).with(change);
        });
    }

    private static double mean(double[] values, List<Integer> rows) {
        return rows.stream().mapToDouble(i -> values[i]).average().orElseThrow();
    }
}
