import dev.hone.Hone;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.LocalModel;

/**
 * Asks the model of Sft.java two questions, and streams the second answer. docs/java.md says how to run it.
 *
 * <p>Leaves out: further turns, tools and JSON answers. A ChatRequest has all three.
 */
void main() {
    try (LocalModel model = Hone.open("runs/capitals/model")) {
        IO.println(model.answer("What is the capital of France?"));
        model.stream(ChatRequest.of("What is the capital of Peru?"), IO::print);
        IO.println();
    }
}
