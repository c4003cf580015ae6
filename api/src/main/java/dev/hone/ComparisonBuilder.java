package dev.hone;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Log;
import dev.hone.eval.judge.RatingSummary;
import dev.hone.eval.statistics.WinCount;
import dev.hone.model.hub.Models;
import dev.hone.pipeline.io.BlindComparison;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.annotate.Annotation;
import dev.hone.serve.annotate.AnnotationSettings;
import dev.hone.serve.pages.RunPage;
import dev.hone.train.settings.ColumnSettings;
import dev.hone.train.task.DataCheck;

/**
 * A blind comparison of two models by people. {@link #with} sets the keys of {@code hone annotate}, such as
 * {@code guidelines} or {@code max_new_tokens}. A builder is mutable and not thread-safe.
 *
 * <pre>{@code
 * WinCount count = Hone.compare(tuned, base).prompts(Path.of("prompts.txt")).out(folder).run(System.out::println);
 * }</pre>
 */
public final class ComparisonBuilder implements Configurable<ComparisonBuilder> {
    private static final String SOURCE = "Java program";

    private final Inputs inputs = new Inputs();

    ComparisonBuilder(String model, String before) { with("model", model).with("before", before).with("port", 0); }

    @Override public ComparisonBuilder with(String key, Object value) {
        inputs.set(key, value);
        return this;
    }

    /** A file with the prompts that both models answer. */
    public ComparisonBuilder prompts(Path file) { return with(Inputs.DATA, List.of(file)); }

    /** Records with a component {@code prompt}. */
    public ComparisonBuilder prompts(Collection<? extends Record> rows) {
        inputs.records(Inputs.DATA, RowSource.of(rows));
        return this;
    }

    /** The folder for the answers and the ratings. A later call with the same folder continues. */
    public ComparisonBuilder out(Path folder) { return with("out", folder); }

    /**
     * Lets both models answer, serves the annotation page, and waits until people have finished.
     *
     * @param link receives the address of the page, which logs all raters in
     * @return the wins, ties and losses of the first model
     * @throws CancellationException if this thread is interrupted. The ratings so far are stored.
     */
    public WinCount run(Consumer<URI> link) {
        return BuilderNames.in(getClass(), () -> {
            Map<String, Object> values = new HashMap<>(inputs.settings());
            ConfigReader reader = BlindComparison.reader();
            values.keySet().removeIf(key -> reader.knows(key) && !key.equals("out"));
            Config page = ConfigReader.of(List.of(AnnotationSettings.class, ServerSettings.class)).bind(values, SOURCE);
            AnnotationSettings annotated = page.get(AnnotationSettings.class).forComparison();
            Worker<RatingFolder> writer = new Worker<>("hone-comparison", () -> write(annotated.out())).start();
            RatingFolder folder = writer.await(writer::interrupt);
            annotated.rules().write(folder.path());
            if (folder.open() > 0) {
                try (RunPage server = RunPage.open(folder, page.get(ServerSettings.class), Log.NOTICES)) {
                    if (!server.collect(() -> new Annotation(annotated, ColumnSettings.defaults(), Optional.empty(),
                            Log.NOTICES), link, () -> false)) {
                        throw new CancellationException("interrupted while waiting for ratings; " + folder.path()
                                + " keeps the ratings so far");
                    }
                    server.end(folder, () -> RatingSummary.of(folder).lines());
                }
            }
            RatingSummary summary = RatingSummary.of(folder);
            summary.lines().forEach(Log.NOTICES);
            return summary.matches().getFirst().count();
        });
    }

    private RatingFolder write(Path out) {
        BlindComparison.require(BlindComparison.config(inputs.settings(), SOURCE)); // before the rows are written
        Config config = BlindComparison.config(inputs.settings(inputs.write(out)), SOURCE);
        return new BlindComparison(DataCheck.resolve(config, Models.names(Log.NOTICES)), Log.NOTICES).write();
    }
}
