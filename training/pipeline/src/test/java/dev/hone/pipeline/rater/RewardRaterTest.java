package dev.hone.pipeline.rater;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.train.run.TrainingJob;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RewardRaterTest {
    private static final int PROMPTS = 20;

    @TempDir
    Path folder;

    private final AtomicInteger calls = new AtomicInteger();
    private volatile String liked = "red";

    private boolean likes(String answer) { return calls.incrementAndGet() > 0 && answer.contains(liked); }

    /** The scores of the answers "red" and "blue" to each prompt; empty after a stop. */
    private List<List<List<Double>>> rate(Rater rater, BooleanSupplier stop) {
        calls.set(0);
        List<Rater.Group> groups = IntStream.range(0, PROMPTS).mapToObj(i -> "Say " + i)
                .map(prompt -> new Rater.Group(
                        new Sample(new Passage.Plain(prompt), List.of(), Map.of(), Map.of(), Origin.NOWHERE),
                        List.of("a", "b"),
                        Stream.of("red", "blue").map(answer -> RewardInput.text(prompt, answer, Map.of())).toList()))
                .toList();
        return rater
                .rate(groups, folder,
                        new TrainingJob.RunContext(List.of(), new PrintStream(OutputStream.nullOutputStream()), stop))
                .orElse(List.of()).stream().map(Ranking::scores).toList();
    }

    private static Rater program(RewardFunction function) { return Rater.of(Rater.PROGRAM, Optional.of(function)); }

    /** @param checking the calls that show that the rater is the same */
    private void assertFollowsItsRater(Rater rater, int checking) {
        assertThat(rate(rater, () -> false)).hasSize(PROMPTS).containsOnly(List.of(List.of(1.0, 0.0)));
        assertThat(rate(rater, () -> false)).hasSize(PROMPTS).containsOnly(List.of(List.of(1.0, 0.0)));
        assertThat(calls).hasValue(checking);
        assertThat(folder.resolve("ratings.jsonl")).content().hasLineCount(PROMPTS);

        liked = "blue";
        assertThat(rate(rater, () -> calls.get() > PROMPTS)).isEmpty();
        assertThat(rate(rater, () -> false)).hasSize(PROMPTS).containsOnly(List.of(List.of(0.0, 1.0)));
        assertThat(calls).as("four prompts were left").hasValue(checking + 2 * 4);
    }

    @Test
    void aChangedFunctionRatesAllAgain() {
        assertFollowsItsRater(program(answer -> Score.of(likes(answer.answer()))), 6);
    }

    @Test
    void aFunctionThatVariesKeepsItsRatings() {
        AtomicInteger number = new AtomicInteger();
        Rater rater = program(_ -> Score.of(number.incrementAndGet()));
        assertThat(rate(rater, () -> false)).isEqualTo(rate(rater, () -> false));
    }

    @Test
    void anotherJudgeRatesAllAgain() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                boolean good = likes(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)
                        .replaceAll(".*Say", ""));
                byte[] reply = "{\"model\": \"%s\", \"choices\": [{\"message\": {\"content\": \"Score: %d\"}}]}"
                        .formatted(liked, good ? 10 : 1).getBytes(StandardCharsets.UTF_8);
                exchange.sendResponseHeaders(200, reply.length);
                exchange.getResponseBody().write(reply);
            }
        });
        server.start();
        try {
            assertFollowsItsRater(
                    Rater.of("http://127.0.0.1:" + server.getAddress().getPort() + "/v1", Optional.empty()), 1);
        } finally {
            server.stop(0);
        }
    }
}
