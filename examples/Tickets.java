import dev.hone.Classifier;
import dev.hone.Hone;
import dev.hone.Trained;

/**
 * The README's classifier: it learns 36 support tickets, and sends new ones to their teams. docs/java.md says how to run
 * it.
 *
 * <p>Leaves out: declining unsure texts, which needs more rows (docs/java.md#classifiers).
 */
void main() {
    Trained run = Hone.train("sentence-transformers/all-MiniLM-L6-v2")
            .data(Path.of("examples/ticket-service/tickets.csv")).out(Path.of("runs/tickets")).overwrite(true).run();
    IO.println(run.verdict().headline());
    try (Classifier teams = Hone.classifier(run)) {
        for (String text : List.of("My invoice is wrong.", "My parcel is late.", "Locked out again")) {
            IO.println(text + " -> " + teams.answer(text));
        }
    }
}
