package tickets;

import dev.hone.rollout.chat.LocalModel;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Adds a typed answer without Spring AI to the example service. */
@RestController
class TriageController {
    record Triage(Team team, boolean urgent) {}

    private final LocalModel model;

    TriageController(LocalModel model) { this.model = model; }

    @PostMapping("/triage")
    Triage triage(@RequestBody TicketController.Ticket ticket) { return model.answer(ticket.text(), Triage.class); }
}
