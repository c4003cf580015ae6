package dev.hone.serve.sessions;

import module java.base;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.Reply;
import dev.hone.rollout.sampling.TokenText;
import dev.hone.serve.Json;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.tokenizer.TokenSet;
import tools.jackson.databind.JsonNode;

/**
 * The answered calls of an episode, joined into rows for training. A call extends a row if its prompt begins with all
 * tokens of the row. Every other call begins a new row, whose prompt is read but not trained.
 *
 * <p>If a client repeats a request because it did not receive the answer, there are several answers to one prompt. If a
 * later call continues one of them, the others are left out.
 */
final class Recording {
    private final List<Call> calls = new ArrayList<>();

    /**
     * An answered call.
     *
     * @param body of the request, which identifies repeated requests
     * @param choice index of the reply among those to the request
     * @param trained whether the policy learns from the reply
     */
    record Call(String body, ChatRequest request, int choice, Reply reply, boolean trained) {
        Rollout turn() { return reply.rollout(); }

        /** The prompt and the reply. */
        int[] ids() { return joined(turn().promptIds(), turn().completionIds()); }
    }

    synchronized void add(Call call) { calls.add(call); }

    /** Removes a call whose answer the client did not receive. */
    synchronized void remove(Call lost) {
        calls.removeIf(call -> call == lost);
    }

    synchronized void clear() { calls.clear(); }

    synchronized List<Call> calls() { return List.copyOf(calls); }

    /** The last call whose reply the conversation contains, followed only by new messages of others. */
    Optional<Call> before(ChatRequest request) {
        return calls().reversed().stream().filter(call -> continues(call, request)).findFirst();
    }

    private static boolean continues(Call call, ChatRequest next) {
        ChatRequest former = call.request;
        int reply = former.messages().size();
        List<Message> messages = next.messages();
        return messages.size() > reply + 1 && !former.continues() && !next.continues()
                && call.turn().stop() != StopReason.STOP_STRING // the client does not see the stop string
                && messages.subList(0, reply).equals(former.messages()) && isReply(messages.get(reply), call.reply)
                && messages.subList(reply + 1, messages.size()).stream()
                        .noneMatch(message -> message.role() == Role.ASSISTANT)
                && tools(next).equals(tools(former)) && next.variables().equals(former.variables());
    }

    private static List<?> tools(ChatRequest request) {
        return request.choice().kind() == ChatRequest.ToolChoice.Kind.NONE ? List.of() : request.tools();
    }

    /** Whether a message is a reply as the client received it. Ids of tool calls and the order of arguments can differ. */
    private static boolean isReply(Message message, Reply reply) {
        return message.role() == Role.ASSISTANT && message.content().strip().equals(reply.text().strip())
                && calls(message).equals(calls(reply.toMessage()));
    }

    private static List<JsonNode> calls(Message message) {
        return message.toolCalls().stream()
                .<JsonNode>map(call -> Json.MAPPER.valueToTree(List.of(call.name(), call.arguments()))).toList();
    }

    /** The length of the first prompt of the row that a call with these tokens extends or begins. */
    int start(int[] prompt) {
        List<Call> all = calls();
        int[] first = prompt;
        for (int before = before(first, all); before >= 0; before = before(first, all)) {
            first = all.get(before).turn().promptIds();
        }
        return first.length;
    }

    /** The index of the call with the most tokens at the beginning of a prompt, or -1. */
    private static int before(int[] prompt, List<Call> calls) {
        return IntStream.range(0, calls.size()).filter(i -> begins(calls.get(i).turn(), prompt)).boxed()
                .max(Comparator.comparingInt(i -> length(calls.get(i).turn()))).orElse(-1);
    }

    private static int length(Rollout turn) { return turn.promptIds().length + turn.completionIds().length; }

    private static boolean begins(Rollout turn, int[] ids) {
        int read = turn.promptIds().length;
        return length(turn) <= ids.length && Arrays.equals(turn.promptIds(), 0, read, ids, 0, read)
                && Arrays.equals(turn.completionIds(), 0, turn.completionIds().length, ids, read, length(turn));
    }

    /**
     * The rows, the one with the last call at the end.
     *
     * @param task {@link Rollout#prompt}
     * @param text decodes the completions
     */
    List<Rollout> rows(int task, int sample, TokenText text) {
        List<Call> all = calls().stream().filter(Call::trained).toList();
        int[] parents = IntStream.range(0, all.size())
                .map(i -> before(all.get(i).turn().promptIds(), all.subList(0, i))).toArray();
        BitSet continued = new BitSet();
        Arrays.stream(parents).filter(parent -> parent >= 0).forEach(continued::set);
        Set<IntBuffer> settled = continued.stream().mapToObj(i -> IntBuffer.wrap(all.get(i).turn().promptIds()))
                .collect(Collectors.toSet());
        Map<Integer, Row> rows = new LinkedHashMap<>(); // by the last call
        for (int i = 0; i < all.size(); i++) {
            Rollout turn = all.get(i).turn();
            if (!continued.get(i) && settled.contains(IntBuffer.wrap(turn.promptIds()))) { continue; }
            Row former = rows.remove(parents[i]);
            Row row = former == null ? new Row(turn.promptIds()) : former;
            row.add(turn);
            rows.put(i, row);
        }
        return rows.values().stream().map(row -> row.rollout(task, sample, text)).toList();
    }

    /** A prompt with replies and the tokens between them. */
    private static final class Row {
        private final int[] prompt;
        private final List<Rollout> turns = new ArrayList<>();
        private final List<Integer> observed = new ArrayList<>();
        private int[] completion = new int[0];

        Row(int[] prompt) { this.prompt = prompt; }

        void add(Rollout turn) {
            int known = prompt.length + completion.length;
            int added = turn.promptIds().length - known;
            if (added > 0) { observed.addAll(List.of(completion.length, completion.length + added)); }
            completion = Recording.joined(completion, Arrays.copyOfRange(turn.promptIds(), known, known + added),
                    turn.completionIds());
            turns.add(turn);
        }

        Rollout rollout(int task, int sample, TokenText text) {
            List<TokenSet> supports = turns.stream().flatMap(turn -> turn.supports().stream()).toList();
            return new Rollout(task, sample, prompt, completion, numbers(Rollout::logProbs),
                    numbers(Rollout::policyLogProbs), supports, turns.getLast().stop(),
                    Optional.of(text.text(completion)), observed.stream().mapToInt(place -> place).toArray(),
                    Recording.joined(turns.stream().map(Rollout::versions).toArray(int[][]::new)));
        }

        private float[] numbers(Function<Rollout, float[]> values) {
            FloatBuffer all = FloatBuffer.allocate(turns.stream().mapToInt(turn -> values.apply(turn).length).sum());
            turns.forEach(turn -> all.put(values.apply(turn)));
            return all.array();
        }
    }

    static int[] joined(int[]... parts) { return Arrays.stream(parts).flatMapToInt(Arrays::stream).toArray(); }
}
