package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.HoneProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever is wrong with a file that somebody hands in: no crash, no hang, no trace of ours, no result that is silently
 * wrong. {@code -Dhone.fuzz=10000} damages so many files, {@code -Dhone.fuzz.seed=7} others;
 * {@code -Dhone.fuzz.out=DIR} keeps the log and every file that found a defect.
 */
@Tag("slow")
class DamagedInputsTest {
    private static final long CASES = Long.getLong("hone.fuzz", 168);
    private static final long SEED = Long.getLong("hone.fuzz.seed", 1);
    /** Processor time, since a busy machine may let a process wait; a case takes some milliseconds. */
    private static final Duration LONGEST = Duration.ofSeconds(10);
    /** For what waits without computing, and for the start of the process. */
    private static final Duration STILL = Duration.ofMinutes(4);

    @TempDir
    Path temporary;

    @Test
    void damagedFilesAreRefusedOrReadForAGoodReason() throws Exception {
        String chosen = System.getProperty("hone.fuzz.out", "");
        Path folder = chosen.isEmpty() ? temporary : Files.createDirectories(Path.of(chosen).toAbsolutePath());
        DamagedInputs.prepare(folder);
        List<String> defects = new ArrayList<>();
        long next = -KeptInput.ALL.size();
        while (next < CASES) { next = run(folder, next, defects); }
        Map<String, Integer> counts = new TreeMap<>();
        for (String line : Files.readAllLines(folder.resolve(DamagedInputs.LOG))) {
            String[] parts = line.split("\t", 3);
            if (parts[2].startsWith(DamagedInputs.DEFECT)) {
                defects.add(line);
            } else if (Long.parseLong(parts[0]) < 0 && parts[2].startsWith("accepted")) {
                defects.add(line);
            } else if (!parts[2].equals(DamagedInputs.BEGUN)) {
                String what = parts[2].startsWith(DamagedInputs.REFUSED) ? "refused" : parts[2];
                counts.merge(parts[1] + ": " + what, 1, Integer::sum);
            }
        }
        counts.forEach((what, count) -> System.out.println(count + "\t" + what));
        assertThat(defects).isEmpty();
        assertThat(counts.values().stream().mapToLong(Integer::longValue).sum())
                .isEqualTo(CASES + KeptInput.ALL.size());
    }

    /** Runs cases in a process until all are done or it dies or hangs; gives the case to go on with. */
    private static long run(Path folder, long first, List<String> defects) throws Exception {
        Path log = folder.resolve(DamagedInputs.LOG);
        try (HoneProcess process = HoneProcess.withoutVectors(List.of(), DamagedInputs.class, folder.resolve("printed"),
                List.of(folder.toString(), Long.toString(SEED), Long.toString(first), Long.toString(CASES)))) {
            long size = -1;
            long since = 0;
            Duration cpu = Duration.ZERO;
            boolean begun = false;
            while (process.isAlive()) {
                long now = Files.exists(log) ? Files.size(log) : 0;
                if (now != size) {
                    size = now;
                    since = System.nanoTime();
                    cpu = process.cpu();
                    begun = now > 0 && Files.readString(log).endsWith(DamagedInputs.BEGUN + "\n");
                } else if (System.nanoTime() - since > STILL.toNanos()
                        || begun && process.cpu().minus(cpu).compareTo(LONGEST) > 0) {
                    return after(folder, "hangs", defects);
                }
                Thread.sleep(50);
            }
            return process.exitCode() == 0 ? CASES : after(folder, "died: " + process.log(), defects);
        }
    }

    private static long after(Path folder, String what, List<String> defects) throws Exception {
        List<String> lines = Files.exists(folder.resolve(DamagedInputs.LOG))
                ? Files.readAllLines(folder.resolve(DamagedInputs.LOG))
                : List.of();
        assertThat(lines).as(what).isNotEmpty();
        String[] last = lines.getLast().split("\t", 3);
        defects.add(last[0] + "\t" + last[1] + "\t" + what);
        return Long.parseLong(last[0]) + 1;
    }
}
