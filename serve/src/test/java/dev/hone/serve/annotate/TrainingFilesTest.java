package dev.hone.serve.annotate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.text.Message;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.SyncedLog;
import dev.hone.train.settings.ColumnSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TrainingFilesTest {
    @TempDir
    private Path folder;

    private AnnotationSettings settings(Map<String, Object> more) {
        return Config.with(ConfigReader.record(AnnotationSettings.class, Map.of("out", folder.toString())), more);
    }

    private Map<String, List<String>> rows() throws IOException {
        Map<String, List<String>> all = new TreeMap<>();
        for (String name : List.of("pairs", "rankings", "labels", "scores", "demonstrations", "trees")) {
            Path file = folder.resolve(name + ".jsonl");
            all.put(name,
                    Files.exists(file)
                            ? Files.readAllLines(file).stream().map(String::stripLeading).sorted().toList()
                            : List.of());
        }
        return all;
    }

    @ParameterizedTest
    @EnumSource(names = {"RANK", "YES_NO", "SCALE"})
    void patchedFilesAndCountsEqualThoseOfANewStart(Task task) throws IOException {
        Random random = new Random(task.text().length());
        AnnotationSettings settings = settings(Map.of("annotators_per_record", 3));
        List<Item> items = IntStream.range(0, 8)
                .mapToObj(i -> Item.of(List.of(Message.user("q" + i % 5)), List.of("same", "ä" + i), "")).toList();
        try (SyncedLog log = SyncedLog.open(folder.resolve("log"), _ -> {}, _ -> {})) {
            Function<List<Judgement>, Annotations> open = former -> {
                Annotations store = new Annotations(task, settings, InstantSource.system(), _ -> log,
                        new OpenRecords(folder.resolve("open")), former);
                store.add(items);
                return store;
            };
            Annotations store = open.apply(List.of());
            TrainingFiles files = new TrainingFiles(settings, task, store, Map.of(), List.of());
            for (int step = 0; step < 80; step++) {
                String name = "rater" + random.nextInt(3);
                int best = random.nextInt(2);
                if (random.nextInt(4) == 0) {
                    store.undo(name);
                } else {
                    store.submit(
                            new Judgement("" + step, items.get(random.nextInt(items.size())).id(), name, Instant.EPOCH,
                                    Judgement.State.DONE,
                                    List.of(List.of(best), List.of(1 - best)), false,
                                    random.nextBoolean() ? "" : "written " + step, List.of(1.0 * best, 1.0), 0),
                            Optional.empty());
                }
                files.update(false);
            }
            Map<String, List<String>> patched = rows();
            Annotations again = open.apply(items.stream().flatMap(item -> store.done(item.id()).stream()).toList());
            new TrainingFiles(settings, task, again, Map.of(), List.of()).update(true);

            assertThat(patched).isEqualTo(rows()).extractingByKey("trees").asInstanceOf(InstanceOfAssertFactories.LIST)
                    .hasSizeGreaterThan(4);
            assertThat(List.of(store.left(), store.pairs(), store.agreement().compared(), store.needing("rater0")))
                    .isEqualTo(List.of(again.left(), again.pairs(), again.agreement().compared(),
                            again.needing("rater0")));
        }
    }

    @Test
    void aWrittenTurnChangesOnlyTheRowsOfItsTree() throws IOException {
        Random random = new Random(1);
        AnnotationSettings settings = settings(Map.of("annotators_per_record", 2));
        try (SyncedLog log = SyncedLog.open(folder.resolve("log"), _ -> {}, _ -> {})) {
            Function<List<Judgement>, Annotations> open = former -> {
                Annotations store = new Annotations(Task.TREE, settings, InstantSource.system(), _ -> log,
                        new OpenRecords(folder.resolve("open")), former);
                store.add(Trees.roots(20, List.of()));
                return store;
            };
            Annotations store = open.apply(List.of());
            TrainingFiles files = new TrainingFiles(settings, Task.TREE, store, Map.of(), List.of());
            for (int step = 0; step < 90; step++) {
                String name = "rater" + random.nextInt(2);
                Item next = store.next(name, Annotations.Queue.HELD).orElseThrow();
                if (step < 60 && random.nextInt(5) == 0) {
                    store.undo(name);
                } else {
                    store.submit(new Judgement("" + step, next.id(), name, Instant.EPOCH, Judgement.State.DONE,
                            List.of(), false,
                            "turn " + random.nextInt(30), List.of(), 0), Optional.empty());
                }
                files.update(false);
            }
            assertThat(folder.resolve("trees.jsonl")).content().as("blanks cover the replaced rows")
                    .contains(" ".repeat(50));
            Map<String, List<String>> patched = rows();
            Annotations again = open
                    .apply(store.items().stream().flatMap(item -> store.done(item.id()).stream()).toList());
            files.update(true);

            assertThat(patched).isEqualTo(rows());
            assertThat(patched.get("demonstrations")).hasSizeGreaterThan(8);
            assertThat(store.items()).containsExactlyInAnyOrderElementsOf(again.items());
            assertThat(store.left()).isEqualTo(again.left());
        }
    }

    @Test
    void aFolderKeepsItsQuestionAndItsScale() throws IOException {
        Path data = Files.writeString(folder.resolve("data.txt.jsonl"), "{\"prompt\": \"p\", \"completion\": \"c\"}\n");
        Function<Map<String, Object>, Annotation> open = more -> new Annotation(
                Config.with(settings(Map.of("out", folder + "/out", "task", "scale",
                        "data", List.of(data.toString()))), more),
                ColumnSettings.defaults(), Optional.empty(), _ -> {});
        try (Annotation first = open.apply(Map.of("question", "How rude is it?", "scale", 3))) {
            first.judge("Ada",
                    Fields.parse(Json.MAPPER
                            .writeValueAsBytes(Json.object("id", "1", "state", "done", "scores", List.of(3), "item",
                                    first.next("Ada", Optional.empty()).get("item")))));
        }

        try (Annotation again = open.apply(Map.of())) {
            assertThat(again.about()).containsEntry("question", "How rude is it?").containsEntry("scale", 3);
        }
        assertThatThrownBy(() -> open.apply(Map.of("question", "How kind is it?")))
                .hasMessageContainingAll("How rude is it?", "another out folder");
        assertThatThrownBy(() -> open.apply(Map.of("scale", 5))).hasMessageContaining("expected 3");
    }
}
