package dev.hone.serve.annotate;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.serve.Json;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.Role;
import tools.jackson.databind.JsonNode;

/**
 * A record to annotate.
 *
 * @param id hash of the content, so that the same record has the same annotations in another file or order
 * @param model name of the model that wrote the answers; empty if they were in the data
 * @param truncated the answers that the length limit ended
 */
record Item(String id, List<Message> prompt, List<String> answers, String model, Set<String> truncated) {
    private static final int DIGITS = 16;

    static Item of(List<Message> prompt, List<String> answers, String model) {
        byte[] content = Json.MAPPER.writeValueAsBytes(List.of(turns(prompt), answers));
        return new Item(Sha256.hex(content).substring(0, DIGITS), List.copyOf(prompt), List.copyOf(answers), model,
                Set.of());
    }

    /** A record with the answers of a model. */
    static Item written(List<Message> prompt, List<AnswerWriter.Answer> answers, String model) {
        Item item = of(prompt, answers.stream().map(AnswerWriter.Answer::text).toList(), model);
        return new Item(item.id, item.prompt, item.answers, model, answers.stream()
                .filter(AnswerWriter.Answer::truncated).map(AnswerWriter.Answer::text).collect(Collectors.toSet()));
    }

    static Item of(JsonNode row) {
        row.path("images").forEach(source -> reopen(source.asString("")));
        List<Message> prompt = row.path("prompt").valueStream()
                .map(turn -> new Message(Role.of(turn.path("role").asString("")).orElse(Role.USER),
                        turn.path("content").asString("")))
                .toList();
        List<String> answers = row.path("answers").valueStream().map(answer -> answer.asString("")).toList();
        return new Item(row.path("id").asString(""), prompt, answers, row.path("model").asString(""),
                IntStream.range(0, answers.size()).filter(i -> row.path("truncated").path(i).asBoolean(false))
                        .mapToObj(answers::get).collect(Collectors.toSet()));
    }

    /** Makes the tag of a stored image known again. Without its file, the page reports the image as missing. */
    private static Optional<Image> reopen(String source) {
        try {
            return Optional.of(Image.isDataUrl(source) ? Image.ofUrl(source) : Image.of(Path.of(source)));
        } catch (DataException | InvalidPathException missing) {
            return Optional.empty();
        }
    }

    static List<Map<String, Object>> turns(List<Message> messages) {
        return messages.stream().map(turn -> Json.object("role", turn.role().text(), "content", turn.content()))
                .toList();
    }

    Map<String, Object> json() {
        Map<String, Object> json = Json.object("id", id, "prompt", turns(prompt), "answers", answers, "model", model,
                "truncated",
                answers.stream().map(truncated::contains).toList());
        List<String> images = prompt.stream().flatMap(turn -> turn.images().stream()).map(Image::source).toList();
        if (!images.isEmpty()) { json.put("images", images); }
        return json;
    }

    /** The order in which an annotator sees the answers. It is the same after a reload, and different for others. */
    List<Integer> order(String annotator) {
        List<Integer> order = new ArrayList<>(IntStream.range(0, answers.size()).boxed().toList());
        Collections.shuffle(order, new Random(31L * id.hashCode() + annotator.hashCode()));
        return order;
    }
}
