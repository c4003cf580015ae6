package dev.hone.reward.code;

import module java.base;
import dev.hone.reward.code.Toolchain.Built;
import dev.hone.reward.code.Toolchain.Use;

/**
 * Compiles and runs programs that a model has written, in processes with limits. Thread-safe.
 *
 * <pre>{@code
 * try (CodeRunner java = CodeRunner.of("java")) {
 *     java.compiles("int twice(int a) { return 2 * a; }"); // true
 *     java.test("int twice(int a) { return 2 * a; }", "assert twice(3) == 6;").succeeded(); // true
 * }
 * }</pre>
 *
 * <p>All methods throw {@link UnavailableException} if this machine cannot compile or run programs of the language.
 */
public final class CodeRunner implements AutoCloseable {
    private final CodeSettings settings;
    private final Toolchain toolchain;
    /** Results of the sample program. */
    private final Map<Use, ProgramResult> samples = new EnumMap<>(Use.class);

    public CodeRunner(CodeSettings settings) {
        this.settings = settings;
        this.toolchain = settings.language().equalsIgnoreCase("java")
                ? new JavaLanguage(settings)
                : Language.of(settings);
    }

    /** For a language with its own commands and the default limits. */
    public static CodeRunner of(String language) { return new CodeRunner(CodeSettings.of(language)); }

    /** The last code block of the language in an answer; an answer without blocks is code as a whole. */
    public String codeIn(String answer) { return CodeBlock.of(answer, toolchain.labels()); }

    /** Compiles or checks a program without running it. The errors are in {@link ProgramResult#errors}. */
    public ProgramResult compile(String source) {
        try (WorkFolder work = WorkFolder.create()) {
            return build(source, Use.COMPILE, work).result();
        }
    }

    /** Whether a program has no errors. A blank one is none. */
    public boolean compiles(String source) { return !source.isBlank() && compile(source).succeeded(); }

    /** Runs a program with this text as standard input. */
    public ProgramResult run(String source, String input) { return run(source, List.of(input)).getFirst(); }

    /**
     * Runs a program once for each input. After a run that exceeds a limit the others are left out, so the list can be
     * shorter than that of the inputs. If the program does not compile, the compiler's result is the only one.
     */
    public List<ProgramResult> run(String source, List<String> inputs) {
        try (WorkFolder work = WorkFolder.create()) {
            Built built = build(source, Use.RUN, work);
            if (!built.result().succeeded()) { return List.of(built.result()); }
            List<ProgramResult> results = new ArrayList<>();
            for (String input : inputs) {
                results.add(ProgramRunner.run(built.command(), work, input, settings.limits()));
                if (results.getLast().end() != ProgramResult.End.EXITED) { break; }
            }
            return results;
        }
    }

    /**
     * Runs statements that call the functions or classes of a source, such as {@code assert twice(3) == 6;}. A program
     * that ends before the last statement has exit code 1 at least, if the language is Java, Python or JavaScript.
     */
    public ProgramResult test(String source, String tests) {
        String mark = UUID.randomUUID().toString();
        try (WorkFolder work = WorkFolder.create()) {
            Built built = build(toolchain.tested(source, tests, mark), Use.TEST, work);
            if (!built.result().succeeded()) { return built.result(); }
            ProgramResult result = ProgramRunner.run(built.command(), work, "", settings.limits());
            return !result.succeeded() || !toolchain.prints() || result.output().stripTrailing().endsWith(mark)
                    ? result
                    : new ProgramResult(result.end(), 1, result.output(), "the program ended before its tests did");
        }
    }

    private Built build(String source, Use use, WorkFolder work) {
        requireSample(use);
        return toolchain.build(source, use, work);
    }

    /** Runs a correct program first, because a broken toolchain must not lower an answer's reward. */
    private synchronized void requireSample(Use use) {
        if (toolchain.sample().isEmpty()) { return; }
        ProgramResult result = samples.computeIfAbsent(use, any -> {
            try (WorkFolder work = WorkFolder.create()) {
                Built built = toolchain.build(toolchain.sample(), use, work);
                return built.result().succeeded() && use != Use.COMPILE
                        ? ProgramRunner.run(built.command(), work, "", settings.limits())
                        : built.result();
            }
        });
        if (!result.succeeded()) {
            if (result.end() == ProgramResult.End.TIME) { samples.remove(use); } // a busy machine can recover
            throw new UnavailableException("this machine cannot run " + toolchain.labels().getFirst()
                    + " programs: a correct test program ended with " + describe(result));
        }
    }

    private static String describe(ProgramResult result) {
        String errors = result.errors().strip();
        return (result.end() == ProgramResult.End.EXITED
                ? "exit code " + result.status()
                : "a limit (" + result.end().name().toLowerCase(Locale.ROOT) + ")")
                + (errors.isEmpty() ? "" : ": " + errors.lines().toList().getLast());
    }

    @Override public void close() { toolchain.close(); }
}
