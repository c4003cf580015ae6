package dev.hone;

import static dev.hone.Tiny.MODEL;
import static dev.hone.Tiny.steps;
import static dev.hone.Tiny.weights;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.Tiny.Order;
import dev.hone.environment.Reward;
import dev.hone.environment.Tool;
import dev.hone.eval.Evaluation;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rows from collections, streams and queries. */
@Tag("slow")
class ProgramDataTest {
    @TempDir
    Path folder;

    private record Ticket(String userInput, Optional<String> context, String answer) {}

    @Test
    void streamRecordsAndQueryTrainLikeAFile() throws IOException, SQLException {
        Path file = Files.write(folder.resolve("rows.jsonl"), Tiny.orders(12).stream()
                .map(order -> "{\"prompt\": \"%s\", \"completion\": \"%s\"}".formatted(order.question(), order.item()))
                .toList());
        Path expected = weights(sft("file").data(file).run());
        assertThat(weights(sft("stream").data(Tiny.demonstrations(12).parallel()).run()))
                .hasSameBinaryContentAs(expected);
        assertThat(weights(sft("records").records(Tiny.orders(12).stream()
                .map(order -> new Ticket(order.question(), Optional.empty(), order.item()))).run()))
                .hasSameBinaryContentAs(expected);
        try (Connection database = database()) {
            assertThat(weights(sft("query").data(Query.of(database, "select 'Where is order ' || id || '?' as QUESTION,"
                    + " item as ANSWER from orders where id < ? order by id", 12)).run()))
                    .hasSameBinaryContentAs(expected);
        }
    }

    @Test
    void eachTypeOfRowTrainsItsMethods() {
        List<Order> orders = Tiny.orders(8);
        List<Preference> pairs = orders.stream().map(order -> Preference.of(order.question(), order.item(), "no"))
                .toList();
        assertThat(steps(1, Hone.dpo(MODEL), folder.resolve("dpo")).data(pairs).evalData(pairs.stream().limit(2)).run()
                .metrics()).containsKeys("rewards/margins", "eval_loss");
        assertThat(steps(1, Hone.reward(MODEL), folder.resolve("reward")).data(pairs).run().metrics())
                .containsKey("accuracy");
        assertThat(steps(1, Hone.kto(MODEL), folder.resolve("kto")).data(orders.stream()
                .map(order -> LabelledAnswer.of(order.question(), order.item(), order.id() % 2 == 0))).run().metrics())
                .containsKeys("rewards/chosen", "rewards/rejected");
        assertThat(steps(1, Hone.rewardRanked(MODEL), folder.resolve("ranked")).data(orders.stream()
                .map(order -> Ranking.of(order.question(), order.item(), "soon", "no"))).run().metric("loss"))
                .isPositive();
        List<ScoredAnswer> scored = orders.stream()
                .map(order -> ScoredAnswer.of(order.question(), order.item(), order.id())).toList();
        assertThat(steps(1, Hone.rewardRegression(MODEL), folder.resolve("scores")).data(scored).run()
                .metric("mean_absolute_error")).isPositive();
        assertThat(steps(1, Hone.ilql(MODEL), folder.resolve("ilql")).data(scored).run().metric("loss")).isPositive();
    }

