package dev.hone;

import module java.base;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.train.report.KeyMetrics;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.RunManifest;

/** Keeps the {@link Progress} of a run, and logs its messages and key metrics. */
final class ProgressLog implements RunListener {
    private static final String EVAL = "eval_";

    private final UnaryOperator<String> names;
    private volatile Progress progress = new Progress(0, 0, Map.of());

    /** @param builder whose methods replace the flags in messages */
    ProgressLog(Class<?> builder) { this.names = BuilderNames.advice(builder); }

    Progress progress() { return progress; }

    /** A listener that passes on the progress after each step. It must come after this one. */
    RunListener notifying(Consumer<Progress> observer) {
        return new RunListener() {
            @Override public void step(long step, Map<String, Double> values) { observer.accept(progress); }
        };
    }

    @Override
    public void started(RunManifest run, long totalSteps) { progress = new Progress(0, totalSteps, Map.of()); }

    @Override public void step(long step, Map<String, Double> values) {
        Map<String, Double> latest = new LinkedHashMap<>(progress.metrics());
        latest.putAll(values);
        progress = new Progress(step, progress.totalSteps(), latest);
    }

    @Override public void metrics(long step, Map<String, Double> values) {
        step(step, values);
        String prefix = values.keySet().stream().allMatch(name -> name.startsWith(EVAL)) ? EVAL : "";
        List<String> metrics = values.keySet().stream().map(name -> name.substring(prefix.length())).toList();
        String figures = KeyMetrics.of(metrics).names().stream().map(prefix::concat)
                .map(name -> String.format(Locale.ROOT, "%s %.4g", name, values.get(name)))
                .collect(Collectors.joining(", "));
        if (!figures.isEmpty()) { Log.message("step " + step + "/" + progress.totalSteps() + ": " + figures); }
    }

    @Override public void notice(Notice notice) {
        Log.notice(new Notice(notice.level(), notice.code(), names.apply(notice.text())));
    }
}
