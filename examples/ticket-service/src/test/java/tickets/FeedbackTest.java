package tickets;

import static org.assertj.core.api.Assertions.assertThat;

import dev.hone.Hone;
import dev.hone.runtime.LocalClassifier;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.util.FileSystemUtils;
import tickets.TicketController.Choice;
import tickets.TicketController.Routed;
import tickets.TicketController.Ticket;

/** Trains the router, lets people correct the service, and trains again on their corrections. */
class FeedbackTest {
    private static final String ENCODER = System.getProperty("encoder", "sentence-transformers/all-MiniLM-L6-v2");
    private static final String ASSISTANT = System.getProperty("assistant", "HuggingFaceTB/SmolLM2-135M-Instruct");
    private static final Path RUNS = Path.of("target/runs");
    private static final Path FEEDBACK = RUNS.resolve("feedback");
    /** The first rows say nothing about loyalty points. Nobody corrects this ticket. */
    private static final String NEW = "Where are my loyalty points?";
    private static final List<String> POINTS = List.of("Where can I see my loyalty points?",
            "My loyalty points have not arrived.", "How many loyalty points do I have?",
            "My loyalty points are missing.", "When do my loyalty points expire?",
            "Send my loyalty points to kim@example.com");

    @Test
    void correctionsTeachTheNextRouter() throws Exception {
        FileSystemUtils.deleteRecursively(RUNS);
        double before;
        try (ConfigurableApplicationContext service = start(train("first", "tickets.csv"))) {
            before = service.getBean(LocalClassifier.class).probabilities(NEW, Team.class).get(Team.BILLING);
            TicketController tickets = service.getBean(TicketController.class);
            assertThat(tickets.route(new Ticket(NEW)).getBody().by()).isEqualTo("assistant");
            for (String text : POINTS) {
                Routed routed = tickets.route(new Ticket(text)).getBody();
                assertThat(tickets.correct(routed.id(), new Choice(Team.BILLING)).getStatusCode())
                        .isEqualTo(HttpStatus.NO_CONTENT);
            }
        }

        try (ConfigurableApplicationContext service = start(train("second", "tickets.csv", FEEDBACK + "#classes"))) {
            LocalClassifier router = service.getBean(LocalClassifier.class);
            assertThat(router.answer(NEW, Team.class)).isEqualTo(Team.BILLING);
            assertThat(router.probabilities(NEW, Team.class).get(Team.BILLING)).isGreaterThan(before);
        }
    }

    private static Path train(String run, String... data) {
        return Hone.train(ENCODER).data(data).with("decline_below", 0.7).out(RUNS.resolve(run)).run().model();
    }

    private static ConfigurableApplicationContext start(Path router) {
        return SpringApplication.run(TicketApplication.class, "--spring.main.web-application-type=none",
                "--hone.classifiers.router.location=" + router, "--hone.models.assistant.location=" + ASSISTANT,
                "--hone.recorder.folder=" + FEEDBACK);
    }
}
