package dev.hone.serve.jobs;

import module java.base;
import dev.hone.serve.files.JsonLines;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The result of validating and converting a training file from OpenAI's format. Converted rows keep their line numbers,
 * so that later messages refer to the original lines.
 *
 * @param rows number of valid rows
 * @param completions whether the rows are prompts with completions, not dialogues
 * @param mistakes the first ones, each with its line
 * @param wrong number of invalid rows
 * @param ignored number of rows by ignored field
 */
record TrainingFile(int rows, boolean completions, List<String> mistakes, int wrong, Map<String, Integer> ignored) {
    /** The column with the values for graders. */
    static final String ITEM = "item";
    private static final JsonMapper JSON = new JsonMapper();
    private static final int LISTED_MISTAKES = 10;
    private static final Set<String> SUPERVISED = Set.of("messages", "tools", "functions", "parallel_tool_calls",
            "prompt", "completion");
    private static final Set<String> PAIRS = Set.of("input", "preferred_output", "non_preferred_output",
            "preferred_completion", "non_preferred_completion");

    /** Reads a file and writes the converted one. */
    static TrainingFile convert(Path source, Path target, Method method) throws IOException {
        Reading reading = new Reading(method);
        try (BufferedWriter out = Files.newBufferedWriter(target)) {
            long[] written = {0};
            JsonLines.read(source, (line, row, problem) -> {
                for (; written[0] + 1 < line; written[0]++) { out.write('\n'); }
                Optional<ObjectNode> read = reading.row(line, row, problem);
                if (read.isPresent()) { out.write(JSON.writeValueAsString(read.get())); }
                out.write('\n');
                written[0]++;
                return true;
            });
        }
        return new TrainingFile(reading.rows, reading.completions, List.copyOf(reading.mistakes), reading.wrong,
                reading.ignored);
    }

    /** Combines the mistakes into one message. */
    String summary(String filename) {
        return wrong + (wrong == 1 ? " row" : " rows") + " of " + filename + " cannot be used. "
                + String.join(". ", mistakes) + "."
                + (wrong > mistakes.size() ? " " + (wrong - mistakes.size()) + " more follow." : "");
    }

    /** The state during conversion. */
    private static final class Reading {
        private final Method method;
        private final Map<String, Integer> ignored = new TreeMap<>();
        private final MessageReader messages = new MessageReader(ignored);
        private final List<String> mistakes = new ArrayList<>();
        private int rows;
        private int wrong;
        private boolean completions;

        Reading(Method method) { this.method = method; }

        Optional<ObjectNode> row(long line, Optional<ObjectNode> row, String problem) {
            try {
                ObjectNode read = convert(row.orElseThrow(() -> new RowMistake(problem)));
                rows++;
                return Optional.of(read);
            } catch (RowMistake mistake) {
                wrong++;
                if (mistakes.size() < LISTED_MISTAKES) { mistakes.add("Line " + line + ": " + mistake.getMessage()); }
                return Optional.empty();
            }
        }

        private ObjectNode convert(ObjectNode row) {
            return switch (method) {
                case SUPERVISED -> supervised(row);
                case DPO -> pair(row);
                case REINFORCEMENT -> question(row);
            };
        }

        private ObjectNode supervised(ObjectNode row) {
            ignore(row, SUPERVISED);
            boolean plain = !row.has("messages") && row.has("prompt") && row.has("completion");
            if (rows + wrong == 0) {
                completions = plain;
            } else if (plain != completions) {
                throw new RowMistake("the row has " + (plain ? "prompt and completion" : "no prompt and completion")
                        + ", unlike the first row: expected the same format for all rows of a file");
            }
            if (plain) {
                ObjectNode read = JSON.createObjectNode();
                for (String key : List.of("prompt", "completion")) {
                    if (!row.path(key).isString()) {
                        throw new RowMistake(
                                key + " is " + MessageReader.describe(row.path(key)) + ", expected a text");
                    }
                    read.set(key, row.get(key));
                }
                return read;
            }
            ArrayNode turns = messages.read(row.path("messages"), "messages");
            boolean learned = turns.valueStream().anyMatch(turn -> turn.path("role").asString().equals("assistant")
                    && turn.path("weight").asInt(1) != 0);
            if (!learned) {
                throw new RowMistake("messages has no assistant message to learn"
                        + (turns.valueStream().anyMatch(turn -> turn.has("weight")) ? ": each has the weight 0" : ""));
            }
            ObjectNode read = JSON.createObjectNode();
            read.set("messages", turns);
            return tools(row, read, "");
        }

        private ObjectNode pair(ObjectNode row) {
            ignore(row, PAIRS);
            JsonNode input = row.path("input");
            if (!input.isObject()) {
                throw new RowMistake(
                        "input is " + MessageReader.describe(input) + ", expected an object with messages");
            }
            ObjectNode read = JSON.createObjectNode();
            read.set("prompt", messages.read(input.path("messages"), "input.messages"));
            read.set("chosen", answer(row, "preferred_output", "preferred_completion"));
            read.set("rejected", answer(row, "non_preferred_output", "non_preferred_completion"));
            return tools(input, read, "input.");
        }

        private ArrayNode answer(ObjectNode row, String key, String former) {
            String given = !row.has(key) && row.has(former) ? former : key;
            ArrayNode answer = messages.read(row.path(given), given);
            if (answer.size() != 1 || !answer.get(0).path("role").asString().equals("assistant")) {
                throw new RowMistake(given + " has " + answer.size() + (answer.size() == 1 ? " message" : " messages")
                        + ", the last one of the role " + answer.get(answer.size() - 1).path("role").asString()
                        + ", expected one assistant message");
            }
            return answer;
        }

        private ObjectNode question(ObjectNode row) {
            ArrayNode turns = messages.read(row.path("messages"), "messages");
            String last = turns.get(turns.size() - 1).path("role").asString();
            if (last.equals("assistant")) {
                throw new RowMistake(
                        "the last message is the assistant's, expected the user's: the model writes the answer");
            }
            ObjectNode read = JSON.createObjectNode();
            read.set("prompt", turns);
            tools(row, read, "");
            return read.put(ITEM, JSON.writeValueAsString(row.without(List.of("messages", "tools"))));
        }

        /** Converts tools, or functions in older files. */
        private static ObjectNode tools(JsonNode row, ObjectNode read, String at) {
            JsonNode tools = row.path("tools");
            JsonNode functions = row.path("functions");
            if (functions.isArray() && !functions.isEmpty()) {
                ArrayNode wrapped = JSON.createArrayNode();
                functions.forEach(function -> wrapped.addObject().put("type", "function").set("function", function));
                tools = wrapped;
            }
            if (tools.isMissingNode() || tools.isNull() || tools.isArray() && tools.isEmpty()) { return read; }
            if (!tools.isArray()
                    || !tools.valueStream().allMatch(tool -> tool.path("function").path("name").isString())) {
                throw new RowMistake(at + "tools is " + MessageReader.describe(tools)
                        + ", expected a list of {\"type\": \"function\", \"function\": {\"name\": …}}");
            }
            read.set("tools", tools);
            return read;
        }

        private void ignore(ObjectNode row, Set<String> read) {
            row.propertyNames().stream().filter(key -> !read.contains(key))
                    .forEach(key -> ignored.merge(key, 1, Integer::sum));
        }
    }
}
