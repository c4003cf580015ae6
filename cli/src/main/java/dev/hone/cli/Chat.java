package dev.hone.cli;

import module java.base;
import dev.hone.pipeline.io.TextGenerator;
import dev.hone.rollout.Conversation;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.encode.PromptEncoder;
import dev.hone.text.template.ReplyParts;

/** A chat with a local model. Answers are printed as they are generated; Ctrl-C ends the answer, not the chat. */
public final class Chat extends Dialogue implements AutoCloseable {
    private static final int ROOM = 16;

    private final TextGenerator generator;
    private final Terminal terminal;
    private final PromptEncoder encoder;
    private final RolloutEngine engine;
    /** The last prompt with its answer. It stays open, so that the next prompt can reuse its cached keys and values. */
    private Optional<Conversation> last = Optional.empty();
    private int asked;
    private GenerationConfig config;

    public Chat(TextGenerator generator, Optional<String> system, Terminal terminal) {
        super(system);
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
        if (config.sampling().greedy()) {
            terminal.note("(at temperature 0 the reply stays the same: try /temperature 0.8 first)");
        }
        return super.retry();
    }

    @Override Message reply(BooleanSupplier stopped) {
        return write(fitting(), new ReplyStream(generator.model().tokenizer(), generator.config().stop(), terminal,
                stopped));
    }

    private Message write(int[] ids, ReplyStream stream) {
        // each prompt has its own number, so that a repeated question can have another answer
        Conversation next = engine.converse(ids, DrawKey.of(asked++));
        try {
            CompletableFuture<Rollout> reply = next.reply(config, stream);
            String printed = stream.print(engine, reply);
            if (reply.isCancelled() || !encoder.isChat()) { return Message.assistant(printed); }
            // the template decides whether later prompts contain the reasoning
            ReplyParts parts = generator.model().text().replies().read(reply.resultNow());
            return Message.assistant(parts.text()).withReasoning(parts.reasoning());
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

    private int[] encoded() { return encoder.encode(encoder.isChat() ? messages() : List.of(turns.getLast())); }
}
