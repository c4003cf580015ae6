package dev.hone.reward.code;

import module java.base;
import dev.hone.reward.code.Toolchain.Built;
import dev.hone.reward.code.Toolchain.Use;
import dev.hone.text.template.ReplyFormat;

/**
 * Compiles and runs programs that a model has written, in isolated processes with limits. Thread-safe.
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
    private static final Pattern DENIED = Pattern.compile("(?i)permission denied|EACCES");

    private final CodeSettings settings;
    private final Map<String, String> environment;
    private final Toolchain toolchain;
    private final ProgramRunner runner;
    /** Results of the sample program. */
    private final Map<Use, ProgramResult> samples = new EnumMap<>(Use.class);
    /** Results of programs without an answer, by their source and test. */
    private final SequencedMap<List<String>, Supplier<ProgramResult>> emptyResults = new LinkedHashMap<>();
    private boolean pipeWorks;

    /** @throws dev.hone.config.ConfigException if the settings ask for isolation, and this machine has none */
    public CodeRunner(CodeSettings settings) { this(settings, System.getenv()); }

    CodeRunner(CodeSettings settings, Map<String, String> environment) {
        this.settings = settings;
        this.environment = environment;
        this.toolchain = settings.language().equalsIgnoreCase("java")
                ? new JavaLanguage(settings, environment)
                : Language.of(settings, environment);
        this.runner = toolchain.runner();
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
                results.add(runner.run(built.command(), work, input));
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
        boolean builtIn = Sandbox.prefix(settings.sandbox()).isEmpty() && settings.command().isEmpty();
        if (pipeWorks || !toolchain.marks() || builtIn) { return; }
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
            if (!toolchain.marks()) { return runner.run(built.command(), work, ""); }
            ProgramResult result = runner.runPiped(built.command(), work, mark + "\n" + tests);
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
        boolean known = !toolchain.sample().isEmpty();
        if (!known && !(toolchain instanceof Language && runner.sandbox().isolates())) { return; }
        ProgramResult result = samples.computeIfAbsent(use, known ? this::sample : this::emptyProgram);
        if (result.succeeded()) { return; }
        if (result.end() == ProgramResult.End.TIME) { samples.remove(use); } // a busy machine can recover
        throw new UnavailableException("this machine cannot run " + toolchain.labels().getFirst() + " programs: "
                + (known ? "a correct test program" : "an empty program") + " ended with " + describe(result)
                + (runner.sandbox().isolates()
                        ? ". If the sandbox hides files of the toolchain, name their folders in " + ToolFolders.MORE
                        : ""));
    }

    private ProgramResult sample(Use use) {
        try (WorkFolder work = WorkFolder.create()) {
            Built built = toolchain.build(toolchain.sample(), use, work);
            return built.result().succeeded() && use != Use.COMPILE
                    ? runner.run(built.command(), work, "")
                    : built.result();
        }
    }

    /** In an unknown language, an empty program may fail. But it must not fail because of the isolation. */
    private ProgramResult emptyProgram(Use use) {
        ProgramResult isolated = sample(use);
        if (isolated.succeeded()) { return isolated; }
        try (CodeRunner plain = new CodeRunner(new CodeSettings(settings.language(), settings.build(),
                settings.command(), Sandbox.NONE, "", settings.limits()), environment)) {
            ProgramResult expected = plain.sample(use);
            boolean same = isolated.status() == expected.status()
                    && DENIED.matcher(isolated.errors()).find() == DENIED.matcher(expected.errors()).find();
            return same ? Built.GOOD : isolated;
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
