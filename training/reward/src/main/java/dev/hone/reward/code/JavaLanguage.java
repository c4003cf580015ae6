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
    private static final Pattern PACKAGE = Pattern.compile("(?m)^\\s*package\\s+[\\w.]+\\s*;");

    private final CodeSettings settings;
    private final JavaCompilers compilers;

    JavaLanguage(CodeSettings settings) {
        this.settings = settings;
        this.compilers = new JavaCompilers(settings.limits().time(), settings.limits().memoryMb(),
                settings.classPath());
    }

    @Override public List<String> labels() { return List.of("java"); }

    /** Without a sandbox the compiler has shown already that Java runs here. */
    @Override public String sample() { return settings.sandbox().isEmpty() ? "" : "void main() {}"; }

    @Override public Built build(String source, Use use, WorkFolder work) {
        String withMain = source + "\nvoid main() {}";
        JavaCompilers.Answer answer = compilers.compile(use == Use.TEST
                ? List.of(source)
                : COMPLETE.matcher(source).find() ? List.of(source, withMain) : List.of(withMain));
        if (answer.compiled().isEmpty()) {
            return new Built(new ProgramResult(answer.late() ? End.TIME : End.EXITED, answer.late() ? -1 : 1, "",
                    answer.errors()), List.of());
        }
        if (use == Use.COMPILE) { return new Built(Built.GOOD, List.of()); }
        JavaCompilers.Compiled compiled = answer.compiled().get();
        compiled.write(work.program());
        return compiled.main().isEmpty()
                ? new Built(new ProgramResult(End.EXITED, 1, "", "no class has a main method"), List.of())
                : new Built(Built.GOOD, command(compiled.main(), work));
    }

    private List<String> command(String main, WorkFolder work) {
        List<String> words = new ArrayList<>(Language.words(settings, "", Map.of(), work));
        words.add(words.isEmpty() ? JavaCompilers.JAVA.toString() : "java"); // a container has its own Java
        words.addAll(List.of("-ea", "-Xmx" + settings.limits().memoryMb() + "m", "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Djava.io.tmpdir=" + work.program(), "-cp",
                work.program() + (settings.classPath().isEmpty() ? "" : File.pathSeparator + settings.classPath()),
                main));
        return words;
    }

    /** The tests become the main method of a compact source file, in which the answer's classes are members. */
    @Override public String tested(String answer, String tests, String mark) {
        return PACKAGE.matcher(answer).replaceFirst("") + "\nvoid main(String[] arguments_) throws Throwable {\n"
                + tests
                + "\nSystem.out.println(\"" + mark + "\");\n}\n";
    }

    @Override public boolean prints() { return true; }

    @Override public void close() { compilers.close(); }
}
