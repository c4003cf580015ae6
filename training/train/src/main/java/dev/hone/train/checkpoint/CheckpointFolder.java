package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;

/**
 * Reads the checkpoints of a run. It takes no lock and changes no files, so you can use it while the run is writing.
 *
 * @param folder output folder of the run
 * @param warnings receives a message for each skipped checkpoint, with the reason
 */
public record CheckpointFolder(Path folder, Consumer<String> warnings) {
    /** Name of the file that contains the name of the best checkpoint. */
    static final String BEST = "best";

    /** Steps of all checkpoints, including damaged ones, newest first. Empty if the folder does not exist. */
    public List<Long> steps() {
        return allSteps().stream().filter(step -> !new FolderMove(path(step)).isPending()).toList();
    }

    /** Like {@link #steps}, with the checkpoints whose files are still being moved. */
    public List<Long> allSteps() {
        return names().stream().map(RunFiles::step).filter(step -> step.isPresent())
                .map(step -> step.getAsLong()).sorted(Comparator.reverseOrder()).toList();
    }

    /** Path of the checkpoint of a step, whether it exists or not. */
    public Path path(long step) { return folder.resolve(RunFiles.checkpoint(step)); }

    /** Opens the newest valid checkpoint. Damaged ones are skipped with a warning. The caller closes the result. */
    public Optional<Checkpoint> newestGood() {
        names().stream()
                .filter(name -> name.startsWith(RunFiles.CHECKPOINT) && !RunFiles.aside(name)
                        && !name.startsWith(RunFolder.HEALTHY)
                        && RunFiles.step(name).isEmpty())
                .sorted().forEach(name -> warn(folder.resolve(name) + " is ignored: its name is not "
                        + RunFiles.CHECKPOINT + "STEP with a whole number for STEP."));
        return newest(checkpoint -> true);
    }

    /**
     * Opens the newest valid checkpoint up to step {@code most}, or the oldest valid one if all are later. The caller
     * closes the result.
     */
    Optional<Checkpoint> goodUpTo(long most) {
        return newest(checkpoint -> checkpoint.state().step() <= most)
                .or(() -> steps().stream().sorted().flatMap(step -> open(path(step)).stream()).findFirst());
    }

    /**
     * Opens the best checkpoint by the run's metric. This is the checkpoint named in the file {@code best} or, if that
     * one is damaged, the best valid one. Empty if the run measured no metric. The caller closes the result.
     */
    public Optional<Checkpoint> best() {
        Optional<Checkpoint> named = pointed().flatMap(name -> open(folder.resolve(name)));
        // The best metric only improves, so the newest checkpoint that was the best when written is the best of all.
        return named.isPresent() ? named : newest(checkpoint -> checkpoint.state().isBest());
    }

    /** Returns the checkpoint name in the file {@code best}. */
    Optional<String> pointed() {
        Path file = folder.resolve(BEST);
        if (!Files.isRegularFile(file)) { return Optional.empty(); }
        try {
            String name = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
            if (RunFiles.step(name).isPresent()) { return Optional.of(name); }
            warn(file + " is ignored: it does not name a checkpoint.");
        } catch (IOException failure) {
            warn(String.valueOf(AtomicFiles.unreadable(file, failure).getMessage()));
        }
        return Optional.empty();
    }

    /** Writes the name of a checkpoint to the file {@code best}. */
    void point(long step) {
        AtomicFiles.replace(folder.resolve(BEST), (RunFiles.checkpoint(step) + "\n").getBytes(StandardCharsets.UTF_8));
        AtomicFiles.syncFolder(folder);
    }

    private Optional<Checkpoint> newest(Predicate<Checkpoint> wanted) {
        for (long step : steps()) {
            Optional<Checkpoint> checkpoint = open(path(step));
            if (checkpoint.isPresent()) {
                if (wanted.test(checkpoint.get())) { return checkpoint; }
                checkpoint.get().close();
            }
        }
        return Optional.empty();
    }

    private Optional<Checkpoint> open(Path checkpoint) {
        try {
            return Optional.of(Checkpoint.open(checkpoint, damaged -> warn(checkpoint
                    + " is used without a damaged file that the run does not need: " + damaged)));
        } catch (CheckpointException e) {
            warn(checkpoint + " is ignored: " + e.getMessage());
            return Optional.empty();
        }
    }

    private void warn(String text) { Notice.warning("damaged_checkpoint", text).sendTo(warnings); }

    private List<String> names() {
        try {
            return Files.isDirectory(folder) ? AtomicFiles.names(folder) : List.of();
        } catch (UncheckedIOException failure) {
            throw new CheckpointException(failure);
        }
    }
}
