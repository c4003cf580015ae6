package dev.hone.cli;

import module java.base;

import dev.hone.config.io.Threads;
import dev.hone.pipeline.io.TextGenerator;
import dev.hone.rollout.Conversation;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.pick.BestOf;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Passage;
import dev.hone.text.encode.PromptDefaults;
import dev.hone.text.encode.PromptEncoder;
import dev.hone.text.template.ReplyParts;

/** A chat with a local model. Answers are printed as they are generated; Ctrl-C ends the answer, not the chat. */
public final class Chat extends Dialogue implements AutoCloseable {
    private static final int ROOM = 16;

    private final TextGenerator generator;
    private final Terminal terminal;
    private final PromptEncoder encoder;
    private final RolloutEngine engine;
    private final Optional<BestOf> bestOf;
    /** The last prompt with its answer. It stays open, so that the next prompt can reuse its cached keys and values. */
    private Optional<Conversation> last = Optional.empty();
    private int asked;
    /** How often the user has asked for another answer to the last question. */
    private int retries;
    private boolean retrying;
    private GenerationConfig config;

    /** @param bestOf picks each answer */
    public Chat(TextGenerator generator, Optional<String> system, Optional<BestOf> bestOf, Terminal terminal) {
        super(system);
        this.bestOf = bestOf.filter(picks -> picks.candidates() > 1);
        this.generator = generator;
        this.terminal = terminal;
        this.encoder = generator.prompts();
        this.engine = generator.engine();
        this.config = generator.config();
    }

    @Override
    public void temperature(double value) { config = config.withSampling(config.sampling().withTemperature(value)); }

    @Override public void topP(double value) { config = config.withSampling(config.sampling().withTopP(value)); }

    @Override public Optional<Integer> retry() {
        if (config.sampling().greedy() && bestOf.isEmpty()) {
            terminal.note("(at temperature 0 the reply stays the same: try /temperature 0.8 first)");
        }
        retrying = true;
        return super.retry();
    }

    @Override Message reply(BooleanSupplier stopped) {
        retries = retrying ? retries + 1 : 0;
        retrying = false;
        int[] ids = fitting();
        ReplyStream stream = new ReplyStream(generator.model().tokenizer(), config.stop(), terminal, stopped);
        return bestOf.filter(picks -> picks.appliesTo(new Passage.Dialogue(prompt())))
                .map(picks -> pick(picks, ids, stream, stopped)).orElseGet(() -> write(ids, stream));
    }

    /** Prints the best candidate. The first try has the random numbers of a server's request. */
    private Message pick(BestOf picks, int[] ids, ReplyStream stream, BooleanSupplier stopped) {
        List<Conversation> candidates = new ArrayList<>();
        List<CompletableFuture<Rollout>> replies = new ArrayList<>();
        try {
            for (int i = 0; i < picks.candidates(); i++) {
                candidates.add(engine.converse(ids, new DrawKey(retries, i, 0)));
                replies.add(candidates.getLast().reply(config.withSampling(BestOf.sampling(config.sampling(), i)),
                        stream.silent()));
            }
            engine.drive(() -> replies.stream().allMatch(Future::isDone) || stopped.getAsBoolean());
            if (!replies.stream().allMatch(Future::isDone)) { return Message.assistant(stream.stopped()); }
            List<Rollout> rollouts = replies.stream().map(Threads::await).toList();
            ReplyDecoder decoder = generator.model().text().replies();
            int best = picks.pick(
                    PromptDefaults.shown(new Passage.Dialogue(prompt()), generator.model().text().template()),
                    rollouts.stream().map(rollout -> BestOf.Candidate.of(rollout, decoder)).toList());
            close();
            last = Optional.of(candidates.remove(best));
            return message(rollouts.get(best), stream.finish(rollouts.get(best)));
        } finally {
            candidates.forEach(Conversation::close);
        }
    }

    private Message message(Rollout rollout, String printed) {
        if (!encoder.isChat()) { return Message.assistant(printed); }
        // the template decides whether later prompts contain the reasoning
        ReplyParts parts = generator.model().text().replies().read(rollout);
        return Message.assistant(parts.text()).withReasoning(parts.reasoning());
    }

    private Message write(int[] ids, ReplyStream stream) {
        // each prompt has its own number, so that a repeated question can have another answer
        Conversation next = engine.converse(ids, DrawKey.of(asked++));
        try {
            CompletableFuture<Rollout> reply = next.reply(config, stream);
            String printed = stream.print(engine, reply);
            return reply.isCancelled() ? Message.assistant(printed) : message(reply.resultNow(), printed);
        } finally {
            close();
            last = Optional.of(next);
        }
    }

    /** Frees the memory of the last conversation. */
    @Override public void close() { last.ifPresent(Conversation::close); }

    /** Encodes the prompt. Drops the oldest turns if the prompt and an answer exceed the model's positions. */
    private int[] fitting() {
        int positions = generator.model().positions();
        int room = Math.min(generator.config().maxNewTokens(), ROOM);
        int[] ids = encoded();
        int forgotten = 0;
        for (; ids.length + room > positions && turns.size() > 1; forgotten++) {
            do { turns.removeFirst(); } while (turns.size() > 1 && turns.getFirst().role() != Role.USER);
            ids = encoded();
        }
        if (forgotten > 0) {
            String oldest = forgotten == 1 ? "the oldest question is" : "the oldest " + forgotten + " questions are";
            terminal.note("(the chat is longer than the model's " + positions + " tokens: " + oldest + " forgotten)");
        }
        return ids;
    }

    private int[] encoded() { return encoder.encode(prompt()); }

    private List<Message> prompt() { return encoder.isChat() ? messages() : List.of(turns.getLast()); }
}
