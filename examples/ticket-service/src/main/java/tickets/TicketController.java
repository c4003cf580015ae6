package tickets;

import dev.hone.rollout.QueueFullException;
import dev.hone.rollout.chat.PromptTooLongException;
import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.Recorder;
import java.util.Optional;
import org.springframework.ai.chat.client.AdvisorParams;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** The classifier routes the tickets about which it is sure, and the chat model routes the others. */
@RestController
class TicketController {
    record Ticket(String text) {}

    record Choice(Team team) {}

    record Routed(String id, Team team, String by) {}

    private final LocalClassifier router;
    private final ChatClient assistant;
    private final Recorder recorder;

    TicketController(LocalClassifier router, ChatModel model, Recorder recorder) {
        this.router = router;
        this.recorder = recorder;
        this.assistant = ChatClient.builder(model).defaultAdvisors(AdvisorParams.ENABLE_NATIVE_STRUCTURED_OUTPUT)
                .defaultSystem("Name the team for this ticket: BILLING, SHIPPING or ACCOUNT.").build();
    }

    @PostMapping("/tickets")
    ResponseEntity<Routed> route(@RequestBody Ticket ticket) {
        String text = ticket.text();
        if (text == null || text.isBlank()) { return ResponseEntity.badRequest().build(); }
        Optional<Team> sure = router.confidentAnswer(text, Team.class);
        Team team = sure.orElseGet(() -> assistant.prompt().user(text).call().entity(Choice.class).team());
        String by = sure.isPresent() ? "router" : "assistant";
        return ResponseEntity.ok(new Routed(recorder.recordClass(by, text, team.name()), team, by));
    }

    /** A person names the right team. Status 204 means that the correction is on the disk. */
    @PostMapping("/tickets/{id}/correction")
    ResponseEntity<Void> correct(@PathVariable String id, @RequestBody Choice right) {
        if (right.team() == null) { return ResponseEntity.badRequest().build(); }
        if (!recorder.contains(id)) { return ResponseEntity.notFound().build(); }
        boolean stored = recorder.correct(id, right.team());
        return ResponseEntity.status(stored ? HttpStatus.NO_CONTENT : HttpStatus.SERVICE_UNAVAILABLE).build();
    }

    @ExceptionHandler(PromptTooLongException.class)
    @ResponseStatus(HttpStatus.BAD_REQUEST)
    String tooLong() { return "The ticket is too long."; }

    @ExceptionHandler(QueueFullException.class)
    @ResponseStatus(HttpStatus.TOO_MANY_REQUESTS)
    String busy() { return "Try again later."; }
}
