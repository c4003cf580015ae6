package dev.hone.text.annotation;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.Role;
import tools.jackson.databind.JsonNode;

/**
 * A record to annotate.
 *
 * @param id hash of the content, so that the same record has the same annotations in another file or order;
 *         for a recorded reply, the id of this reply
 * @param model name of the model that wrote the answers; empty if they were in the data
 * @param truncated the answers that the length limit ended
 */
public record Item(String id, List<Message> prompt, List<String> answers, String model, Set<String> truncated) {
    private static final int DIGITS = 16;

    /** A record whose id is the hash of the roles and texts. */
    public static Item of(List<Message> prompt, List<String> answers, String model) {
        List<Message> texts = prompt.stream().map(turn -> new Message(turn.role(), turn.content())).toList();
        byte[] content = SyncedLog.JSON.writeValueAsBytes(List.of(turns(texts), answers));
        return new Item(Sha256.hex(content).substring(0, DIGITS), List.copyOf(prompt), List.copyOf(answers), model,
                Set.of());
    }

    /** Reads a row that {@link #json} wrote. */
    public static Item of(JsonNode row) {
        row.path("images").forEach(source -> reopen(source.asString("")));
        List<Message> prompt = row.path("prompt").valueStream().map(Item::message).toList();
        List<String> answers = row.path("answers").valueStream().map(answer -> answer.asString("")).toList();
        return new Item(row.path("id").asString(""), prompt, answers, row.path("model").asString(""),
                IntStream.range(0, answers.size()).filter(i -> row.path("truncated").path(i).asBoolean(false))
                        .mapToObj(answers::get).collect(Collectors.toSet()));
    }

    private static Message message(JsonNode turn) {
        Map<String, Object> extras = new HashMap<>();
        turn.forEachEntry((name, value) -> {
            if (!value.isNull()) { extras.put(name, SyncedLog.JSON.readerFor(Object.class).readValue(value)); }
        });
        extras.keySet().removeAll(Set.of("role", "content"));
        return new Message(Role.of(turn.path("role").asString("")).orElse(Role.USER), turn.path("content").asString(""),
                extras);
    }

    /** Makes the tag of a stored image known again. Without its file, the page reports the image as missing. */
    private static Optional<Image> reopen(String source) {
        try {
            return Optional.of(Image.isDataUrl(source) ? Image.ofUrl(source) : Image.of(Path.of(source)));
        } catch (DataException | InvalidPathException missing) {
            return Optional.empty();
        }
    }

    /** Messages as JSON objects, with their tool calls. */
    public static List<Map<String, Object>> turns(List<Message> messages) {
        return messages.stream().map(Message::toMap).toList();
    }

    /** The row in {@link AnnotationFolder#records}. */
    public Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", id);
        json.put("prompt", turns(prompt));
        json.put("answers", answers);
        json.put("model", model);
        json.put("truncated", answers.stream().map(truncated::contains).toList());
        List<String> images = prompt.stream().flatMap(turn -> turn.images().stream()).map(Image::source).toList();
        if (!images.isEmpty()) { json.put("images", images); }
        return json;
    }

    /** The order in which an annotator sees the answers. It is the same after a reload, and independent of others. */
    public List<Integer> order(String annotator) {
        return shuffled(ByteBuffer.wrap(
                Sha256.newDigest().digest((id + "\n" + annotator).getBytes(StandardCharsets.UTF_8))).getLong());
    }

    /** The order of the answers for a seed. */
    public List<Integer> shuffled(long seed) {
        List<Integer> order = new ArrayList<>(IntStream.range(0, answers.size()).boxed().toList());
        Collections.shuffle(order, new Random(seed));
        return order;
    }
}
