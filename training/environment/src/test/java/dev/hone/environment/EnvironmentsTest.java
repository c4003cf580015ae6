package dev.hone.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import module java.base;
import dev.hone.reward.Score;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.text.Message;
import dev.hone.text.RowTexts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All kinds of environments that a setting can name. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class EnvironmentsTest {
    @TempDir
    Path folder;

    private static Task task(Map<String, String> columns, Object... tools) {
        return new Task(0, List.of(Message.user("Go")), List.of(tools), new int[]{1}, columns, Map.of());
    }

    @Test
    void aJavaFileIsCompiledWithItsParameterNames() throws Exception {
        Path file = Files.writeString(folder.resolve("Stock.java"), """
                class Stock {
                    enum Unit { PIECE, BOX }
                    private int bolts;
                    private final int wanted;
                    public Stock(int wanted) { this.wanted = wanted; }
                    @Tool("Adds bolts") public int add(int count, Unit unit, Optional<List<String>> notes) {
                        return bolts += unit == Unit.BOX ? 10 * count : count;
                    }
                    @Reward public double near(String reply) { return reply.length(); }
                    @Reward public boolean full() { return bolts == wanted; }
                }
                """);
        try (Environment stock = Environments.named(file.toString()).create(task(Map.of("wanted", "21")), 1)) {
            ToolSpec add = stock.tools().getFirst();
            assertThat(add.description()).isEqualTo("Adds bolts");
            assertThat(ArgType.text(add.parameters()))
                    .isEqualTo("{\"type\":\"object\",\"properties\":{\"count\":{\"type\":"
                            + "\"integer\"},\"unit\":{\"type\":\"string\",\"enum\":[\"PIECE\",\"BOX\"]},\"notes\":{\"type\":\"array\","
                            + "\"items\":{\"type\":\"string\"}}},\"required\":[\"count\",\"unit\"]}");
            stock.call(new ToolCall("add", Map.of("count", 2, "unit", "BOX")));
            assertThat(
                    stock.call(new ToolCall("add", Map.of("count", 1, "unit", "PIECE", "notes", List.of("x")))).text())
                    .isEqualTo("21");
            stock.reply("ok");
            assertThat(stock.reward()).contains(Score.of(3));
            assertThat(stock.metrics()).isEqualTo(Map.of("environment/near", 2.0, "environment/full", 1.0));
        }
        Files.writeString(file, "class Stock { int x = ; }");
        assertThatThrownBy(() -> Environments.named(file.toString())).hasMessageContaining("does not compile")
                .hasMessageContaining("illegal start of expression");
    }

    @ParameterizedTest
    @ValueSource(strings = {"com.example.Missing, there is no class", "java.lang.String, no method with @Tool",
            "Missing.java, cannot read", "http://localhost, write mcp:http", "mcp:, names no server"})
    void mistakesAreExplained(String line) {
        String[] parts = line.split(", ");
        assertThatThrownBy(() -> Environments.named(parts[0])).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(parts[1]);
    }

    @Test
    void expectedCallsComeFromTheData() throws Exception {
        Map<String, String> columns = Map.of("answers",
                "[{\"name\": \"f\", \"arguments\": {\"x\": 5, \"y\": [1, null]}},"
                        + " {\"name\": \"g\", \"arguments\": \"{}\"}]");
        Task task = task(columns, Map.of("name", "f"));
        EnvironmentFactory tools = Environments.named("tools");
        Environment right = tools.create(task, 0);
        assertThat(right.call(new ToolCall("g", Map.of())).done()).isFalse();
        assertThat(right.call(new ToolCall("f", Map.of("x", 5.0, "y", Arrays.asList(1, null)))).done()).isTrue();
        assertThat(right.reward()).contains(Score.of(true));
        Environment wrong = tools.create(task, 0);
        assertThat(wrong.call(new ToolCall("f", Map.of("x", 6))).done()).isTrue();
        assertThat(wrong.reward()).contains(Score.of(false));
        assertThatThrownBy(() -> tools.create(task(columns), 0)).hasMessageContaining("no tools");
        assertThatThrownBy(() -> tools.create(task(Map.of("answers", "5 + 5"), Map.of("name", "f")), 0))
                .hasMessageContaining("is not JSON");
    }

    @Test
    void anOpenEnvServerGivesToolsAndRewards() throws Exception {
        String address;
        try (SmallOpenEnvServer server = new SmallOpenEnvServer()) {
            address = server.address();
            EnvironmentFactory factory = Environments.named(address);
            Environment counter = factory.create(task(Map.of()), 7);
            assertThat(counter.open()).containsExactly(Message.user("The counter is 0."));
            assertThat(counter.tools()).extracting(ToolSpec::name).containsExactly("add");
            CompletableFuture<Environment> next = CompletableFuture.supplyAsync(() -> {
                try {
                    return factory.create(task(Map.of()), 7);
                } catch (Exception failed) {
                    throw new CompletionException(failed);
                }
            });
            assertThat(counter.call(new ToolCall("add", Map.of("number", 2)))).isEqualTo(Observation.of("2"));
            assertThat(counter.call(new ToolCall("add", Map.of("number", 3)))).isEqualTo(new Observation("5", true));
            assertThat(counter.reward()).contains(Score.of(1));
            await().atMost(Duration.ofMinutes(1)).until(() -> server.refused.get() > 0 || next.isDone());
            counter.close();
            next.get(1, TimeUnit.MINUTES).close();
        }
        assertThatThrownBy(() -> Environments.named(address).create(task(Map.of()), 7)) // the server is closed now
                .hasMessageContaining("no connection to " + address);
    }

    /** The server gets the row, and the reply as an action of its schema. */
    @Test
    void anOpenEnvServerReadsRowsAndReplies() throws Exception {
        try (SmallOpenEnvServer server = new SmallOpenEnvServer();
                Environment counter = Environments.named(server.address()).create(task(Map.of("level", "3")), 7)) {
            assertThat(server.reset).contains("\"level\":\"3\"").contains("\"seed\":7");
            assertThat(counter.reply("four").done()).isTrue();
            assertThat(counter.reward()).contains(Score.of(4));
        }
    }

    @Test
    void episodesWaitForAFullOpenEnvServer() throws Exception {
        try (SmallOpenEnvServer server = new SmallOpenEnvServer();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            EnvironmentFactory factory = Environments.named(server.address());
            Callable<Optional<Score>> episode = () -> {
                try (Environment counter = factory.create(task(Map.of()), 7)) {
                    counter.reply("four");
                    return counter.reward();
                }
            };
            for (Future<Optional<Score>> each : threads.invokeAll(Collections.nCopies(16, episode), 2,
                    TimeUnit.MINUTES)) {
                assertThat(each.get()).contains(Score.of(4));
            }
        }
    }

    @Test
    void anInvalidActionIsExplainedAndEarnsNothing() throws Exception {
        try (SmallOpenEnvServer server = new SmallOpenEnvServer()) {
            server.columns = true;
            EnvironmentFactory factory = Environments.named(server.address());
            for (String valid : List.of("3", "{\"column\": 3}", "```json\n{\"column\": 3}\n```")) {
                try (Environment game = factory.create(task(Map.of()), 7)) {
                    assertThat(game.reply("I choose 3")).isEqualTo(
                            Observation.of("{\"error\":\"Invalid message; column: Input should be a valid integer\"}"));
                    assertThat(game.reward()).contains(Score.of(0));
                    assertThat(game.reply(valid).done()).isTrue();
                    assertThat(game.reward()).contains(Score.of(3));
                }
            }
        }
    }

    @Test
    void resetGetsTheTypesAndTheSeedOfTheRow() throws Exception {
        Map<String, String> row = new RowTexts(
                Map.of("size", "5", "code", "5", "rules", "{\"hard\":true}", "seed", "11"),
                Set.of("size", "rules"));
        try (SmallOpenEnvServer server = new SmallOpenEnvServer();
                Environment _ = Environments.named(server.address()).create(task(row), 7)) {
            assertThat(server.reset).contains("\"size\":5", "\"code\":\"5\"", "\"rules\":{\"hard\":true}",
                    "\"seed\":11");
        }
    }
}
