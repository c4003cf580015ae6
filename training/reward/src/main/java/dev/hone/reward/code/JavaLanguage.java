package dev.hone.reward.code;

import module java.base;
import dev.hone.reward.code.ProgramResult.End;

/**
 * Java programs. They are compiled by {@link JavaCompilers} and run in a JVM of their own. A source can consist of
 * methods without a class, as in compact source files, and needs no main method.
 */
final class JavaLanguage implements Toolchain {
    /** Words of sources that can be complete without a main method of their own. */
    private static final Pattern COMPLETE = Pattern.compile("\\b(?:class|interface|enum|record|main)\\b");
    private static final String EMPTY_MAIN = "\nvoid main() {}";
    /** The method that runs the tests. Answers do not know its name. */
    private static final String ENTRY = "tests_" + Long.toHexString(new SecureRandom().nextLong());

    private final CodeSettings settings;
    private final ProgramRunner runner;
    private final JavaCompilers compilers;

    JavaLanguage(CodeSettings settings, Map<String, String> environment) {
        this.settings = settings;
        List<Path> readable = Stream.concat(Stream.of(System.getProperty("java.home")),
                Arrays.stream(settings.classPath().split(File.pathSeparator))).filter(entry -> !entry.isEmpty())
                .map(entry -> Path.of(entry.replaceFirst("\\*$", ""))).filter(Path::isAbsolute).toList();
        this.runner = new ProgramRunner(new Sandbox(settings.sandbox(), "", readable, environment), settings.limits());
        // the compiler stays for many programs, so it cannot run behind a prefix, which limits the time
        Sandbox ofCompiler = hasPrefix() && Sandbox.isAvailable()
                ? new Sandbox("", "", readable, environment)
                : runner.sandbox();
        this.compilers = new JavaCompilers(settings.limits(), settings.classPath(), ofCompiler);
    }

    private boolean hasPrefix() { return !Sandbox.prefix(settings.sandbox()).isEmpty(); }

    @Override public ProgramRunner runner() { return runner; }

    @Override public List<String> labels() { return List.of("java"); }

    /** Without a prefix the compiler has shown already that Java runs here. */
    @Override public String sample() { return hasPrefix() ? "void main() {}" : ""; }

    @Override public Built build(String source, Use use, WorkFolder work) {
        JavaCompilers.Answer answer = compile(source);
        if (answer.compiled().isEmpty()) { return failed(answer); }
        if (use == Use.COMPILE) { return new Built(Built.GOOD, List.of()); }
        JavaCompilers.Compiled compiled = answer.compiled().get();
        compiled.write(work);
        return compiled.main().isEmpty()
                ? new Built(new ProgramResult(End.EXITED, 1, "", "no class has a main method"), List.of())
                : new Built(Built.GOOD, command(List.of(compiled.main()), work));
    }

    @Override public Built buildTests(String answer, String tests, WorkFolder work) {
        JavaCompilers.Answer built = compile(TestSource.java(answer, tests, ENTRY));
        if (built.compiled().isEmpty()) { return failed(built); }
        built.compiled().get().write(work);
        String launcher = TestMain.class.getName();
        work.add(launcher.replace('.', '/') + ".class", Language.resource("TestMain.class"));
        return built.compiled().get().declaring(ENTRY)
                .map(owner -> new Built(Built.GOOD, command(List.of(launcher, owner, ENTRY), work)))
                .orElseGet(() -> new Built(new ProgramResult(End.EXITED, 1, "", "the answer hides the tests"),
                        List.of()));
    }

    /** A compact source file needs a main method. */
    private JavaCompilers.Answer compile(String source) {
        return compilers.compile(COMPLETE.matcher(source).find()
                ? List.of(source, source + EMPTY_MAIN)
                : List.of(source + EMPTY_MAIN));
    }

    private static Built failed(JavaCompilers.Answer answer) {
        return new Built(new ProgramResult(answer.late() ? End.TIME : End.EXITED, answer.late() ? -1 : 1, "",
                answer.errors()), List.of());
    }

    private List<String> command(List<String> main, WorkFolder work) {
        List<String> words = new ArrayList<>(Language.words(settings, "", Map.of(), work));
        words.add(words.isEmpty() ? JavaCompilers.JAVA.toString() : "java"); // a container has its own Java
        words.addAll(List.of("-ea", "-Xmx" + settings.limits().memoryMb() + "m", "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Djava.io.tmpdir=" + work.program(), "-cp",
                work.program() + (settings.classPath().isEmpty() ? "" : File.pathSeparator + settings.classPath())));
        words.addAll(main);
        return words;
    }

    @Override public boolean marks() { return true; }

    @Override public void close() { compilers.close(); }
}
