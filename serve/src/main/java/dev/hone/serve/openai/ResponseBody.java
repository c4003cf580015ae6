package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.ReportedLogProbs;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.text.Message;
import dev.hone.text.Role;
import tools.jackson.databind.JsonNode;

/**
 * A parsed request of the Responses API.
 *
 * @param items the whole conversation without the instructions, with stored items in place of references
 * @param logProbs whether texts have the log-probabilities of their tokens
 * @param summary whether reasoning items repeat their text as a summary, which is all that some clients show
 */
record ResponseBody(Fields fields, List<JsonNode> items, ChatRequest chat, boolean logProbs, boolean summary) {
    static final String PREVIOUS = "previous_response_id";
    static final String MISSING = "the server keeps only recent responses, none with store: false, and none from before"
            + " its start. Send the whole conversation as input";
    private static final Set<String> FIELDS = Stream.concat(ToolFields.FIELDS.stream(),
            Stream.of("input", "instructions", PREVIOUS, "max_output_tokens", "text", "reasoning", "include",
                    "top_logprobs", "chat_template_kwargs", "max_tool_calls")) // the last one limits built-in tools
            .collect(Collectors.toUnmodifiableSet());

    static ResponseBody read(Fields body, Optional<String> adapter, ResponseStore store) {
        GenerationFields.requireKnown(body, FIELDS);
        List<Fields> items = items(body, store);
        List<Message> messages = new ArrayList<>();
        body.text("instructions").filter(text -> !text.isEmpty()).map(Message::system).ifPresent(messages::add);
        items.forEach(item -> add(item, messages));
        if (messages.isEmpty() || messages.size() > ChatBody.MOST_MESSAGES) {
            throw body.wrong("input", "a text, or a list with 1 to " + ChatBody.MOST_MESSAGES + " messages");
        }
        Optional<Fields> text = body.object("text");
        text.ifPresent(given -> given.requireOnly(Set.of("format", "verbosity"), Map.of()));
        Optional<Fields> reasoning = body.object("reasoning");
        reasoning.ifPresent(given -> given.requireOnly(Set.of("effort", "summary", "generate_summary"), Map.of()));
        int top = body.whole("top_logprobs", 0, ChatBody.MOST_TOP).orElse(0L).intValue();
        ToolFields tools = ToolFields.read(body, false);
        ChatRequest chat = new ChatRequest(messages, tools.tools(), tools.choice(),
                text.flatMap(given -> given.object("format")).flatMap(form -> ResponseFormat.schema(form, () -> form)),
                false, ChatBody.variables(body, reasoning.flatMap(given -> given.text("effort"))),
                GenerationFields.options(body, "max_output_tokens", Optional.empty(), new ReportedLogProbs(false, top),
                        adapter));
        return new ResponseBody(body, items.stream().map(Fields::json).toList(), chat,
                top > 0 || body.texts("include").contains("message.output_text.logprobs"),
                reasoning.filter(given -> given.has("summary") || given.has("generate_summary")).isPresent());
    }

    private static List<Fields> items(Fields body, ResponseStore store) {
        List<Fields> items = new ArrayList<>();
        body.text(PREVIOUS).ifPresent(id -> {
            ResponseStore.Stored previous = store.find(id).orElseThrow(() -> ApiException
                    .badField(PREVIOUS, "there is no response " + id + ": " + MISSING)
                    .code("previous_response_not_found"));
            Stream.concat(previous.input().stream(), previous.output().stream())
                    .forEach(item -> items.add(Fields.of(item, PREVIOUS)));
        });
        if (body.node("input").filter(JsonNode::isString).isPresent()) {
            items.add(Fields.of(
                    Json.MAPPER.valueToTree(Json.object("role", "user", "content", body.requiredText("input"))),
                    "input"));
            return items;
        }
        for (Fields item : body.objects("input")) {
            items.add(type(item).equals("item_reference") ? referred(item, store) : item);
        }
        return items;
    }

    private static String type(Fields item) {
        return item.text("type").orElse(item.has("id") && !item.has("role") ? "item_reference" : "message");
    }

    private static Fields referred(Fields reference, ResponseStore store) {
        String id = reference.requiredText("id");
        return Fields.of(store.item(id).orElseThrow(
                () -> ApiException.notFound("there is no item " + id + ": " + MISSING).at(reference.path("id"))),
                reference.path());
    }

    /** Adds an item to a conversation. The reasoning, the text and the calls of one reply become one message. */
    private static void add(Fields item, List<Message> messages) {
        Optional<Message> open = Optional.of(messages).filter(all -> !all.isEmpty()).map(List::getLast)
                .filter(last -> last.role() == Role.ASSISTANT);
        switch (type(item)) {
            case "message" -> {
                Role role = ChatBody.role(item);
                boolean joins = role == Role.ASSISTANT && open.filter(last -> last.content().isEmpty()).isPresent();
                messages.add(new Message(role, ChatBody.text(item, "content"),
                        joins ? messages.removeLast().extras() : Map.of()));
            }
            case "reasoning" -> {
                String text = ChatBody.text(item, item.items("content").isEmpty() ? "summary" : "content");
                messages.add(Message.assistant("").withReasoning(text));
            }
            case "function_call" -> {
                Message reply = open.isPresent() ? messages.removeLast() : Message.assistant("");
                List<Message.Call> calls = new ArrayList<>(reply.toolCalls());
                calls.add(ChatBody.call(item.requiredText("call_id"), item));
                messages.add(reply.withToolCalls(calls));
            }
            case "function_call_output" -> messages.add(new Message(Role.TOOL, ChatBody.text(item, "output"),
                    Map.of("tool_call_id", item.requiredText("call_id"))));
            default -> throw item.wrong("type",
                    "message, reasoning, function_call, function_call_output or item_reference");
        }
    }
}
