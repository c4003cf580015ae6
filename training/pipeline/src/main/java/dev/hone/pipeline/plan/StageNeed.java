package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.train.choice.RunEstimate;
import dev.hone.train.memory.DiskNeed;
import dev.hone.train.memory.MemoryNeed;

/**
 * The resources of a stage, or of merging the pipeline's result.
 *
 * @param diskPeak the most bytes that it adds to the disk at one time
 * @param diskKept the bytes that it has added at its end
 * @param seconds empty if its rows were not read
 * @param training the estimate of a training whose rows were read
 */
public record StageNeed(String name, boolean trains, MemoryNeed memory, long diskPeak, long diskKept,
        OptionalDouble seconds, Optional<RunEstimate> training) {
    /** No stage has this name, because it has spaces. */
    public static final String MERGING = "merging the result";

    public int devices() { return memory.hardware().devices(); }

    /** The subject of a sentence. */
    String title() { return name.equals(MERGING) ? name : "the stage " + name; }

    /** The lines of a single training's plan, with the stage's name. */
    Stream<Notice> named(Function<RunEstimate, List<Notice>> lines) {
        return training.stream().map(lines).flatMap(List::stream)
                .map(line -> Notice.info(line.text().replaceFirst("^plan: ", "plan: " + name + ": ")));
    }

    static String size(double bytes) {
        return bytes < 1e9 ? DiskNeed.megabytes((long) bytes) : String.format(Locale.ROOT, "%,.1f GB", bytes / 1e9);
    }
}
