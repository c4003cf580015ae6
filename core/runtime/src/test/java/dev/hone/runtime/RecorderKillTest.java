package dev.hone.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.testkit.ChildJvm;
import dev.hone.text.data.file.FeedbackForm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A service in another process records feedback until it is killed, or until its files cannot grow. */
@Tag("slow")
class RecorderKillTest {
    private static final String PRIVATE = "private question ";

    @TempDir
    Path folder;

    /** Prints the row of each acknowledged rating. Arguments: folder, threads, and requests of each thread. */
    static final class Service {
        public static void main(String[] arguments) {
            try (Recorder recorder = Recorder.open(Path.of(arguments[0]))) {
                RecorderTest.rows(arguments[0], FeedbackForm.REPLY_JUDGEMENTS); // reading must not release the lock
                try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
                    for (int i = 0; i < Integer.parseInt(arguments[1]); i++) {
                        threads.execute(() -> serve(recorder, Integer.parseInt(arguments[2])));
                    }
                }
                System.out.println("failures " + recorder.failures());
            }
        }

        private static void serve(Recorder recorder, int requests) {
            for (int i = 0; i < requests; i++) {
                String reply = Recorder.newId();
                if (recorder.rate(recorder.record("m", PRIVATE + i, reply), i % 2 == 0)) {
                    System.out.println(PRIVATE + i + "|" + reply + "|" + (i % 2 == 0));
                }
            }
        }
    }

    private List<String> command(int threads, int requests) {
        List<String> command = ChildJvm.command(Service.class);
        command.addAll(List.of(folder.toString(), "" + threads, "" + requests));
        return command;
    }

    @Test
    void everyAcknowledgedRatingSurvivesAKill() throws Exception {
        List<String> acknowledged = new ArrayList<>();
        for (int kill = 0; kill < 2; kill++) {
            Process process = new ProcessBuilder(command(8, 1_000_000)).redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            try (BufferedReader out = process.inputReader()) {
                for (int i = 0; i < 200; i++) { acknowledged.add(Objects.requireNonNull(out.readLine())); }
                assertThatThrownBy(() -> Recorder.open(folder)).isInstanceOf(ConfigException.class);
                process.toHandle().destroyForcibly(); // unlike the Process, its handle leaves the output open
                out.lines().filter(line -> line.matches(".*\\|(true|false)")).forEach(acknowledged::add);
            } finally {
                process.destroyForcibly().waitFor();
            }
            assertThat(new HashSet<>(RecorderTest.rows(folder, FeedbackForm.REPLY_JUDGEMENTS)))
                    .containsAll(acknowledged);
        }
        Recorder.open(folder).close();
    }

    /** A limit on the size of files makes writes fail halfway, as a full disk does. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aFullDiskFailsNoRequest() throws Exception {
        List<String> command = command(4, 200);
        command.addAll(0, List.of("sh", "-c", "ulimit -f 64 && exec \"$@\"", "sh"));
        Process process = new ProcessBuilder(command).start();
        List<String> out = process.inputReader().lines().toList();
        String log = process.errorReader().lines().collect(Collectors.joining("\n"));
        assertThat(process.waitFor()).as(log).isZero();
        List<String> acknowledged = out.subList(0, out.size() - 1);
        assertThat(acknowledged).hasSizeBetween(50, 700);
        assertThat(out.getLast()).isEqualTo("failures " + (800 - acknowledged.size()));
        assertThat(log).contains("loses replies", "loses feedback").doesNotContain(PRIVATE);
        assertThat(RecorderTest.rows(folder, FeedbackForm.REPLY_JUDGEMENTS))
                .containsExactlyInAnyOrderElementsOf(acknowledged);
        try (Recorder recorder = Recorder.open(folder)) {
            assertThat(recorder.rate(recorder.record("m", "q", "a"), true)).isTrue();
        }
    }
}
