package dev.hone.serve.openai;

import module java.base;
import dev.hone.config.io.JsonNodes;
import dev.hone.rollout.Token;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.chat.Reply;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.serve.ApiException;
import dev.hone.serve.EventStream;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.NullNode;

/** Builds a response object from the events of a reply. For a stream, it also sends each change as an event. */
final class ResponseWriter {
    private static final String RUNNING = "in_progress";
    private static final String COMPLETED = "completed";

    private final String id = ResponseStore.newId();
    private final ResponseBody request;
    private final ChatRoute.Answerer model;
    private final int mostCalls;
    private final Map<String, Object> response;
    private final List<Object> output = new ArrayList<>();
    private Optional<EventStream> stream = Optional.empty();
    private int events;
    private int generated;
    private int discarded;
    private int reasoned;
    /** The unfinished item, with its text and its tokens so far. */
    private Optional<Kind> open = Optional.empty();
    private final StringBuilder text = new StringBuilder();
    private final List<Object> logProbs = new ArrayList<>();
    /** Tokens whose text is not complete yet. */
    private final List<Token> held = new ArrayList<>();

    /** The items that contain text. */
    private enum Kind {
        REASONING("rs", "reasoning_text"),
        MESSAGE("msg", "output_text");

        private final String prefix;
        private final String part;

        Kind(String prefix, String part) {
            this.prefix = prefix;
            this.part = part;
        }
    }

    ResponseWriter(ResponseBody request, ChatRoute.Answerer model) {
        this.request = request;
        this.model = model;
        Fields body = request.fields();
        this.mostCalls = ToolFields.mostCalls(body);
        this.response = Json.object("id", id, "object", "response", "created_at", Instant.now().getEpochSecond(),
                "model", model.name(), "status", RUNNING, "output", output, "error", NullNode.instance,
                "incomplete_details", NullNode.instance, "usage", NullNode.instance, "tools",
                body.items("tools").stream().map(ResponseWriter::tool).toList(), "tool_choice", "auto",
                "parallel_tool_calls", mostCalls > 1, "store", body.flag("store").orElse(true), "metadata", Map.of(),
                "text", Map.of("format", Map.of("type", "text")), "truncation", "disabled");
        for (String field : List.of("instructions", "max_output_tokens", ResponseBody.PREVIOUS, "reasoning",
                "temperature", "top_p", "tool_choice", "metadata", "text")) {
            response.putIfAbsent(field, NullNode.instance);
            body.node(field).ifPresent(value -> response.put(field, value));
        }
    }

    /** Clients require both fields. */
    private static JsonNode tool(JsonNode given) {
        JsonNode tool = given.deepCopy();
        JsonNodes.object(tool).putIfAbsent("strict", NullNode.instance);
        JsonNodes.object(tool).putIfAbsent("parameters", NullNode.instance);
        return JsonNodes.object(tool).put("type", "function");
    }

    String id() { return id; }

    Map<String, Object> json() { return response; }

    /** Sends the first events, and all later changes. */
    void begin(EventStream target) throws IOException {
        stream = Optional.of(target);
        send("response.created", Json.object("response", response));
        sendStatus();
    }

    /** Sends the whole response in an event that is named like its status. */
    void sendStatus() throws IOException {
        send("response." + response.get("status"), Json.object("response", response));
    }

    void fail(ApiException error) throws IOException {
        response.put("status", "failed");
        response.put("error", Json.object("code", "server_error", "message", String.valueOf(error.getMessage())));
        Map<String, Object> event = Json.object("code", "server_error", "message", String.valueOf(error.getMessage()),
                "param", NullNode.instance);
        event.putAll(error.body());
        send("error", event);
        sendStatus();
    }

    void add(Replies.Event event) throws IOException {
        if (event instanceof Replies.Written written) {
            generated++;
            held.add(written.token());
            append(Kind.REASONING, written.reasoning());
            append(Kind.MESSAGE, written.text());
        } else if (event instanceof Replies.Finished finished) {
            Reply reply = finished.reply();
            if (ChatRoute.content(reply).size() < reply.tokens().size() && !held.isEmpty()) { held.removeLast(); }
            append(Kind.REASONING, finished.reasoning());
            append(Kind.MESSAGE, finished.text());
            finish(reply);
        }
    }

    /** Adds the tokens of the candidates that have lost to the usage. */
    void discarded(int tokens) { discarded = tokens; }

    private void finish(Reply reply) throws IOException {
        boolean cut = reply.end() == Reply.End.LENGTH;
        String status = cut ? "incomplete" : COMPLETED;
        if (reply.calls().isEmpty() && reply.text().isEmpty() && (!cut || open.isEmpty())) { open(Kind.MESSAGE); }
        close(status);
        for (ToolCall call : reply.calls().stream().limit(mostCalls).toList()) { call(call); }
        int prompt = reply.rollout().promptIds().length;
        response.put("status", status);
        if (cut) { response.put("incomplete_details", Map.of("reason", "max_output_tokens")); }
        response.put("usage", Json.object("input_tokens", prompt, "input_tokens_details",
                Json.object("cached_tokens", 0, "cache_write_tokens", 0), "output_tokens", generated + discarded,
                "output_tokens_details", Map.of("reasoning_tokens", reasoned), "total_tokens",
                prompt + generated + discarded));
    }

