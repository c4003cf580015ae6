package dev.hone.train.online.collect;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.environment.Task;
import dev.hone.reward.Score;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.train.checkpoint.RunFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EpisodeStoreTest {
    private static final List<Task> TASKS = List
            .of(new Task(3, List.of(), List.of(), new int[]{1, 2}, Map.of(), Map.of()));
    private static final Attempt PLAYED = new Attempt(List.of(new Rollout(3, 1, new int[]{1, 2}, new int[]{5, 6, 7},
            new float[]{-1, -2}, new float[]{-3, -4}, List.of(), StopReason.LENGTH, Optional.of("words"),
            new int[]{1, 2}, new int[]{8, 9})), Optional.of(Score.of(0.5)), "[]", Map.of("episodes/turns", 2.0));

    @TempDir
    private Path folder;

    @Test
    void givesBackTheEpisodesOfTheSameTasks() {
        EpisodeStore store = new EpisodeStore(new RunFolder(folder), 2);
        assertThat(store.read(4, 0, TASKS)).isEmpty();
        store.write(4, 0, TASKS, List.of(PLAYED));
        assertThat(store.read(4, 0, TASKS)).singleElement().usingRecursiveComparison().isEqualTo(PLAYED);
        assertThat(store.read(4, 1, TASKS)).isEmpty();
        assertThat(store.read(4, 0, List.of(new Task(3, List.of(), List.of(), new int[]{1, 3}, Map.of(), Map.of()))))
                .isEmpty();
    }

    @Test
    void damagedFilesCountAsMissing() throws IOException {
        EpisodeStore store = new EpisodeStore(new RunFolder(folder), 2);
        store.write(0, 0, TASKS, List.of(PLAYED));
        Files.write(folder.resolve("episodes/0-0.episodes"), new byte[]{1, 2, 3});
        assertThat(store.read(0, 0, TASKS)).isEmpty();
    }

    @Test
    void episodesFromBeforeTheOldestCheckpointAreDeleted() throws IOException {
        EpisodeStore store = new EpisodeStore(new RunFolder(folder), 2);
        for (int generation = 0; generation < 3; generation++) { store.write(generation, 0, TASKS, List.of(PLAYED)); }
        Files.createDirectory(folder.resolve("checkpoint-3")); // in the middle of generation 1
        Files.createDirectory(folder.resolve("checkpoint-4"));
        store.write(3, 0, TASKS, List.of(PLAYED));
        assertThat(folder.resolve("episodes").toFile().list()).containsExactlyInAnyOrder("1-0.episodes",
                "2-0.episodes", "3-0.episodes");
    }
}
