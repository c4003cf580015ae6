package dev.hone.cli;

import module java.base;
import dev.hone.text.Message;
import dev.hone.train.report.Interrupts;

/** A chat in the terminal, with a local or a remote model. */
public abstract class Dialogue {
    private static final int INTERRUPT = 130;

    final List<Message> turns = new ArrayList<>();
    private Optional<String> system;

    Dialogue(Optional<String> system) { this.system = system; }

    /** Generates and prints the answer to the last turn. */
    abstract Message reply(BooleanSupplier stopped);

    /** Sets the temperature of all later answers. */
    public abstract void temperature(double value);

    /** Sets {@code top_p} for all later answers. */
    public abstract void topP(double value);

    /** Deletes all turns but keeps the system message. */
    public final void reset() { turns.clear(); }

    /** Starts a new chat with another system message; an empty text removes it. */
    public final void reset(String text) {
        system = Optional.of(text).filter(each -> !each.isEmpty());
        turns.clear();
    }

    public final boolean isEmpty() { return turns.isEmpty(); }

    /** Returns all turns, including the system message. */
    public final List<Message> messages() {
        return Stream.concat(system.stream().map(Message::system), turns.stream()).toList();
    }

    /**
     * Answers a question. If the template or the server rejects it, the chat remains unchanged.
     *
     * @return the exit code if a signal requested the end of the process
     */
    public final Optional<Integer> answer(String question) {
        turns.add(Message.user(question));
        return respond(turns::removeLast);
    }

    /** Replaces the last answer by a new one, and returns like {@link #answer}. The chat must not be empty. */
    public Optional<Integer> retry() {
        Message former = turns.removeLast();
        return respond(() -> turns.add(former));
    }

    /** @param undo restores the turns if there is no answer */
    private Optional<Integer> respond(Runnable undo) {
        try (Interrupts interrupts = Interrupts.listen(signal -> {})) {
            turns.add(reply(interrupts::requested));
            return interrupts.exitCode().filter(code -> code != INTERRUPT);
        } catch (RuntimeException refused) {
            undo.run();
            throw refused;
        }
    }
}
