package dev.hone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.text.DataException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class TypedTaskTest {
    enum Team {
        BILL, BILLING, SHIP
    }

    sealed interface Action {}

    record Route(Team team, Optional<String> order, Optional<String> city) implements Action {}

    record Close(boolean spam) implements Action {}

    record Ticket(String text, Action action, Team team) {}

    private static final List<Ticket> TICKETS = List.of(
            new Ticket("Rome lacks A7", new Route(Team.SHIP, Optional.of("A7"), Optional.of("Rome")), Team.SHIP),
            new Ticket("I paid twice", new Route(Team.BILLING, Optional.empty(), Optional.empty()), Team.BILLING),
            new Ticket("Win money now!", new Close(true), Team.BILL));

    @TempDir
    Path folder;

    @Test
    void learnsTheRecordsOfASealedInterface() {
        Trained tuned = Tiny.steps(150, Hone.train(Tiny.MODEL), folder).examples(TICKETS, Ticket::text, Ticket::action)
                .run();
        Evaluated result = Hone.evaluate(tuned).examples(TICKETS, Ticket::text,
                ticket -> ticket.action() instanceof Close ? new Close(false) : ticket.action()).results();
        assertThat(result.fields()).containsEntry("type", 1.0).containsEntry("city", 1.0).containsEntry("spam", 0.0);
        assertThat(result.toString()).contains("accuracy 0.667", "1 × spam: true instead of false");
        Map<String, Double> metrics = new ConcurrentHashMap<>();
        var grpo = Tiny.steps(1, Hone.grpo(tuned), folder.resolve("grpo"))
                .prompts(List.of(TICKETS.getLast()), Ticket::text)
                .expected(_ -> new Close(false)).temperature(0.1).maxCompletionLength(80)
                .onProgress(now -> metrics.putAll(now.metrics()));
        assertThatThrownBy(grpo::run).hasMessageContaining("the same reward");
        assertThat(metrics).containsEntry("reward", 0.5); // the type is right, and spam is wrong
        try (var model = Hone.open(tuned)) {
            for (Ticket ticket : TICKETS) {
                assertThat(model.answer(ticket.text(), Action.class)).isEqualTo(ticket.action());
            }
        }
    }

    @Test
    void evaluatesEachFieldUnderTheConstraint() {
        Evaluated result = Hone.evaluate(Tiny.MODEL).chatTemplate("chatml").examples(TICKETS, _ -> "Hi", Ticket::team)
                .out(folder).results();
        assertThat(result.score("accuracy")).isCloseTo(1.0 / 3, within(1e-9)); // one constant for all three
        assertThat(result.confusions()).hasSize(2);
    }

    @Test
    void trainsAClassifierOnASortedTable() throws IOException {
        Path table = Files.writeString(folder.resolve("rows.csv"), "id,Text,Category\n" + IntStream.range(0, 60)
                .mapToObj(i -> i + (i < 30
                        ? "," + i + " paid,billing"
                        : "," + i + " lost parcel," + (i < 50 ? "ship" : "Ship ")))
                .collect(Collectors.joining("\n")));
        Trained run = Tiny.steps(30, Hone.rewardBins(Tiny.MODEL), folder.resolve("run")).lora().data(table)
                .evalSplit(30).run();
        Evaluated result = Hone.evaluate(run).questions(table).results();
        assertThat(result.fields()).containsExactly(Map.entry("answer", 1.0));
        assertThat(result.details().after().get("calibration_error")).isBetween(0.001, 0.1);
        try (Classifier classifier = Hone.classifier(run.model())) {
            assertThat(classifier.classes()).containsExactly("billing", "ship");
            assertThat(classifier.answer("7 paid", Team.class)).isEqualTo(Team.BILLING);
            assertThat(classifier.probabilities("long ".repeat(5000), Team.class)).containsEntry(Team.BILL, 0.0);
        }
        assertThat(Hone.evaluate(run).examples(List.of("7 paid"), text -> text, _ -> "billing").results()
                .score("accuracy")).isEqualTo(1);
        Files.writeString(table, "text,label\na,x\nb,\nc,y\n");
        assertThatThrownBy(Hone.rewardBins(Tiny.MODEL).data(table).out(folder.resolve("bad"))::run)
                .hasMessageContainingAll("rows.csv", "no label");
    }

    @Test
    void givesTheProbabilityOfEachConstant() {
        Trained tuned = Hone.train(Tiny.MODEL).learningRate(1e-2).maxSteps(100).samples(0).out(folder)
                .examples(TICKETS, Ticket::text, Ticket::team)
                .run();
        try (var model = Hone.open(tuned)) {
            for (Ticket ticket : TICKETS) {
                SequencedMap<Team, Double> found = model.probabilities(ticket.text(), Team.class);
                assertThat(found.firstEntry().getKey()).isEqualTo(ticket.team())
                        .isEqualTo(model.answer(ticket.text(), Team.class));
                assertThat(found.values().stream().mapToDouble(share -> share).sum()).isCloseTo(1, within(1e-9));
            }
        }
    }

    /** An untrained model rarely closes a string. A note with empty strings would fit the limit. */
    @Test
    void anAnswerThatDoesNotEndIsRefusedInsteadOfShortened() {
        record Note(String a, String b, String c, List<String> d) {}
        record Day(LocalDate day, boolean free) {}
        Trained barely = Tiny.steps(1, Hone.sft(Tiny.MODEL), folder).data(Tiny.demonstrations(2)).run();
        try (var model = Hone.open(barely)) {
            ChatRequest request = ChatRequest.of("Hi")
                    .with(ReplyOptions.DEFAULT.withTemperature(1).withSeed(1).withMaxTokens(60));
            assertThat(model.answer(request, Day.class).day()).isNotNull();
            assertThatThrownBy(() -> model.answer(request, Note.class)).isInstanceOf(DataException.class)
                    .hasMessageContainingAll("did not end", "withMaxTokens");
        }
    }

    @Test
    void refusesATypeBeforeItOpensTheModel() {
        record Node(Object value, List<Node> children) {}
        assertThatThrownBy(
                Hone.train("nowhere").examples(TICKETS, ticket -> ticket.text(), _ -> new Node(1, List.of()))
                        .out(folder)::run)
                .isInstanceOf(ConfigException.class).hasMessageContainingAll("Node.value", "Node.children");
    }
}
