package dev.hone.reward.code;

import module java.base;
import dev.hone.reward.code.Toolchain.Built;
import dev.hone.reward.code.Toolchain.Use;
import dev.hone.text.template.ReplyFormat;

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
    /** Maximum number of results in {@link #emptyResults}. */
    private static final int KEPT = 1000;

    private final CodeSettings settings;
    private final Toolchain toolchain;
    /** Results of the sample program. */
    private final Map<Use, ProgramResult> samples = new EnumMap<>(Use.class);
    /** Results of programs without an answer, by their source and test. */
    private final SequencedMap<List<String>, Supplier<ProgramResult>> emptyResults = new LinkedHashMap<>();
    private boolean pipeWorks;

    public CodeRunner(CodeSettings settings) {
        this.settings = settings;
        this.toolchain = settings.language().equalsIgnoreCase("java")
                ? new JavaLanguage(settings)
                : Language.of(settings);
    }

    /** For a language with its own commands and the default limits. */
    public static CodeRunner of(String language) { return new CodeRunner(CodeSettings.of(language)); }

    /** The last code block of the language after any reasoning; an answer without blocks is code as a whole. */
    public String codeIn(String answer) {
        return CodeBlock.of(ReplyFormat.DEFAULT.read(answer).answer(), toolchain.labels());
    }

    /**
     * The code in an answer that these tests call. Unlike {@link #codeIn(String)}, it passes over examples of usage, and
     * the body of a function keeps its indentation.
     *
     * @param answer without reasoning, such as {@link dev.hone.reward.RewardInput#answer}
     */
    public String codeIn(String answer, String tests) {
        return CodeBlock.forTests(answer, toolchain.labels(), tests);
    }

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
     * Runs tests that call the functions or classes of a source: statements such as {@code assert twice(3) == 6;}, test
     * functions, or a program with a main function. In the built-in languages, a program that ends before its tests has
     * exit code 1 at least.
     *
     * @throws IllegalArgumentException if the tests have a form that cannot run
     */
    public ProgramResult test(String source, String tests) {
        requireSample(Use.RUN);
        requirePipe();
        return tested(source, tests);
    }

    /** A sandbox that does not pass on standard input would fail every answer. */
    private synchronized void requirePipe() {
        if (pipeWorks || !toolchain.marks() || settings.sandbox().isEmpty() && settings.command().isEmpty()) { return; }
        ProgramResult result = tested("", "");
        pipeWorks = result.succeeded();
        if (!pipeWorks) {
            throw new UnavailableException("tests cannot run: sandbox and command must pass on standard input and"
                    + " output (docker run -i). Empty tests ended with " + describe(result));
        }
    }

    private ProgramResult tested(String source, String tests) {
        String mark = UUID.randomUUID().toString();
        try (WorkFolder work = WorkFolder.create()) {
            Built built = toolchain.buildTests(source, tests, work);
            if (!built.result().succeeded()) { return built.result(); }
            if (!toolchain.marks()) { return ProgramRunner.run(built.command(), work, "", settings.limits()); }
            ProgramResult result = ProgramRunner.runPiped(built.command(), work, mark + "\n" + tests,
                    settings.limits());
            return !result.succeeded() || result.output().contains(mark)
                    ? result
                    : new ProgramResult(result.end(), 1, result.output(), "the program ended before its tests did");
        }
    }

    /**
     * Checks that tests can fail, by running them on a program without an answer. The result is kept for later calls.
     *
     * @param empty the program without the answer's code
     * @throws IllegalArgumentException if it passes all these tests, or if they cannot run
     */
    public void requireFailure(String empty, List<String> tests) {
        for (String test : tests) {
            ProgramResult result = emptyResult(empty, test);
            Optional<String> refusal = result.errors().lines()
                    .filter(line -> line.startsWith(UnusableTestsException.PREFIX)).findFirst();
            if (refusal.isPresent()) {
                throw new UnusableTestsException(refusal.get().substring(UnusableTestsException.PREFIX.length()));
            }
            if (!result.succeeded()) { return; }
        }
        throw new UnusableTestsException("an empty program passes them; they must call the answer and fail on a wrong"
                + " result");
    }

    /** The answers to one prompt are scored at the same time, and share one run. */
    private ProgramResult emptyResult(String empty, String test) {
        Supplier<ProgramResult> result;
        synchronized (emptyResults) {
            if (emptyResults.size() == KEPT) { emptyResults.pollFirstEntry(); }
            result = emptyResults.computeIfAbsent(List.of(empty, test), _ -> once(() -> test(empty, test)));
        }
        return result.get();
    }

    private static Supplier<ProgramResult> once(Supplier<ProgramResult> run) {
        AtomicReference<Optional<ProgramResult>> known = new AtomicReference<>(Optional.empty());
        return () -> {
            synchronized (known) {
                return known.updateAndGet(result -> result.or(() -> Optional.of(run.get()))).orElseThrow();
            }
        };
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
