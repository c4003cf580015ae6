package dev.hone.cli;

import module java.base;
import dev.hone.text.Message;
import dev.hone.train.report.Interrupts;

/** The turns of a chat, wherever its model runs. */
abstract class Turns implements Dialogue {
    private static final int INTERRUPT = 130;

    final List<Message> turns = new ArrayList<>();
    private Optional<String> system;

    Turns(Optional<String> system) { this.system = system; }

    /** Generates and prints the answer to the last turn. */
    abstract Message reply(BooleanSupplier stopped);

    @Override public final void reset() { turns.clear(); }

    @Override public final void reset(String text) {
        system = Optional.of(text).filter(each -> !each.isEmpty());
        turns.clear();
    }

    @Override public final boolean isEmpty() { return turns.isEmpty(); }

    @Override public final List<Message> messages() {
        return Stream.concat(system.stream().map(Message::system), turns.stream()).toList();
    }

    /**
     * Answers a question. If the template or the server rejects it, the chat remains unchanged.
     *
     * @return the exit code if a signal requested the end of the process
     */
    @Override public final Optional<Integer> answer(String question) {
        turns.add(Message.user(question));
        return respond(turns::removeLast);
    }

    @Override public Optional<Integer> retry() {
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