    @Test
    void aRewardGetsTheObjectOfItsRowAlsoAfterAResume() {
        List<Order> orders = Tiny.orders(8);
        Set<Order> seen = Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));
        Function<String, Builders.Grpo<Order>> grpo = out -> steps(3, Hone.grpo(MODEL), folder.resolve(out))
                .maxCompletionLength(6).numGenerations(4).prompts(orders.stream().limit(6), Order::question)
                .evalPrompts(orders.subList(6, 8)).history(order -> List.of(Message.system("Be brief.")))
                .column("context", Order::item).reward((order, reply) -> {
                    seen.add(order);
                    boolean sameMessages = reply.input().messages()
                            .equals(List.of(Message.system("Be brief."), Message.user(order.question())));
                    return sameMessages && order.item().equals(reply.input().facts().get("context")) ? 1 : 0;
                }).reward("short", 0.1, (order, reply) -> -reply.text().length()).loadBestModelAtEnd(false);
        Trained whole = grpo.apply("whole").run();
        assertThat(seen).containsExactlyInAnyOrderElementsOf(orders).allMatch(order -> order == orders.get(order.id()));
        assertThat(whole.metric("rewards/custom/mean")).isEqualTo(1);

        Builders.Grpo<Order> parts = grpo.apply("parts");
        assertThat(parts.stopAt(1).run().end()).isEqualTo(Trained.End.STOPPED);
        assertThat(weights(parts.stopAt(0).resume(true).run())).hasSameBinaryContentAs(weights(whole));
    }

    /** An environment for one order. */
    public record Desk(Order order) {
        @Tool("The item of the order")
        public String item() { return order.item(); }

        @Reward
        public double score(String reply) { return order.id(); }
    }

    @Test
    void anEnvironmentGetsTheObjectOfAQuery() throws SQLException {
        try (Connection database = database()) {
            Stream<Order> orders = Query.of(database, "select id, item from orders where id = 7")
                    .map(row -> new Order(row.getInt(1), row.getString(2)));
            assertThat(steps(1, Hone.ppo(MODEL), folder).maxCompletionLength(4).prompts(orders, Order::question)
                    .environment(Desk::new).run().metric("reward")).isEqualTo(7);
        }
    }

    @Test
    void aConnectionOfADataSourceIsClosedEvenIfNotAllRowsAreRead() throws SQLException {
        Connection database = database();
        DataSource source = (DataSource) java.lang.reflect.Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{DataSource.class}, (proxy, method, arguments) -> database);
        Stream<String> items = Query.of(source, "select item from orders order by id").map(row -> row.getString(1));
        assertThat(items.limit(2).toList()).containsExactly("item 0", "item 1");
        assertThat(database.isClosed()).isTrue();
    }

    @Test
    void theNextStageContinuesAnAdapter() {
        Trained sft = sft("sft").data(Tiny.demonstrations(8)).lora(lora -> lora.rank(4)).run();
        Trained dpo = steps(1, Hone.dpo(sft), folder.resolve("dpo")).data(List.of(Preference.of("a", "b", "c"))).run();
        assertThat(dpo.model().resolve("adapter_config.json")).content().containsPattern("\"r\" ?: ?4");
    }

    @Test
    void otherRowsDoNotResumeARun() {
        sft("run").data(Tiny.demonstrations(12)).stopAt(1).run();
        assertThatThrownBy(() -> sft("run").data(Tiny.demonstrations(13)).resume(true).run())
                .hasMessageContaining("13 rows");
        assertThat(sft("run").data(Tiny.demonstrations(12)).resume(true).run().end()).isEqualTo(Trained.End.FINISHED);
        assertThat(folder.resolve("run/rows").toFile().list()).hasSize(1);
    }

    @Test
    void evaluatesAgainstAnotherModel() {
        List<Demonstration> rows = Tiny.orders(8).stream().map(order -> Demonstration.of(order.question(), "no"))
                .toList();
        Trained trained = sft("run").data(rows).maxSteps(60).run();
        Evaluation.Result result = Hone.evaluate(trained).against(MODEL).questions(rows).chatTemplate("chatml")
                .maxCompletionLength(4).run();
        assertThat(result.score("exact_match").value()).isEqualTo(1);
        assertThat(result.score("exact_match").other().orElseThrow().value()).isZero();
        assertThat(trained.folder().resolve("evaluation/report.html")).isNotEmptyFile();
        assertThat(Hone.evaluate(trained).questions(Tiny.orders(4), Order::question).maxCompletionLength(4)
                .check("id", (order, reply) -> reply.text().equals("no") ? order.id() : 0).run().score("id").value())
                .isEqualTo(1.5);
    }

    @Test
    void aBadRowIsNamed() throws SQLException {
        AtomicBoolean closed = new AtomicBoolean();
        RuntimeException failure = new UncheckedIOException(new IOException("connection lost"));
        Builders.Sft halfway = sft("bad").data(IntStream.rangeClosed(1, 9).mapToObj(row -> {
            if (row == 5) { throw failure; }
            return Demonstration.of("a", "b");
        }).onClose(() -> closed.set(true)));
        assertThatThrownBy(halfway::run).isInstanceOf(DataException.class).hasCause(failure)
                .hasMessageContainingAll("data, row 5", "connection lost");
        assertThat(closed).isTrue();
        assertThat(folder.resolve("bad/rows")).isEmptyDirectory();
        assertThatIllegalStateException().isThrownBy(halfway::run).withMessageContaining("Give a new stream");

        assertRefused(sft("bad").data(Stream.of("a", null).map(answer -> Demonstration.of("q", answer))),
                "data, row 2", "completion is null");
        assertRefused(sft("bad").data(Arrays.asList(Demonstration.of("a", "b"), null)), "row 2", "the row is null");
        assertRefused(sft("bad").records(List.of(new Ticket(null, Optional.empty(), "a"))), "row 1",
                "user_input is null");
        assertRefused(sft("bad").data(List.of()), "data has no rows");
        assertRefused(steps(1, Hone.grpo(MODEL), folder).prompts(Tiny.orders(3), Order::question)
                .column("answer", order -> order.id() == 2 ? null : "a"), "row 3", "answer is null");
        try (Connection database = database()) {
            assertRefused(sft("bad").data(Query.of(database, "select nonsense")), "select nonsense");
            assertRefused(
                    sft("bad").data(Query.of(database, "select 'a' as prompt, nullif(item, 'item 3') as completion"
                            + " from orders order by id")),
                    "line 4", "completion", "null");
        }
    }

    @Test
    void aRewardOfObjectsNeedsObjects() {
        Builders.Grpo<Order> grpo = steps(1, Hone.grpo(MODEL), folder).prompts(Tiny.orders(3), Order::question)
                .reward((order, reply) -> order.id());
        assertThatIllegalStateException().isThrownBy(() -> grpo.prompts(List.of("a"), text -> text));
        assertThatIllegalStateException().isThrownBy(grpo.evalData("held.jsonl")::run)
                .withMessageContaining("evalPrompts");
    }

    private static void assertRefused(TrainingBuilder<?> builder, String... words) {
        assertThatThrownBy(builder::run).isInstanceOf(DataException.class).hasMessageContainingAll(words);
    }

    private Builders.Sft sft(String out) { return steps(2, Hone.sft(MODEL), folder.resolve(out)); }

    private static Connection database() throws SQLException {
        Connection database = DriverManager.getConnection("jdbc:duckdb:");
        try (Statement statement = database.createStatement()) {
            statement.execute("create table orders as select range as id, 'item ' || range as item from range(20)");
        }
        return database;
    }
}
