package tickets;

import dev.hone.rollout.QueueFullException;
import dev.hone.rollout.chat.PromptTooLongException;
import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.ModelSplit;
import dev.hone.runtime.Recorder;
import dev.hone.spring.HoneChatModel;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** The classifier routes the tickets about which it is sure, and a person routes the others. A chat model drafts replies. */
@RestController
class TicketController {
    /** @param customer optional; it keeps a customer with one version of each model */
    record Ticket(String text, String customer) {}

    record Choice(Team team) {}

    record Rating(Boolean good) {}

    /** @param team null if a person has to choose it */
    record Routed(String id, Team team, String by) {}

    record Draft(String id, String text) {}

    private final ModelSplit<LocalClassifier> routers;
    private final ChatClient assistant;
    private final Recorder recorder;

    TicketController(ModelSplit<LocalClassifier> routers, ChatModel model, Recorder recorder) {
        this.routers = routers;
        this.recorder = recorder;
        this.assistant = ChatClient.builder(model).defaultSystem("Write a short, polite reply to this ticket.").build();
    }

    @PostMapping("/tickets")
    ResponseEntity<Routed> route(@RequestBody Ticket ticket) {
        String text = ticket.text();
        if (text == null || text.isBlank()) { return ResponseEntity.badRequest().build(); }
        ModelSplit.Side<LocalClassifier> router = routers.choose(ticket.customer());
        LocalClassifier.Prediction found = router.model().predict(text);
        if (found.declined()) {
            return ResponseEntity.ok(new Routed(recorder.recordDeclined(router.version(), text, found.answer()), null, "person"));
        }
        String id = recorder.recordClass(router.version(), text, found.answer());
        return ResponseEntity.ok(new Routed(id, Team.valueOf(found.answer()), "router"));
    }

    /** A reply that a member of the team can edit and send. The starter records it. */
    @PostMapping("/drafts")
    ResponseEntity<Draft> draft(@RequestBody Ticket ticket) {
        if (ticket.text() == null || ticket.text().isBlank()) { return ResponseEntity.badRequest().build(); }
        ChatResponse reply = assistant.prompt().user(user -> user.text(ticket.text())
                .metadata(HoneChatModel.CALLER, Objects.toString(ticket.customer(), ""))).call().chatResponse();
        return ResponseEntity.ok(new Draft(reply.getMetadata().getId(), reply.getResult().getOutput().getText()));
    }

    /** A person names the right team, for a declined ticket or a wrongly routed one. */
    @PostMapping("/tickets/{id}/correction")
    ResponseEntity<Void> correct(@PathVariable String id, @RequestBody Choice right) {
        return right.team() == null ? ResponseEntity.badRequest().build() : store(id, () -> recorder.correct(id, right.team()));
    }

    @PostMapping({"/tickets/{id}/rating", "/drafts/{id}/rating"})
    ResponseEntity<Void> rate(@PathVariable String id, @RequestBody Rating rating) {
        return rating.good() == null ? ResponseEntity.badRequest().build() : store(id, () -> recorder.rate(id, rating.good()));
    }

    /** Status 204 means that the feedback is on the disk. */
    private ResponseEntity<Void> store(String id, BooleanSupplier feedback) {
        if (!recorder.contains(id)) { return ResponseEntity.notFound().build(); }
        return ResponseEntity.status(feedback.getAsBoolean() ? HttpStatus.NO_CONTENT : HttpStatus.SERVICE_UNAVAILABLE).build();
    }

    @ExceptionHandler(PromptTooLongException.class)
    @ResponseStatus(HttpStatus.BAD_REQUEST)
    String tooLong() { return "The ticket is too long."; }

    @ExceptionHandler(QueueFullException.class)
    @ResponseStatus(HttpStatus.TOO_MANY_REQUESTS)
    String busy() { return "Try again later."; }
}
