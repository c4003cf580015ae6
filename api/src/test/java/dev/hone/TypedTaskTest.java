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
        try (var model = Hone.open(tuned)) {
            for (Ticket ticket : TICKETS) {
                assertThat(model.answer(ticket.text(), Action.class)).isEqualTo(ticket.action());
            }
        }
    }

    @Test
    void givesTheProbabilityOfEachConstant() {
        Trained tuned = Tiny.steps(100, Hone.train(Tiny.MODEL), folder).examples(TICKETS, Ticket::text, Ticket::team)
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

    @Test
    void theAnswerOfAnUntrainedModelFitsTheType() {
        record Note(String text, List<Byte> marks, LocalDate day) {}
        Trained barely = Tiny.steps(1, Hone.sft(Tiny.MODEL), folder).data(Tiny.demonstrations(2)).run();
        try (var model = Hone.open(barely)) {
            for (int seed = 0; seed < 3; seed++) {
                ReplyOptions options = ReplyOptions.DEFAULT.withTemperature(1).withSeed(seed).withMaxTokens(100);
                assertThat(model.answer(ChatRequest.of("Hi").with(options), Note.class).text()).hasSizeLessThan(1000);
            }
            assertThatThrownBy(
                    () -> model.answer(ChatRequest.of("Hi").with(ReplyOptions.DEFAULT.withMaxTokens(3)), Note.class))
                    .isInstanceOf(DataException.class).hasMessageContaining("withMaxTokens");
        }
    }

    @Test
    void refusesATypeBeforeItOpensTheModel() {
        record Node(Object value, List<Node> children) {}
        assertThatThrownBy(
                Hone.train("nowhere").examples(TICKETS, Ticket::text, _ -> new Node(1, List.of())).out(folder)::run)
                .isInstanceOf(ConfigException.class).hasMessageContainingAll("Node.value", "Node.children");
    }
}