    private void append(Kind kind, String piece) throws IOException {
        if (piece.isEmpty()) { return; }
        open(kind);
        text.append(piece);
        Map<String, Object> event = inPart(kind, "delta", piece);
        if (kind == Kind.MESSAGE) {
            List<?> entries = request.logProbs() ? ChatRoute.entries(model, held) : List.of();
            logProbs.addAll(entries);
            event.put("logprobs", entries);
        } else {
            reasoned = generated;
        }
        held.clear();
        send("response." + kind.part + ".delta", event);
    }

    private void open(Kind kind) throws IOException {
        if (open.equals(Optional.of(kind))) { return; }
        close(COMPLETED);
        open = Optional.of(kind);
        sendItem("added", item(kind, RUNNING, List.of()));
        send("response.content_part.added", inPart(kind, "part", part(kind)));
    }

    private void close(String status) throws IOException {
        if (open.isEmpty()) { return; }
        Kind kind = open.get();
        Map<String, Object> done = inPart(kind, "text", text.toString());
        if (kind == Kind.MESSAGE) { done.put("logprobs", logProbs); }
        send("response." + kind.part + ".done", done);
        send("response.content_part.done", inPart(kind, "part", part(kind)));
        Map<String, Object> item = item(kind, status, List.of(part(kind)));
        if (kind == Kind.REASONING && request.summary()) { item.put("summary", List.of(summary())); }
        sendItem("done", item);
        output.add(item);
        open = Optional.empty();
        text.setLength(0);
        logProbs.clear();
    }

    private Map<String, Object> summary() throws IOException {
        Map<String, Object> part = Json.object("type", "summary_text", "text", text.toString());
        sendSummary("part.added", "part", Json.object("type", "summary_text", "text", ""));
        sendSummary("text.delta", "delta", text.toString());
        sendSummary("text.done", "text", text.toString());
        sendSummary("part.done", "part", part);
        return part;
    }

    private void sendSummary(String change, String field, Object value) throws IOException {
        Map<String, Object> event = inItem(Kind.REASONING.prefix, field, value);
        event.put("summary_index", 0);
        send("response.reasoning_summary_" + change, event);
    }

    private void call(ToolCall call) throws IOException {
        String arguments = Json.text(call.arguments());
        Map<String, Object> item = Json.object("id", itemId("fc"), "type", "function_call", "status", RUNNING,
                "call_id", ChatRoute.callId(), "name", call.name(), "arguments", "");
        sendItem("added", item);
        send("response.function_call_arguments.delta", inItem("fc", "delta", arguments));
        Map<String, Object> done = inItem("fc", "arguments", arguments);
        done.put("name", call.name());
        send("response.function_call_arguments.done", done);
        item.putAll(Map.of("status", COMPLETED, "arguments", arguments));
        sendItem("done", item);
        output.add(item);
    }

    private String itemId(String prefix) { return ResponseStore.itemId(prefix, id, output.size()); }

    private Map<String, Object> item(Kind kind, String status, List<?> content) {
        Map<String, Object> item = Json.object("id", itemId(kind.prefix), "type", kind.name().toLowerCase(Locale.ROOT),
                "status", status, "content", content);
        item.putAll(kind == Kind.MESSAGE ? Map.of("role", "assistant") : Map.of("summary", List.of()));
        return item;
    }

    private Map<String, Object> part(Kind kind) {
        Map<String, Object> part = Json.object("type", kind.part, "text", text.toString());
        if (kind == Kind.MESSAGE) {
            part.putAll(Json.object("annotations", List.of(), "logprobs", List.copyOf(logProbs)));
        }
        return part;
    }

    private Map<String, Object> inItem(String prefix, String field, Object value) {
        return Json.object("item_id", itemId(prefix), "output_index", output.size(), field, value);
    }

    private Map<String, Object> inPart(Kind kind, String field, Object value) {
        Map<String, Object> event = inItem(kind.prefix, field, value);
        event.put("content_index", 0);
        return event;
    }

    private void sendItem(String change, Map<String, Object> item) throws IOException {
        send("response.output_item." + change, Json.object("output_index", output.size(), "item", item));
    }

    private void send(String type, Map<String, Object> fields) throws IOException {
        if (stream.isEmpty()) { return; }
        Map<String, Object> event = Json.object("type", type, "sequence_number", events++);
        event.putAll(fields);
        stream.get().send(type, event);
    }
}
