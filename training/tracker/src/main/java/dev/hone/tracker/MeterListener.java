package dev.hone.tracker;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.RunManifest;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

/**
 * Reports the metrics of a run to a Micrometer registry, for services that train in their own process. Each metric is a
 * gauge with the prefix {@code hone.}, such as {@code hone.loss} and {@code hone.rewards.margins}. {@code hone.step} and
 * {@code hone.steps} are the current and the last step, and the counter {@code hone.warnings} counts warnings. The
 * gauges are removed from the registry at the end of the run.
 *
 * <pre>{@code
 * Recipes.job(settings, RunContext.program().with(new MeterListener(registry, Tags.of("run", "support")))).run();
 * }</pre>
 */
public final class MeterListener implements RunListener {
    private static final String PREFIX = "hone.";

    private final MeterRegistry registry;
    private final Tags tags;
    private final Counter warnings;
    private final Map<String, Double> values = new ConcurrentHashMap<>();
    private final List<Meter> gauges = new ArrayList<>();

    /** @param tags for all meters; runs at the same time need different ones */
    public MeterListener(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        this.tags = tags;
        this.warnings = Counter.builder(PREFIX + "warnings").description("Warnings of training runs").tags(tags)
                .register(registry);
    }

    /** For one run at a time. */
    public MeterListener(MeterRegistry registry) { this(registry, Tags.empty()); }

    @Override public void started(RunManifest run, long totalSteps) {
        set("step", 0);
        set("steps", totalSteps);
    }

    @Override public void step(long step, Map<String, Double> metrics) { metrics(step, metrics); }

    @Override public void metrics(long step, Map<String, Double> metrics) {
        set("step", step);
        metrics.forEach((name, value) -> {
            if (!name.equals("step")) { set(name, value); }
        });
    }

    private void set(String metric, double value) {
        String name = PREFIX + metric.replace('/', '.');
        if (values.put(name, value) == null) {
            gauges.add(Gauge.builder(name, () -> values.get(name)).tags(tags).register(registry));
        }
    }

    @Override public void notice(Notice notice) { if (notice.isWarning()) { warnings.increment(); } }

    /** For a program's listener that passes on only the text. */
    @Override public void message(String text) { notice(Notice.parse(text)); }

    @Override public void close() { gauges.forEach(registry::remove); }
}
