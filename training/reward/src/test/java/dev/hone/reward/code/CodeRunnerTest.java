package dev.hone.reward.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.reward.code.ProgramResult.End;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CodeRunnerTest {
    private static final CodeRunner JAVA = new CodeRunner(new CodeSettings("java", "", "", "", "",
            new ProgramLimits(Duration.ofSeconds(60), 512, 1024, 16, 64)));
    /** Only for programs that never end. Any load on the machine gives them the same result. */
    private static final Duration SOON = Duration.ofMillis(300);

    @AfterAll
    static void close() { JAVA.close(); }

    private static CodeSettings shell(ProgramLimits limits) {
        return new CodeSettings("sh", "", "sh {file}", "", "", limits);
    }

    /** Runs a script of the shell with small limits but for its time, which a busy machine may take. */
    private static ProgramResult sh(String script) { return sh(script, Duration.ofSeconds(20)); }

    private static ProgramResult sh(String script, Duration time) {
        assumeTrue(Files.isExecutable(Path.of("/bin/sh")));
        try (CodeRunner runner = new CodeRunner(
                shell(new ProgramLimits(time, 64, 16, 8, 1)))) {
            return runner.run(script, "");
        }
    }

    private static long running(String words) {
        return ProcessHandle.allProcesses().filter(ProcessHandle::isAlive)
                .filter(each -> each.info().commandLine().orElse("").contains(words)).count();
    }

    /** A program that prints its folder first has left nothing there. */
    private static ProgramResult cleaned(ProgramResult result) {
        Path folder = Path.of(result.output().lines().findFirst().orElseThrow());
        assertThat(folder.getParent().getFileName().toString()).startsWith("hone-code");
        assertThat(folder.getParent()).doesNotExist();
        return result;
    }

    @Test
    void javaNeedsNeitherClassNorMain() {
        assertThat(JAVA.compiles("public class Adder { static int add(int a, int b) { return a + b; } }")).isTrue();
        assertThat(JAVA.compiles("int add(int a, int b) { return a + b; }")).isTrue();
        assertThat(JAVA.compiles("import java.util.*;\nList<String> words = new ArrayList<>();")).isTrue();
        assertThat(JAVA.compiles("int add(int a, int b) { return a + c; }")).isFalse();
        assertThat(JAVA.compiles("a + b")).isFalse();
        assertThat(JAVA.compiles(" \n")).isFalse();
        assertThat(JAVA.compile("int add(int a) {\n return b; }").errors()).startsWith("line 2: cannot find symbol");
    }

    @Test
    void javaRuns() {
        ProgramResult result = JAVA.run("void main() { IO.println(IO.readln().length()); }", "four");
        assertThat(result).isEqualTo(new ProgramResult(End.EXITED, 0, "4\n", ""));
        assertThat(JAVA.run("package a.b;\nclass Helper { }\npublic class Main { public static void main(String[] a) {"
                + " System.exit(a.length + 3); } }", "").status()).isEqualTo(3);
        assertThat(JAVA.run("void main() { throw new IllegalStateException(\"no\"); }", "").errors()).contains("no");
    }

    @Test
    void testsCallTheAnswer() {
        String twice = "package x;\nclass Solution { int twice(int a) { return 2 * a; } }";
        assertThat(JAVA.test(twice, "assert new Solution().twice(3) == 6;").succeeded()).isTrue();
        assertThat(JAVA.test(twice, "assert new Solution().twice(3) == 7;").succeeded()).isFalse();
        assertThat(JAVA.test("int twice(int a) { return a + a; }\nvoid main() {}", "assert twice(3) == 6;").succeeded())
                .isTrue();
        // an answer cannot pass by leaving before the tests
        assertThat(JAVA.test("int twice(int a) { System.exit(0); return 0; }", "assert twice(3) == 6;").errors())
                .isEqualTo("the program ended before its tests did");
    }

    /** The number of lambdas doubles the types that javac tries at each level. */
    @Test
    void sourcesThatKeepTheCompilerBusyEnd() {
        try (CodeRunner java = new CodeRunner(new CodeSettings("java", "", "", "", "",
                new ProgramLimits(Duration.ofSeconds(3), 256, 16, 8, 1)))) {
            String nested = "<T> T f(java.util.function.Supplier<T> s) { return s.get(); }\n"
                    + "<T> T f(java.util.concurrent.Callable<T> s) { return null; }\nObject a = "
                    + "f(() -> ".repeat(40) + "1" + ")".repeat(40) + ";";
            ProgramResult result = java.compile(nested);
            assertThat(result.succeeded()).isFalse();
            assertThat(java.compiles("int a;")).isTrue();
        }
    }

    @Test
    void loopsEnd() {
        assertThat(sh("while true; do :; done", SOON).end()).isEqualTo(End.TIME);
        assertThat(sh("trap '' TERM INT; sleep 6100.5", SOON).end()).isEqualTo(End.TIME);
        assertThat(running("sleep 6100.5")).isZero();
    }

    @Test
    void outputIsLimited() {
        ProgramResult result = sh("while true; do echo aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa; done");
        assertThat(result.end()).isEqualTo(End.OUTPUT);
        assertThat(result.output()).hasSizeLessThanOrEqualTo(16 * 1024).startsWith("aaaa");
    }

    @Test
    void processesAreLimitedAndNoneIsLeft() {
        ProgramResult result = sh("for i in 1 2 3 4 5 6 7 8 9 10 11 12; do sleep 62.5 & done; wait");
        assertThat(result.end()).isEqualTo(End.PROCESSES);
        assertThat(running("sleep 62.5")).isZero();
    }

    /** Also a process in a session of its own, whose parents have ended. */
    @Test
    void processesInTheBackgroundEndWithTheirProgram() {
        assertThat(sh("sleep 63.5 & (setsid sleep 63.5 &); sleep 0.1; echo done"))
                .isEqualTo(new ProgramResult(End.EXITED, 0, "done\n", ""));
        assertThat(running("sleep 63.5")).isZero();
    }

    @Test
    void filesAreLimitedAndDeleted() {
        assertThat(cleaned(sh("pwd; i=0; while [ $i -lt 2000 ]; do echo a > file$i; i=$((i+1)); done; sleep 60")).end())
                .isEqualTo(End.DISK);
        assertThat(cleaned(sh("pwd; head -c 3000000 /dev/zero > large; echo $?")).output()).doesNotEndWith("\n0\n");
        assertThat(cleaned(sh("pwd; mkdir -p a/b; ln -s / a/link; chmod 000 a/b; cat; echo $HONE_SECRET $TMPDIR"))
                .output()).endsWith("program\n");
    }

    @Test
    void memoryIsLimited() {
        assumeTrue(Files.isReadable(Path.of("/proc/self/stat")));
        assertThat(JAVA.run("void main() { var a = new ArrayList<int[]>(); while (true) a.add(new int[1 << 20]); }", "")
                .succeeded()).isFalse();
        assertThat(sh("a=aaaaaaaaaaaaaaaa; while true; do a=$a$a; done").end())
                .isIn(End.MEMORY, End.EXITED);
    }

    @Test
    void aMissingCommandIsNoFaultOfTheAnswer() {
        try (CodeRunner none = new CodeRunner(
                new CodeSettings("cobol", "", "no-such-command {file}", "", "", ProgramLimits.DEFAULT))) {
            assertThatThrownBy(() -> none.run("x", "")).isInstanceOf(UnavailableException.class)
                    .hasMessage("the command no-such-command was not found on the PATH");
        }
        try (CodeRunner broken = new CodeRunner(
                new CodeSettings("python", "", "", "sh -c \"echo no daemon >&2; exit 125\"", "",
                        ProgramLimits.DEFAULT))) {
            assertThatThrownBy(() -> broken.run("print(1)", "")).isInstanceOf(UnavailableException.class)
                    .hasMessage(
                            "this machine cannot run python programs: a correct test program ended with exit code 125:"
                                    + " no daemon");
        }
    }

    @Test
    void aSandboxStandsBeforeTheCommand() {
        assumeTrue(Files.isExecutable(Path.of("/bin/sh")));
        try (CodeRunner runner = new CodeRunner(new CodeSettings("sh", "", "sh {file}",
                "env INSIDE=\"{memory} {seconds}\"", "", ProgramLimits.DEFAULT))) {
            assertThat(runner.run("echo $INSIDE '{file}'", "").output()).isEqualTo("512 6 {file}\n");
        }
    }

    /** For systems without /proc. */
    @Test
    void theTableOfProcessesCanComeFromACommand() {
        assumeTrue(ProgramRunner.find("ps").isPresent());
        assertThat(ProcessTree.ofCommand()).hasSizeGreaterThan(1);
    }
}
