package dev.hone.serve.openai;

import module java.base;
import dev.hone.serve.Json;
import tools.jackson.databind.JsonNode;

/**
 * Keeps responses in memory, so that later requests can refer to them. If it is full, it drops the responses that were
 * not used for the longest time. Each response has its whole conversation, so it does not need earlier ones.
 */
public final class ResponseStore {
    private static final int MOST_RESPONSES = 4096;
    private static final long MOST_BYTES = 32 << 20;

    private final int mostResponses;
    private final long mostBytes;
    private final SequencedMap<String, byte[]> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /** A response with all items before it. */
    record Stored(List<JsonNode> input, JsonNode response) {
        List<JsonNode> output() { return response.path("output").valueStream().toList(); }
    }

    public ResponseStore() { this(MOST_RESPONSES, MOST_BYTES); }

    ResponseStore(int mostResponses, long mostBytes) {
        this.mostResponses = mostResponses;
        this.mostBytes = mostBytes;
    }

    static String newId() { return "resp_" + UUID.randomUUID().toString().replace("-", ""); }

    /** The id of an output item. It contains the id of its response. */
    static String itemId(String prefix, String response, int index) {
        return prefix + response.substring(response.indexOf('_')) + "_" + index;
    }

    void put(String id, List<JsonNode> input, Object response) {
        byte[] entry = Json.MAPPER.writeValueAsBytes(List.of(input, response));
        if (entry.length > mostBytes) { return; }
        synchronized (this) {
            entries.put(id, entry);
            bytes += entry.length;
            while (entries.size() > mostResponses || bytes > mostBytes) { remove(entries.firstEntry().getKey()); }
        }
    }

    private synchronized Optional<byte[]> entry(String id) { return Optional.ofNullable(entries.get(id)); }

    Optional<Stored> find(String id) {
        return entry(id).map(Json.MAPPER::readTree)
                .map(pair -> new Stored(pair.get(0).valueStream().toList(), pair.get(1)));
    }

    /** Finds an output item by its id. */
    Optional<JsonNode> item(String id) {
        String[] parts = id.split("_", -1);
        return find(parts.length == 3 ? "resp_" + parts[1] : "").stream().flatMap(stored -> stored.output().stream())
                .filter(item -> item.path("id").asString("").equals(id)).findFirst();
    }

    /** @return whether the response was stored */
    synchronized boolean remove(String id) {
        byte[] entry = entries.remove(id);
        if (entry != null) { bytes -= entry.length; }
        return entry != null;
    }

    public synchronized void clear() {
        entries.clear();
        bytes = 0;
    }
}
