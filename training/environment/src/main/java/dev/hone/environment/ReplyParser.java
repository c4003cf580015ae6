package dev.hone.environment;

import module java.base;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.chat.Reply;
import dev.hone.rollout.chat.ReplyReader;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.rollout.constraint.ToolCallReader;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.tokenizer.Tokenizer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Separates a reply into reasoning, text and tool calls. */
final class ReplyParser {
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Tokenizer tokenizer;
    private final StoppingCriteria stop;
    private final Set<String> tools;
    private final ToolCallReader reader;

    /** @param tools descriptions of the functions that the model can call, as JSON values */
    ReplyParser(Tokenizer tokenizer, List<?> tools, StoppingCriteria stop) {
        this.tokenizer = tokenizer;
        this.stop = stop;
        Map<String, JsonNode> parameters = new LinkedHashMap<>();
        for (Object tool : tools) {
            JsonNode json = JSON.valueToTree(tool);
            JsonNode function = json.has("function") ? json.get("function") : json;
            parameters.put(function.path("name").asString(""), function.path("parameters"));
        }
        this.tools = Collections.unmodifiableSet(parameters.keySet());
        this.reader = new ToolCallReader(parameters);
    }

    /** The names of the tools. */
    Set<String> tools() { return tools; }

    /**
     * A reply.
     *
     * @param text without reasoning and calls; a malformed call is part of it
     * @param malformed the problem, if the reply contains a call that cannot be read
     */
    record Parsed(String text, String reasoning, List<ToolCall> calls, Optional<String> malformed) {
        /**
         * The reply as a message for chat templates and data files.
         *
         * @param first number of earlier calls in the episode
         */
        Message message(int first) {
            Map<String, Object> extras = new LinkedHashMap<>();
            if (!reasoning.isEmpty()) { extras.put("reasoning_content", reasoning); }
            if (!calls.isEmpty()) {
                extras.put("tool_calls", IntStream.range(0, calls.size()).mapToObj(i -> {
                    Map<String, Object> function = new LinkedHashMap<>();
                    function.put("name", calls.get(i).name());
                    function.put("arguments", json(calls.get(i).arguments()));
                    Map<String, Object> call = new LinkedHashMap<>();
                    call.put("id", id(first + i));
                    call.put("type", "function");
                    call.put("function", function);
                    return call;
                }).toList());
            }
            return new Message(Role.ASSISTANT, text, extras);
        }
    }

    /** The identifier of a call. Mistral's templates require nine letters or digits. */
    static String id(int call) { return String.format(Locale.ROOT, "call%05d", call); }

    /** JSON null is an empty Optional in calls, and null in messages. */
    private static @Nullable Object json(@Nullable Object value) {
        return switch (value) {
            case Optional<?> none -> json(none.orElse(null));
            case Map<?, ?> map -> {
                Map<Object, @Nullable Object> copy = new LinkedHashMap<>();
                map.forEach((name, each) -> copy.put(name, json(each)));
                yield copy;
            }
            case List<?> list -> {
                List<@Nullable Object> copy = new ArrayList<>();
                list.forEach(each -> copy.add(json(each)));
                yield copy;
            }
            case null, default -> value;
        };
    }

    /** @param reply whose prompt is the conversation before it */
    Parsed parse(Rollout reply) {
        Reply read = ReplyReader.read(tokenizer, reply, stop, reader);
        return new Parsed(read.text().strip(), read.reasoning(), read.calls(), read.malformed() && !tools.isEmpty()
                ? Optional.of("the tool call is malformed: write it in the format of the instructions")
                : Optional.empty());
    }
}
