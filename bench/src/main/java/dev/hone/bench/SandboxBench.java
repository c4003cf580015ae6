package dev.hone.bench;

import module java.base;
import dev.hone.reward.code.CodeRunner;
import dev.hone.reward.code.CodeSettings;
import dev.hone.reward.code.ProgramLimits;
import dev.hone.reward.code.ProgramResult;

/**
 * Measures the time that isolation adds to a program's run. It alternates between the default sandbox and
 * {@code sandbox=none}. A run includes its compiler, and the processor time includes all child processes.
 *
 * <p>Usage: {@code bench/run SandboxBench [PAIRS]}. It needs Linux, Python, Node.js and compilers for C and C++.
 */
public final class SandboxBench {
    private static final int WARM_UP = 3;
    private static final double MS_PER_TICK = 10;
    private static final Map<String, String> PROGRAMS = new TreeMap<>(Map.of("c", "int main(void) { return 0; }", "cpp",
            "int main() {}", "java", "void main() {}", "javascript", "1", "python", "1"));

    private SandboxBench() {}

    /** Times in milliseconds. */
    private record Run(double wall, double processor) {
        Run minus(Run other) { return new Run(wall - other.wall, processor - other.processor); }
    }

    public static void main(String[] args) throws IOException {
        int pairs = args.length > 0 ? Integer.parseInt(args[0]) : 40;
        System.out.println("| language | without isolation | added time | added processor time |\n|---|---|---|---|");
        for (var program : PROGRAMS.entrySet()) { measure(program.getKey(), program.getValue(), pairs); }
    }

    private static void measure(String language, String source, int pairs) throws IOException {
        List<Run> plainRuns = new ArrayList<>();
        List<Run> added = new ArrayList<>();
        try (CodeRunner isolated = CodeRunner.of(language);
                CodeRunner plain = new CodeRunner(
                        new CodeSettings(language, "", "", "none", "", ProgramLimits.DEFAULT))) {
            for (int pair = -WARM_UP; pair < pairs; pair++) {
                boolean plainFirst = pair % 2 == 0;
                Run first = run(plainFirst ? plain : isolated, source);
                Run second = run(plainFirst ? isolated : plain, source);
                if (pair < 0) { continue; }
                plainRuns.add(plainFirst ? first : second);
                added.add(plainFirst ? second.minus(first) : first.minus(second));
            }
        }
        System.out.printf(Locale.ROOT, "| %s | %.0f ms | %.1f ms | %.1f ms |%n", language, median(plainRuns),
                median(added), added.stream().mapToDouble(Run::processor).average().orElseThrow());
    }

    private static Run run(CodeRunner runner, String source) throws IOException {
        double processor = processorTime();
        long start = System.nanoTime();
        ProgramResult result = runner.run(source, "");
        double wall = (System.nanoTime() - start) / 1e6;
        if (!result.succeeded()) { throw new IllegalStateException("the program failed: " + result.errors()); }
        return new Run(wall, processorTime() - processor);
    }

    /** Of this JVM and its ended children. Linux counts it in ticks, so only a mean is precise. */
    private static double processorTime() throws IOException {
        String line = Files.readString(Path.of("/proc/self/stat"));
        return MS_PER_TICK * Arrays.stream(line.substring(line.lastIndexOf(')') + 2).split(" "), 11, 15)
                .mapToLong(Long::parseLong).sum();
    }

    private static double median(List<Run> runs) {
        return runs.stream().mapToDouble(Run::wall).sorted().skip(runs.size() / 2).findFirst().orElseThrow();
    }
}
