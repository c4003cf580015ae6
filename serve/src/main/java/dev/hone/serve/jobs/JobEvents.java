package dev.hone.serve.jobs;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.serve.Json;
import dev.hone.serve.files.Ids;
import dev.hone.serve.files.JsonLines;
import dev.hone.train.report.AppendFile;
import dev.hone.train.report.MetricRow;
import tools.jackson.databind.node.ObjectNode;

/**
 * The events of a job, stored in {@code events.jsonl}. Each step is reported only once, although a resumed run repeats
 * the steps after its checkpoint.
 */
final class JobEvents {
    private final Path file;
    private final InstantSource clock;
    private final Consumer<String> log;
    /** The last reported steps of training and evaluation. */
    private final long[] reported = {-1, -1};
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    JobEvents(Path folder, InstantSource clock, Consumer<String> log) {
        this.file = folder.resolve("events.jsonl");
        this.clock = clock;
        this.log = log;
        for (ObjectNode event : all()) {
            if (event.path("level").asString().equals("warn")) { warned.add(event.path("message").asString()); }
            if (event.path("data").has("step")) {
                int kind = event.path("data").has("train_loss") ? 0 : 1;
                reported[kind] = event.path("data").path("step").longValue();
            }
        }
    }

    void info(String message) { add("info", "message", message, Optional.empty()); }

    void warn(String message) { add("warn", "message", message, Optional.empty()); }

    /** Adds a warning unless it has been reported, since resumed runs repeat their warnings. */
    void warnOnce(String message) {
        if (warned.add(message)) { warn(message); }
    }

    void error(String message) { add("error", "message", message, Optional.empty()); }

    /** @param total number of steps in the run */
    synchronized void metrics(MetricRow row, long total) {
        Map<String, Double> values = JobMetrics.named(row.values());
        boolean training = values.containsKey("train_loss");
        int kind = training ? 0 : 1;
        if (values.isEmpty() || row.step() <= reported[kind]) { return; }
        reported[kind] = row.step();
        ObjectNode data = Json.MAPPER.createObjectNode().put("step", row.step()).put("total_steps", total);
        values.forEach(data::put);
        String main = Stream.of("train_mean_reward", "train_loss", "full_valid_mean_reward", "full_valid_loss")
                .filter(values::containsKey).findFirst().orElse(values.keySet().iterator().next());
        String name = main.replace("train_", "training ").replace("full_valid_", "full validation ").replace('_', ' ');
        add("info", "metrics", "Step " + row.step() + "/" + total + ": " + name + "=" + data.path(main),
                Optional.of(data));
    }

    private synchronized void add(String level, String type, String message, Optional<ObjectNode> data) {
        ObjectNode event = Json.MAPPER.createObjectNode().put("object", "fine_tuning.job.event")
                .put("id", Ids.next("ftevent-")).put("created_at", clock.instant().getEpochSecond()).put("level", level)
                .put("type", type).put("message", message);
        event.set("data", data.orElseGet(Json.MAPPER::createObjectNode));
        try (AppendFile out = AppendFile.open(file)) {
            // the line break separates this event from one that a crash has cut off
            out.append(("\n" + Json.text(event) + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (UncheckedIOException full) {
            log.accept("an event of a fine-tuning job was not stored (" + message + "): " + full.getMessage());
        }
    }

    /** Returns all events in chronological order. */
    List<ObjectNode> all() {
        if (!Files.exists(file)) { return List.of(); }
        List<ObjectNode> all = new ArrayList<>();
        try {
            JsonLines.read(file, (line, event, torn) -> {
                event.ifPresent(all::add);
                return true;
            });
        } catch (IOException failure) {
            throw AtomicFiles.unreadable(file, failure);
        }
        return all;
    }
}
