package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.Token;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.StopReason;
import dev.hone.text.tokenizer.HubTokenizer;
import org.junit.jupiter.api.Test;

class ReplyStreamTest {
    private final HubTokenizer tokenizer = HubTokenizer.load(Cli.MODEL);
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final Terminal terminal = Terminal.of(new ByteArrayInputStream(new byte[0]),
            new PrintStream(out, true, StandardCharsets.UTF_8), System.err);

    private String printed() { return out.toString(StandardCharsets.UTF_8); }

    private static Rollout rollout(String text, StopReason stop) {
        return new Rollout(0, 0, new int[]{1}, new int[]{1}, new float[]{0},
                new float[]{0}, List.of(), stop, Optional.of(text));
    }

    @Test
    void textThatMayBeginAStopTextWaitsUntilItIsClear() {
        StoppingCriteria stop = new StoppingCriteria(Set.of(), List.of("###"));
        ReplyStream stream = new ReplyStream(tokenizer, stop, terminal, () -> false);
        for (int id : tokenizer.encode("a # b ##")) { stream.onToken(token(id)); }
        assertThat(printed()).isEqualTo("a # b ");
        stream.finish(rollout("a # b ", StopReason.STOP_STRING));
        assertThat(printed()).isEqualTo("a # b " + System.lineSeparator());
    }

    @Test
    void endTokensAreNotShownAndHeldTextComesAtTheEnd() {
        int eos = tokenizer.vocabulary().eos().orElseThrow();
        ReplyStream stream = new ReplyStream(tokenizer, new StoppingCriteria(Set.of(eos), List.of("bc")), terminal,
                () -> false);
        for (int id : tokenizer.encode("a b")) { stream.onToken(token(id)); }
        stream.onToken(token(eos));
        assertThat(printed()).isEqualTo("a ");
        stream.finish(rollout("a b", StopReason.END_TOKEN));
        assertThat(printed()).isEqualTo("a b" + System.lineSeparator());
    }

    @Test
    void whatTheModelsOwnLimitCutIsTold() {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal told = Terminal.of(new ByteArrayInputStream(new byte[0]), new PrintStream(out, true,
                StandardCharsets.UTF_8), new PrintStream(err, true, StandardCharsets.UTF_8));
        ReplyStream stream = new ReplyStream(tokenizer, StoppingCriteria.NEVER, told, () -> false);
        stream.onShortened(1);
        stream.finish(rollout("ended", StopReason.END_TOKEN));
        assertThat(err.toString(StandardCharsets.UTF_8)).isEmpty();
        stream.finish(rollout("cut", StopReason.LENGTH));
        assertThat(err.toString(StandardCharsets.UTF_8)).contains("truncated: the model's context is full");
    }

    @Test
    void aUserWhoWantsNoMoreEndsItWithTheTextSoFar() {
        boolean[] stopped = {false};
        ReplyStream stream = new ReplyStream(tokenizer, StoppingCriteria.NEVER, terminal, () -> stopped[0]);
        try (Decoder model = Models.decoder(Cli.MODEL, DType.FLOAT32, Device.CPU)) {
            RolloutEngine engine = new RolloutEngine(model);
            List<Integer> heard = new ArrayList<>();
            CompletableFuture<Rollout> reply = engine.submit(new Request(tokenizer.encode("one two"),
                    new GenerationConfig(20, 1, Sampling.of(1, 3), StoppingCriteria.NEVER), DrawKey.of(0)), token -> {
                        heard.add(token.id());
                        stream.onToken(token);
                        stopped[0] = heard.size() == 4;
                    });
            String text = stream.print(engine, reply);
            assertThat(reply).isCancelled();
            assertThat(heard).hasSize(4);
            assertThat(text).isEqualTo(tokenizer.decode(heard.stream().mapToInt(id -> id).toArray()));
            assertThat(printed()).isEqualTo(text + System.lineSeparator());
        }
    }

    private static Token token(int id) { return new Token(id, 0, 0, new int[0], new float[0], 0); }
}
