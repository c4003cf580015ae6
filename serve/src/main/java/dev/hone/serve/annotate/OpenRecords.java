package dev.hone.serve.annotate;

import module java.base;

import dev.hone.config.io.AtomicFiles;
import dev.hone.serve.Json;
import dev.hone.stored.StoredOrders;
import dev.hone.text.annotation.Item;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The records that annotators have open, for ten minutes each. They are also in a file, so that a record which is open on
 * a page is not given to another annotator after the server was killed.
 */
final class OpenRecords {
    private static final Duration HELD = Duration.ofMinutes(10);

    private final Path file;
    private final Map<String, Map<String, Instant>> byAnnotator = new HashMap<>();
    /** By annotator, the seeds of the records that were opened with another order of their answers than usual. */
    private final Map<String, JsonNode> seeds = new HashMap<>();

    /** Reads the file if it exists. */
    OpenRecords(Path file) {
        this.file = file;
        try (Stream<String> lines = Files.isRegularFile(file) ? Files.lines(file) : Stream.empty()) {
            lines.forEach(this::read);
            AtomicFiles.replace(file, byAnnotator.keySet().stream().map(each -> row(each) + "\n")
                    .collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8));
        } catch (IOException | UncheckedIOException unreadable) {
            byAnnotator.clear(); // then some records are annotated once more than needed
        }
    }

    private void read(String line) {
        try {
            JsonNode row = Json.MAPPER.readTree(line);
            Map<String, Instant> items = new HashMap<>();
            row.path("items").properties().forEach(item -> items.put(item.getKey(),
                    Instant.parse(item.getValue().asString(""))));
            String annotator = row.path("annotator").asString("");
            byAnnotator.put(annotator, items);
            seeds.put(annotator, StoredOrders.seeds(row));
        } catch (JacksonException | DateTimeException killed) {
            return; // the writer of this row was killed
        }
    }

    private String row(String annotator) {
        Map<String, String> items = new TreeMap<>();
        byAnnotator.getOrDefault(annotator, Map.of()).forEach((item, since) -> items.put(item, since.toString()));
        return Json.text(Json.object("annotator", annotator, "items", items, "seeds", seeds(annotator)));
    }

    private JsonNode seeds(String annotator) { return seeds.getOrDefault(annotator, Json.MAPPER.createObjectNode()); }

    /** The order in which an annotator sees the answers. */
    List<Integer> order(Item item, String annotator) {
        JsonNode seed = seeds(annotator).path(item.id());
        return seed.isIntegralNumber() ? item.shuffled(seed.asLong()) : item.order(annotator);
    }

    boolean isOpen(String item, String annotator) {
        return byAnnotator.getOrDefault(annotator, Map.of()).containsKey(item);
    }

    boolean isOpen(String item) { return byAnnotator.values().stream().anyMatch(items -> items.containsKey(item)); }

    Stream<String> all() { return byAnnotator.values().stream().flatMap(items -> items.keySet().stream()); }

    /** Number of other people who have a record open. */
    int others(String item, String annotator) {
        return (int) byAnnotator.entrySet().stream().filter(each -> !each.getKey().equals(annotator)
                && each.getValue().containsKey(item)).count();
    }

    /** Forgets records that were opened too long ago. */
    void expire(Instant now) {
        byAnnotator.values().forEach(items -> items.values().removeIf(since -> since.plus(HELD).isBefore(now)));
    }

    /** Replaces the open records of an annotator. */
    void set(String annotator, Map<String, Instant> items) {
        if (items.equals(byAnnotator.getOrDefault(annotator, Map.of()))) { return; }
        byAnnotator.put(annotator, new HashMap<>(items));
        try {
            Files.writeString(file, row(annotator) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException full) {
            return; // judgements report a full disk; without this row only a restart forgets the open record
        }
    }

    /** Opens one more record. */
    void add(String annotator, String item, Instant now) {
        Map<String, Instant> items = new HashMap<>(byAnnotator.getOrDefault(annotator, Map.of()));
        items.put(item, now);
        set(annotator, items);
    }
}
