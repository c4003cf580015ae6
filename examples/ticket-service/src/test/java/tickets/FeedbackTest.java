package tickets;

import static org.assertj.core.api.Assertions.assertThat;

import dev.hone.Hone;
import dev.hone.Trained;
import dev.hone.eval.VersionRatings;
import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.Recorder;
import dev.hone.train.report.RunVerdict;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpStatus;
import org.springframework.util.FileSystemUtils;
import tickets.TicketController.Choice;
import tickets.TicketController.Rating;
import tickets.TicketController.Routed;
import tickets.TicketController.Ticket;

/** Goes once around: record, train, compare with the old router, serve both, and read the ratings. */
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
    /** Late parcels, which belong to SHIPPING. */
    private static final List<String> LATE = List.of("My parcel is late.", "My parcel is three days late.",
            "The delivery is late.", "My package is late.", "Why is my parcel late?", "My order is late.",
            "The parcel has not arrived yet.", "My delivery has not arrived.", "The courier is late with my parcel.",
            "Where is my late parcel?", "The package is two days late.", "My parcel never arrived.");

    @Test
    void correctionsTeachTheNextRouterAndRatingsCompareBoth() throws Exception {
        FileSystemUtils.deleteRecursively(RUNS);
        Path first = train("first", "tickets.csv").model();
        try (ConfigurableApplicationContext service = start(first, FEEDBACK)) {
            TicketController tickets = service.getBean(TicketController.class);
            assertThat(tickets.route(new Ticket(NEW, null)).getBody()).returns("person", Routed::by).returns(null, Routed::team);
            for (String text : POINTS) { correct(tickets, text, Team.BILLING); }
        }

        Trained second = train("second", "tickets.csv", FEEDBACK + "#classes");
        assertThat(String.join("\n", second.verdict().lines())).contains(first.toString());

        int declined = serveBoth(first, second.model());
        VersionRatings.Model routers = VersionRatings.read(List.of(FEEDBACK)).models().getFirst();
        VersionRatings.Version older = routers.versions().getFirst();
        VersionRatings.Version newer = routers.versions().getLast();
        assertThat(routers.versions()).map(VersionRatings.Version::location)
                .containsExactly(first.toAbsolutePath().toString(), second.model().toAbsolutePath().toString());
        assertThat(older.good() + older.bad() + newer.good() + newer.bad()).isBetween(144L - declined, 150L - declined);
        assertThat(newer.good()).isPositive();
        assertThat(routers.comparisons()).singleElement().returns(true, VersionRatings.Comparison::together)
                .returns(VersionRatings.Outcome.UNDECIDED, VersionRatings.Comparison::outcome);

        wrongCorrectionsDoNotMakeABetterRouter(first);
    }

    /** Sends 144 tickets of different customers, and rates the answers. Returns the number of declined ones. */
    private static int serveBoth(Path current, Path candidate) throws Exception {
        try (ConfigurableApplicationContext service = start(current, FEEDBACK,
                "--hone.classifiers.router.candidate.location=" + candidate, "--hone.classifiers.router.candidate.share=0.5")) {
            MeterRegistry meters = new SimpleMeterRegistry();
            service.getBean("honeMeters", MeterBinder.class).bindTo(meters);
            TicketController tickets = service.getBean(TicketController.class);
            List<String> rows = new ArrayList<>(Files.readAllLines(Path.of("tickets.csv")));
            rows.set(0, NEW + ",BILLING");
            int declined = 0;
            for (int customer = 0; customer < 144; customer++) {
                String[] row = rows.get(customer % rows.size()).split(",");
                Routed routed = tickets.route(new Ticket(row[0], "customer-" + customer)).getBody();
                if (routed.team() == null) {
                    declined++;
                } else {
                    tickets.rate(routed.id(), new Rating(routed.team() == Team.valueOf(row[1])));
                }
            }
            assertThat(meters.get("hone.declined").functionCounters().stream().mapToDouble(FunctionCounter::count).sum())
                    .isEqualTo(declined);
            assertThat(meters.get("hone.ratings").counters().stream().mapToDouble(Counter::count).sum()).isEqualTo(144 - declined);
            try (LocalClassifier router = Hone.classifier(candidate)) {
                assertThat(router.answer(NEW, Team.class)).isEqualTo(Team.BILLING);
            }
            return declined;
        }
    }

    private static void wrongCorrectionsDoNotMakeABetterRouter(Path current) {
        Path feedback = RUNS.resolve("wrong-feedback");
        try (ConfigurableApplicationContext service = start(current, feedback)) {
            TicketController tickets = service.getBean(TicketController.class);
            for (String text : LATE) { correct(tickets, text, Team.BILLING); }
            service.getBean(Recorder.class).correct(tickets.route(new Ticket("I want to send it back.", null)).getBody().id(),
                    "RETURNS");
        }
        RunVerdict verdict = train("third", "tickets.csv", feedback + "#classes").verdict();
        assertThat(verdict.verdict()).as(verdict.headline()).isNotIn(RunVerdict.Outcome.BETTER, RunVerdict.Outcome.UNCHECKED);
        assertThat(verdict.checks()).anyMatch(check -> check.failed() && check.name().startsWith("older"));
    }

    private static void correct(TicketController tickets, String text, Team team) {
        Routed routed = tickets.route(new Ticket(text, null)).getBody();
        assertThat(tickets.correct(routed.id(), new Choice(team)).getStatusCode()).isEqualTo(HttpStatus.NO_CONTENT);
    }

    private static Trained train(String run, String... data) {
        return Hone.train(ENCODER).data(data).with("decline_below", 0.7).out(RUNS.resolve(run)).run();
    }

    private static ConfigurableApplicationContext start(Path router, Path feedback, String... more) {
        List<String> arguments = new ArrayList<>(List.of("--spring.main.web-application-type=none",
                "--hone.classifiers.router.location=" + router, "--hone.models.assistant.location=" + ASSISTANT,
                "--hone.recorder.folder=" + feedback));
        arguments.addAll(List.of(more));
        return SpringApplication.run(TicketApplication.class, arguments.toArray(String[]::new));
    }
}
