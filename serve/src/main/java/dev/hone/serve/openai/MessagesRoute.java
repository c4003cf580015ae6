package dev.hone.serve.openai;

import module java.base;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.chat.Reply;
import dev.hone.serve.ApiException;
import dev.hone.serve.EventStream;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.Metrics;
import dev.hone.serve.Response;
import tools.jackson.databind.node.NullNode;

/** Answers requests of Anthropic's Messages API, which {@link MessagesBody} translates to chat requests. */
public final class MessagesRoute {
    private static final String TEXT = "text";
    private static final String THINKING = "thinking";
    /** Clients send thinking back only if it has a signature. This server does not check it. */
    private static final String SIGNATURE = "unsigned";

    private final Answering answering;

    /** @param metrics receives the numbers of tokens and the times */
    public MessagesRoute(Metrics metrics) { this.answering = new Answering(metrics); }

    public Response answer(Fields body, ChatRoute.Answerer model) throws InterruptedException {
        Fields translated = MessagesBody.toChat(body);
        ChatRequest chat = ChatBody.read(translated, model.adapter());
        boolean streams = body.flag("stream").orElse(false);
        List<Replies> replies = List.of(Answering.begun(() -> TemplateOptions.withNearestEffort(chat, model.ask())));
        MessageWriter writer = new MessageWriter(translated, model, replies.getFirst(),
                MessagesBody.wantsThinking(body));
        if (!streams) { return answering.whole(replies, (_, event) -> writer.add(event), () -> writer.message); }
        return Answering.events(replies, stream -> {
            writer.begin(stream);
            Optional<ApiException> failure = answering.stream(stream, replies, (_, event) -> writer.add(event));
            if (failure.isPresent()) { stream.send("error", failure.get().anthropicBody()); }
        });
    }

    /** Counts the tokens of a request's prompt. */
    static Response count(Fields body, ServedModels.Served served) {
        ChatRequest chat = ChatBody.read(MessagesBody.toChat(body), served.adapter());
        int[] ids = Answering.begun(() -> TemplateOptions.withNearestEffort(chat,
                each -> TemplateOptions.explained(each, served.model()::tokens, served.model()::tokens)));
        return Response.json(Json.object("input_tokens", ids.length));
    }

    /** Builds the message of one reply, and sends each change if there is a stream. */
    private static final class MessageWriter {
        private final Fields chat;
        private final Replies replies;
        private final ChatRoute.Answerer model;
        private final boolean sendsThinking;
        private final List<Map<String, Object>> blocks = new ArrayList<>();
        private final Map<String, Object> usage;
        private final Map<String, Object> message;
        private Optional<EventStream> stream = Optional.empty();
        /** The text of the last block. */
        private StringBuilder text = new StringBuilder();

        MessageWriter(Fields chat, ChatRoute.Answerer model, Replies replies, boolean sendsThinking) {
            this.replies = replies;
            this.sendsThinking = sendsThinking;
            this.chat = chat;
            this.model = model;
            this.usage = Json.object("input_tokens", replies.promptTokens(), "output_tokens", 0);
            this.message = Json.object("id", "msg_" + UUID.randomUUID().toString().replace("-", ""), "type", "message",
                    "role", "assistant",
                    "model", model.name(), "content", blocks, "stop_reason", NullNode.instance, "stop_sequence",
                    NullNode.instance, "usage", usage);
        }

        void begin(EventStream events) throws IOException {
            stream = Optional.of(events);
            send("message_start", "message", message);
        }

        void add(Replies.Event event) throws IOException {
            if (event instanceof Replies.Written written) {
                append(THINKING, written.reasoning());
                append(TEXT, written.text());
            } else if (event instanceof Replies.Finished finished) {
                model.finished().accept(finished);
                append(THINKING, finished.reasoning());
                append(TEXT, finished.text());
                finish(finished.reply());
            }
        }

        private void append(String type, String piece) throws IOException {
            if (piece.isEmpty() || type.equals(THINKING) && !sendsThinking) { return; }
            if (blocks.isEmpty() || !type.equals(blocks.getLast().get("type"))) {
                text = new StringBuilder();
                Map<String, Object> block = Json.object("type", type, type, text);
                if (type.equals(THINKING)) { block.put("signature", ""); }
                startBlock(block);
            }
            text.append(piece);
            sendDelta(type + "_delta", type, piece);
        }

        private void finish(Reply reply) throws IOException {
            for (var call : reply.calls().stream().limit(ToolFields.mostCalls(chat)).toList()) {
                startBlock(Json.object("type", "tool_use", "id", ChatRoute.callId(), "name", call.name(), "input",
                        Map.of()));
                blocks.getLast().put("input", call.arguments());
                sendDelta("input_json_delta", "partial_json", Json.text(call.arguments()));
            }
            stopBlock();
            Optional<String> stop = reply.end() == Reply.End.STOP ? stopSequence(reply) : Optional.empty();
            String reason = switch (reply.end()) {
                case STOP -> stop.isPresent() ? "stop_sequence" : "end_turn";
                case LENGTH -> "max_tokens";
                case TOOL_CALLS -> "tool_use";
            };
            Map<String, Object> end = Json.object("stop_reason", reason, "stop_sequence", Json.orNull(stop));
            message.putAll(end);
            usage.put("output_tokens", reply.tokens().size() + replies.discardedTokens());
            send("message_delta", "delta", end, "usage", usage);
            send("message_stop");
        }

        /** The reply's text lacks the stop sequence, but its tokens have it. */
        private Optional<String> stopSequence(Reply reply) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            ChatRoute.content(reply).forEach(token -> bytes.writeBytes(model.bytes().apply(token.id())));
            String written = bytes.toString(StandardCharsets.UTF_8);
            return GenerationFields.stops(chat).stream().filter(written::contains)
                    .min(Comparator.comparingInt(written::indexOf));
        }

        private void startBlock(Map<String, Object> block) throws IOException {
            stopBlock();
            blocks.add(block);
            send("content_block_start", "index", blocks.size() - 1, "content_block", block);
        }

        private void stopBlock() throws IOException {
            if (blocks.isEmpty()) { return; }
            if (THINKING.equals(blocks.getLast().get("type"))) {
                blocks.getLast().put("signature", SIGNATURE);
                sendDelta("signature_delta", "signature", SIGNATURE);
            }
            send("content_block_stop", "index", blocks.size() - 1);
        }

        private void sendDelta(String type, String field, String piece) throws IOException {
            send("content_block_delta", "index", blocks.size() - 1, "delta", Json.object("type", type, field, piece));
        }

        private void send(String type, Object... fields) throws IOException {
            if (stream.isEmpty()) { return; }
            Map<String, Object> event = Json.object("type", type);
            event.putAll(Json.object(fields));
            stream.get().send(type, event);
        }
    }
}
