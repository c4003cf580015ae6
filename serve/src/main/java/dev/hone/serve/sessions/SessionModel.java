package dev.hone.serve.sessions;

import module java.base;
import dev.hone.environment.Policy;
import dev.hone.environment.TurnWriter;
import dev.hone.rollout.Conversation;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.ReportedLogProbs;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.TokenListener;
import dev.hone.rollout.chat.ChatProtocol;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.Replies;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Penalties;
import dev.hone.rollout.sampling.TokenText;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;

/**
 * The policy as the model of one episode. The training decides how tokens are sampled. A request decides about its
 * length, stop strings, tools and schema.
 *
 * <p>If a conversation continues an earlier call, the prompt consists of the recorded tokens and the new messages.
 */
final class SessionModel implements AutoCloseable {
    /** Distance between the random draws of conversations with the same key. */
    private static final int DRAWS = 1 << 22;

    private final Rules rules;
    private final DrawKey key;
    private final Recording recording;
    private final Map<Conversation, CompletableFuture<Rollout>> conversations = new LinkedHashMap<>();
    private int begun;
    private boolean closed;

    /** The policy and settings that all episodes of a generation share. */
    record Rules(Policy policy, ChatProtocol protocol, GenerationConfig generation) {
        static Rules of(Policy policy, GenerationConfig generation) {
            Optional<ChatTemplate> template = Optional.of(policy.template());
            GenerationDefaults defaults = new GenerationDefaults(generation.sampling(), generation.stop().tokens(),
                    Optional.of(generation.maxNewTokens()));
            return new Rules(policy,
                    new ChatProtocol(policy.tokenizer(), template, defaults, policy.engine().positions()),
                    generation);
        }

        /** The rules for a row with its own variables of the chat template. */
        Rules with(Map<String, Object> variables) {
            return variables.isEmpty()
                    ? this
                    : of(new Policy(policy.engine(), policy.tokenizer(), policy.template().withVariables(variables)),
                            generation);
        }

        TokenText words() { return policy.tokenizer()::decodeWithoutSpecialTokens; }
    }

    /** A prompt left no room for a reply within the longest completion. */
    static final class FullException extends RuntimeException {}

    SessionModel(Rules rules, DrawKey key, Recording recording) {
        this.rules = rules;
        this.key = key;
        this.recording = recording;
    }

    byte[] bytes(int token) { return rules.protocol.bytes(token); }

    /** @throws FullException if the row is as long as the training allows */
    Replies ask(ChatRequest request) {
        ChatRequest limited = stopping(request);
        return rules.protocol.ask(prompt(limited), limited.options(), this::submit);
    }

    /** Adds the stop strings of the training. Removes penalties, because the training decides about sampling. */
    private ChatRequest stopping(ChatRequest request) {
        String[] strings = Stream.of(rules.generation.stop().strings(), request.options().stop()).flatMap(List::stream)
                .distinct().toArray(String[]::new);
        return request.with(request.options().withStop(strings).withPenalties(Penalties.NONE));
    }

    /** Repeats recorded answers. */
    Replies repeat(ChatRequest request, List<Recording.Call> answers) {
        ChatRequest limited = stopping(request);
        return rules.protocol.ask(prompt(limited), limited.options(), (part, listener) -> {
            Recording.Call answer = answers.get(part.key().sample());
            answer.reply().tokens().forEach(listener::onToken);
            return CompletableFuture.completedFuture(answer.turn());
        });
    }

    private ChatProtocol.Prompt prompt(ChatRequest request) {
        return recording.before(request).flatMap(call -> continued(call, request))
                .map(ids -> rules.protocol.prompt(request, ids)).orElseGet(() -> rules.protocol.prompt(request));
    }

    /** The recorded tokens with those of the new messages; empty if the template cannot add them. */
    private Optional<int[]> continued(Recording.Call call, ChatRequest request) {
        int behind = call.request().messages().size() + 1;
        List<Message> messages = request.messages();
        int[] ids = call.ids();
        List<?> tools = request.choice().kind() == ChatRequest.ToolChoice.Kind.NONE ? List.of() : request.tools();
        ConversationRenderer renderer = ConversationRenderer.ofTexts(rules.policy.template()).withTools(tools)
                .withVariables(request.variables());
        TurnWriter writer = new TurnWriter(rules.policy.tokenizer().vocabulary(), renderer, rules.protocol::encode,
                rules.generation.stop().tokens());
        try {
            return Optional.of(Recording.joined(ids, writer.between(messages.subList(0, behind),
                    messages.subList(behind, messages.size()), ids[ids.length - 1])));
        } catch (TemplateException refused) {
            return Optional.empty();
        }
    }

    private CompletableFuture<Rollout> submit(Request request, TokenListener listener) {
        GenerationConfig config = config(request);
        synchronized (conversations) {
            if (closed) { throw new CancellationException("the episode is over"); }
            if (request.reported() != ReportedLogProbs.CHOSEN) { // conversations report only the chosen tokens
                DrawKey next = new DrawKey(key.prompt(), key.sample(), DRAWS * begun++);
                return rules.policy.engine().submit(
                        new Request(request.ids(), config, next, request.reported(), Optional.empty()), listener);
            }
            Conversation conversation = conversation(request.ids());
            CompletableFuture<Rollout> reply = conversation.reply(config, listener);
            conversations.put(conversation, reply);
            return reply;
        }
    }

    /** A conversation with these tokens. It continues an earlier one, whose keys and values are cached, if possible. */
    private Conversation conversation(int[] ids) {
        Optional<Conversation> known = conversations.entrySet().stream().filter(each -> each.getValue().isDone())
                .map(Map.Entry::getKey).filter(each -> begins(each.ids(), ids))
                .max(Comparator.comparingInt(each -> each.ids().length));
        if (known.isEmpty()) {
            return rules.policy.engine().converse(ids, new DrawKey(key.prompt(), key.sample(), DRAWS * begun++));
        }
        int length = known.get().ids().length;
        if (length < ids.length) { known.get().append(Arrays.copyOfRange(ids, length, ids.length)); }
        return known.get();
    }

    private static boolean begins(int[] first, int[] ids) {
        return first.length <= ids.length && Arrays.equals(first, 0, first.length, ids, 0, first.length);
    }

    private GenerationConfig config(Request request) {
        GenerationConfig training = rules.generation;
        GenerationConfig asked = request.generation();
        int room = training.maxNewTokens() - (request.ids().length - recording.start(request.ids()));
        if (room < 1) { throw new FullException(); }
        int length = Math.min(room, asked.maxNewTokens());
        LogitsProcessor constraint = asked.support().constraint();
        AllowedTokens support = constraint == LogitsProcessor.NONE
                ? training.support()
                : training.support().withConstraint(constraint);
        Set<Integer> ends = Stream.of(training, asked).flatMap(each -> each.stop().tokens().stream())
                .collect(Collectors.toSet());
        StoppingCriteria stop = new StoppingCriteria(ends, asked.stop().strings(), asked.stop().replies());
        return new GenerationConfig(length, 1, training.sampling(), stop,
                support.withMinNewTokens(Math.min(support.minNewTokens(), length)),
                Math.min(training.shortestLimit(), length));
    }

    /** Cancels running replies and frees their memory. */
    @Override public void close() {
        synchronized (conversations) {
            closed = true;
            conversations.keySet().forEach(Conversation::close);
            conversations.clear();
        }
    }
}
