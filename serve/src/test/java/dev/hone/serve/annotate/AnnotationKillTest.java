package dev.hone.serve.annotate;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.serve.Json;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Four annotators enter comparisons while the server is killed: 1,000 with {@code -Dhone.comparisons=1000}. Scripts play
 * the annotators.
 */
@Tag("slow")
class AnnotationKillTest {
    private static final int RECORDS = Integer.getInteger("hone.comparisons", 200);
    private static final int PEOPLE = 4;

    @TempDir
    private Path folder;
    private final AtomicReference<URI> server = new AtomicReference<>();
    private final Set<String> confirmed = ConcurrentHashMap.newKeySet();

    private Process start() throws IOException {
        Process process = AnnotationServer.process(folder.resolve("data.jsonl").toString(),
                folder.resolve("out").toString());
        patiently().until(() -> process.inputReader().ready() || !process.isAlive());
        server.set(URI.create(Objects.requireNonNull(process.inputReader().readLine())));
        return process;
    }

    /** Sends a request until it is answered, as the page does. */
    private JsonNode post(String path, Object body) {
        return patiently().pollDelay(Duration.ZERO).ignoreExceptions()
                .until(() -> AnnotationServer.post(server.get(), path, body), Objects::nonNull);
    }

    private void annotate(String name) {
        JsonNode record = post("/annotate/next", Map.of("annotator", name));
        while (record.path("item").isString()) {
            String id = UUID.randomUUID().toString();
            String item = record.path("item").asString("");
            record = post("/annotate/judge", Json.object("id", id, "annotator", name, "item", item, "state", "done",
                    "groups", List.of(List.of(0), List.of(1))));
            assertThat(record.has("error")).as("%s", record).isFalse();
            confirmed.add(id);
        }
    }

    @Test
    void noComparisonIsLostOrDoubled() throws Exception {
        Files.writeString(folder.resolve("data.jsonl"), IntStream.range(0, RECORDS)
                .mapToObj(i -> "{\"prompt\": \"p" + i + "\", \"responses\": [\"a\", \"b\"]}\n")
                .collect(Collectors.joining()));
        Process process = start();
        try (ExecutorService people = Executors.newFixedThreadPool(PEOPLE)) {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < PEOPLE; i++) {
                String name = "script " + i;
                all.add(people.submit(() -> {
                    annotate(name);
                    return name;
                }));
            }
            patiently().until(() -> confirmed.size() >= RECORDS / 2);
            process.destroyForcibly().waitFor();
            process = start();
            for (Future<?> each : all) { each.get(3, TimeUnit.MINUTES); }
        } finally {
            process.destroyForcibly().waitFor();
        }
        List<JsonNode> log = Files.readAllLines(folder.resolve("out/annotations.jsonl")).stream()
                .map(Json.MAPPER::readTree).toList();
        assertThat(log.stream().map(row -> row.path("id").asString(""))).doesNotHaveDuplicates()
                .containsExactlyInAnyOrderElementsOf(confirmed);
        Map<String, Long> counts = log.stream().collect(Collectors.groupingBy(row -> row.path("item").asString(""),
                Collectors.counting()));
        assertThat(counts).hasSize(RECORDS);
        assertThat(counts.values()).containsOnly(1L);
    }
}
