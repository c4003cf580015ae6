package dev.hone.train.online.collect;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.environment.Task;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.checkpoint.RecordBytes;
import dev.hone.train.checkpoint.RunFolder;

/**
 * Stores episodes that would be different if they were played again, before the policy learns from them. A resumed run
 * reads them, so that it continues like the first one. Episodes from before the oldest checkpoint are deleted.
 *
 * @param steps optimizer steps for each generation
 */
public record EpisodeStore(RunFolder folder, long steps) {
    private static final Pattern NAME = Pattern.compile("(\\d{1,18})-\\d+" + Pattern.quote(RunFolder.EPISODES));

    private record Kept(List<int[]> prompts, List<Attempt> attempts) {}

    private Path file(long generation, int attempt) {
        return folder.episodes().resolve(generation + "-" + attempt + RunFolder.EPISODES);
    }

    /** The episodes of a generation; empty if there are none for these tasks. */
    List<Attempt> read(long generation, int attempt, List<Task> tasks) {
        Path file = file(generation, attempt);
        if (!Files.isRegularFile(file)) { return List.of(); }
        try {
            Kept kept = RecordBytes.read(AtomicFiles.read(file), Kept.class).getFirst();
            boolean same = kept.prompts.size() == tasks.size() && IntStream.range(0, tasks.size())
                    .allMatch(i -> Arrays.equals(kept.prompts.get(i), tasks.get(i).promptIds()));
            return same ? kept.attempts : List.of();
        } catch (CheckpointException damaged) {
            return List.of(); // they are played again
        }
    }

    void write(long generation, int attempt, List<Task> tasks, List<Attempt> attempts) {
        deleteOld();
        AtomicFiles.createFolder(folder.episodes());
        AtomicFiles.replace(file(generation, attempt),
                RecordBytes.of(List.of(new Kept(tasks.stream().map(Task::promptIds).toList(), attempts))));
    }

    private void deleteOld() {
        List<Long> checkpoints = new CheckpointFolder(folder.root(), warning -> {}).steps();
        if (checkpoints.isEmpty() || !Files.isDirectory(folder.episodes())) { return; }
        long needed = checkpoints.getLast() / steps;
        for (String name : AtomicFiles.names(folder.episodes())) {
            Matcher generation = NAME.matcher(name);
            if (generation.matches() && Long.parseLong(generation.group(1)) < needed) {
                folder.episodes().resolve(name).toFile().delete(); // tried again at the next generation
            }
        }
    }
}
