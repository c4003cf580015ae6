package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import org.junit.jupiter.api.Test;

class RunListenersTest {
    private final List<String> calls = new ArrayList<>();

    private RunListener noting(String name) {
        return new RunListener() {
            @Override public void metrics(long step, Map<String, Double> values) { calls.add(name + step + values); }

            @Override public void message(String text) { calls.add(name + text); }

            @Override public void close() { calls.add(name + "closed"); }
        };
    }

    private static final class Failing implements RunListener {
        private int called;

        @Override public void metrics(long step, Map<String, Double> values) {
            called++;
            throw new NoClassDefFoundError("TrackerClient");
        }

        @Override public void close() { called += 10; }
    }

    @Test
    void everyListenerGetsEveryCallInOrder() {
        try (RunListeners all = new RunListeners(List.of(noting("a"), noting("b")))) {
            all.metrics(1, Map.of("loss", 2.0));
        }
        assertThat(calls).containsExactly("a1{loss=2.0}", "b1{loss=2.0}", "aclosed", "bclosed");
    }

    @Test
    void aListenerThatThrowsIsLeftOutWithOneMessageAndStillClosed() {
        Failing failing = new Failing();
        try (RunListeners all = new RunListeners(List.of(failing, noting("")))) {
            all.metrics(1, Map.of("loss", 2.0));
            all.metrics(2, Map.of("loss", 1.5));
        }
        assertThat(calls).containsExactly("warning: Failing failed, the run continues without it: TrackerClient",
                "1{loss=2.0}", "2{loss=1.5}", "closed");
        assertThat(failing.called).isEqualTo(11);
    }

    @Test
    void listenersCannotChangeWhatOthersSee() {
        RunListener changing = new RunListener() {
            @Override public void metrics(long step, Map<String, Double> values) { values.clear(); }
        };
        new RunListeners(List.of(changing, noting(""))).metrics(1, new HashMap<>(Map.of("loss", 2.0)));
        assertThat(calls).last().isEqualTo("1{loss=2.0}");
    }

    @Test
    void aFullDiskSaysWhatToDo() {
        Path full = Path.of("/dev/full");
        assumeTrue(Files.isWritable(full));
        try (AppendFile file = AppendFile.open(full)) {
            assertThatThrownBy(() -> file.append(new byte[4])).isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("/dev/full").hasMessageContaining("No space left")
                    .hasMessageContaining("free some space");
        }
    }
}
