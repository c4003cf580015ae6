package dev.hone.reward.judge.label;

import module java.base;
import dev.hone.reward.judge.chat.ChatReply;
import dev.hone.reward.judge.chat.ChatRequest;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.chat.JudgePrompt;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.RowTexts;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Augments data: a chat model says the first request of each row in other words. Each new row is a copy with another
 * request, so it keeps its format, its answers and its labels.
 */
public final class Rewording {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int ROWS = 64;
    /** Columns with the request of a prompt that is joined from several columns. The others are material. */
    private static final List<String> REQUESTS = List.of("instruction", "question", "query", "prompt");

    private final JudgeReward model;
    private final int count;
    private final long seed;
    private final Map<String, Integer> left = new TreeMap<>();

    private record Original(ObjectNode row, String request) {}

    /** @param count number of new rows for each row */
    public Rewording(JudgeReward model, int count, long seed) {
        this.model = model;
        this.count = count;
        this.seed = seed;
    }

    /**
     * Writes the new rows.
     *
     * @param samples from a reading with {@link dev.hone.text.data.ReadMode#ANY_KIND}
     * @return the number of written rows
     * @throws DataException for a row without a request, before the model is asked
     * @throws JudgeException if the model rewords none of the first rows
     */
    public int write(List<Sample> samples, Consumer<Map<String, Object>> out) {
        List<Original> originals = samples.stream().map(Rewording::original).distinct().toList(); // trees repeat rows
        model.plan(originals.stream().map(this::request));
        int written = 0;
        for (List<Original> batch : originals.stream().gather(Gatherers.windowFixed(ROWS)).toList()) {
            List<ChatReply> replies = model.ask(batch.stream().map(this::request).toList());
            for (int i = 0; i < batch.size(); i++) {
                List<String> wordings = wordings(batch.get(i).request(), replies.get(i));
                for (String wording : wordings) { out.accept(reworded(batch.get(i), wording)); }
                written += wordings.size();
            }
            if (written == 0) {
                throw new JudgeException("reworded none of the first " + batch.size() + " rows", left);
            }
        }
        return written;
    }

    /** Number of missing rows, by reason. */
    public Map<String, Integer> left() { return Collections.unmodifiableMap(left); }

    private static Original original(Sample sample) {
        ObjectNode row = JSON.createObjectNode();
        sample.fields().forEach((name, text) -> row.set(name,
                RowTexts.isJson(sample.fields(), name) ? JSON.readTree(text) : StringNode.valueOf(text)));
        String first = turns(sample.prompt()).stream().filter(turn -> turn.role() == Role.USER).map(Message::content)
                .findFirst().orElse("").strip();
        Stream<String> columns = REQUESTS.stream().map(name -> sample.fields().getOrDefault(name, "").strip());
        return Stream.concat(Stream.of(first), columns.filter(first::contains))
                .filter(request -> !request.isEmpty() && strings(row).anyMatch(text -> text.contains(request)))
                .findFirst().map(request -> new Original(row, request))
                .orElseThrow(() -> new DataException(sample.origin() + ": the row has no prompt to reword; name its"
                        + " column with prompt_field"));
    }

    private static List<Message> turns(Passage prompt) {
        return prompt instanceof Passage.Plain(String text)
                ? Stream.of(DialogueFormat.values()).flatMap(format -> format.split(text).stream()).findFirst()
                        .orElse(List.of(Message.user(text)))
                : prompt.messages();
    }

    private static Stream<String> strings(JsonNode node) {
        return node.isString() ? Stream.of(node.stringValue()) : node.valueStream().flatMap(Rewording::strings);
    }

    private ChatRequest request(Original original) {
        return model.request(List.of(Message.user("Say the request below in " + count + " other ways. Keep"
                + " its language, its meaning and all its names, numbers and quoted texts, so that the same answer stays"
                + " right. Do not answer it. Reply with a JSON object and nothing else: {\"requests\": [\"…\"]}\n\n"
                + JSON.writeValueAsString(Map.of("request", original.request())))), OptionalLong.of(seed));
    }

    private List<String> wordings(String request, ChatReply reply) {
        List<String> found = reply.text().flatMap(text -> JudgePrompt.field(text, List.of("requests"))).stream()
                .flatMap(Rewording::strings).map(String::strip)
                .filter(wording -> !wording.isEmpty() && !wording.equalsIgnoreCase(request)).distinct().limit(count)
                .toList();
        if (found.size() < count) {
            left.merge(reply.text().isEmpty() ? "no reply: " + reply.failure() : "the reply has too few new wordings",
                    count - found.size(), Integer::sum);
        }
        return found;
    }

    /** The request is a text of its own, or else a part of dialogues with marks, such as those of HH-RLHF. */
    private Map<String, Object> reworded(Original original, String wording) {
        String request = original.request();
        boolean alone = strings(original.row()).anyMatch(text -> text.strip().equals(request));
        UnaryOperator<String> change = text -> alone && !text.strip().equals(request)
                ? text
                : text.replaceFirst(Pattern.quote(request), Matcher.quoteReplacement(wording));
        Map<String, Object> row = new LinkedHashMap<>();
        original.row().forEachEntry((name, value) -> row.put(name, changed(value, change)));
        row.put("reworded_by", model.settings().label());
        return row;
    }

    private static JsonNode changed(JsonNode node, UnaryOperator<String> change) {
        return switch (node) {
            case StringNode text -> StringNode.valueOf(change.apply(text.stringValue()));
            case ArrayNode list -> JSON.createArrayNode()
                    .addAll(list.valueStream().map(each -> changed(each, change)).toList());
            case ObjectNode object -> {
                ObjectNode copy = JSON.createObjectNode();
                object.forEachEntry((name, value) -> copy.set(name, changed(value, change)));
                yield copy;
            }
            default -> node;
        };
    }
}
