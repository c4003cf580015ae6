package dev.hone.text.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.file.Row;
import tools.jackson.databind.JsonNode;

/** Joins the exchanges of a log. The earlier rows with the same id become the beginning of a row's prompt. */
final class Conversations {
    private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d.*");

    /** @param previous the index of the exchange before this one; -1 for the first */
    record Exchange(int previous, List<Message> asked, List<Message> reply, String time) {}

    private final List<Exchange> exchanges = new RowList<>();
    /** The index of each conversation's last exchange. */
    private final Map<String, Integer> last = new HashMap<>();

    /**
     * Adds the exchange of a row, and returns the change to its samples.
     *
     * @param reply the answer from which the conversation continued
     */
    UnaryOperator<Sample> add(PassageReader reader, Supplier<Passage> reply) {
        Row row = reader.row;
        String id = reader.schema.column("conversation").map(column -> row.fields().path(column).asString(""))
                .orElse("");
        if (id.isBlank()) { return UnaryOperator.identity(); }
        List<Message> asked = reader.promptMessages();
        String time = reader.schema.unused().stream().map(row.fields()::path).filter(JsonNode::isString)
                .map(JsonNode::stringValue).filter(TIME.asMatchPredicate()).findFirst().orElse("");
        int previous = last.getOrDefault(id, -1);
        if (previous >= 0 && !time.isEmpty() && time.compareTo(exchanges.get(previous).time) < 0) {
            throw new DataException(row.origin() + ": this exchange of the conversation " + id + " is older than"
                    + " the one above it, expected the rows of a conversation in their order: sort the file by time");
        }
        // The same question again is another answer to it, or another rating.
        if (previous >= 0 && exchanges.get(previous).asked.equals(asked)) {
            previous = exchanges.get(previous).previous;
        }
        List<Message> earlier = new ArrayList<>();
        for (int at = previous; at >= 0; at = exchanges.get(at).previous) {
            Exchange exchange = exchanges.get(at);
            earlier.addAll(0, Stream.concat(exchange.asked.stream(), exchange.reply.stream()).toList());
        }
        exchanges.add(new Exchange(previous, asked,
                reply.get().messages().stream().map(TurnReader::asContext).toList(), time));
        last.put(id, exchanges.size() - 1);
        return sample -> {
            if (!(sample.prompt() instanceof Passage.Dialogue prompt)) { return sample; }
            List<Message> turns = new ArrayList<>(prompt.messages());
            turns.addAll(turns.getFirst().role() == Role.SYSTEM ? 1 : 0, earlier);
            return sample.withPrompt(prompt.with(turns));
        };
    }
}
