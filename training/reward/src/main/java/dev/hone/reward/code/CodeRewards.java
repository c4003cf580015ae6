package dev.hone.reward.code;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardSpec;

/** Rewards for programs: they compile, they run, they pass tests. */
public final class CodeRewards {
    private static final String LANGUAGE = "java, python, javascript, c, cpp, or another name with build or command.";
    private static final String FRAME = "Source template. {code} is replaced by the answer's code, {prompt} and"
            + " {COLUMN} by texts of the row. Empty = only the code.";
    private static final String BUILD = "Command that compiles or checks {file}. Default: that of the language.";
    private static final String COMMAND = "Command that runs {file}. Default: that of the language.";
    private static final String SANDBOX = "Empty = isolated from files, network and other processes; none = not"
            + " isolated; or a command prefix such as docker run … IMAGE, with {folder}, {memory} and {seconds}.";
    private static final String CLASS_PATH = "Class path for Java.";
    private static final String TIME = "CPU time limit for one run in seconds; the wall-clock limit is three times as"
            + " long.";
    private static final String MEMORY = "Memory limit in MB for one program, including all its processes.";
    private static final String OUTPUT = "Output in KB.";
    private static final String PROCESSES = "Maximum number of processes per program.";
    private static final String DISK = "Disk limit in MB for the files of one program.";
    private static final String PARALLEL = "Number of programs that run in parallel; 0 = one per processor.";

    private CodeRewards() {}

    private static CodeReward reward(CodeSettings settings, String frame, int parallel, CodeReward.Check check) {
        return new CodeReward(settings, frame, parallel > 0 ? parallel : Runtime.getRuntime().availableProcessors(),
                check);
    }

    private static ProgramLimits limits(double time, int memory, int output, int processes, int disk) {
        return new ProgramLimits(Duration.ofMillis(Math.max(1, Math.round(time * 1000))), memory, output, processes,
                disk);
    }

    private static void check(String language, String build, String command, String frame, boolean runs) {
        boolean known = language.equalsIgnoreCase("java") || !Language.Commands.of(language).run().isEmpty();
        new Checks().require(known || !(runs ? command : build).isEmpty(), "language", language,
                "java, python, javascript, c or cpp, or another name with " + (runs ? "command" : "build"), "")
                .require(!language.equalsIgnoreCase("java") || build.isEmpty() && command.isEmpty(), "command",
                        build + command, "no command for java, which has a built-in compiler",
                        "Give the language another name, such as kotlin.")
                .require(frame.isEmpty() || frame.contains("{code}"), "frame", frame, "a text with {code}", "").done();
    }

    /** 1 if the code has no errors, otherwise 0. It does not run. */
    @SettingGroup("compiles")
    public record Compiles(
            @Setting(value = "java", doc = LANGUAGE)
            String language,
            @Setting(doc = FRAME)
            String frame,
            @Setting(doc = BUILD)
            String build,
            @Setting(doc = SANDBOX)
            String sandbox,
            @Setting(doc = CLASS_PATH)
            String classPath,
            @Setting(value = "5", above = 0, doc = TIME)
            double time,
            @Setting(value = "512", min = 1, doc = MEMORY)
            int memory,
            @Setting(value = "0", min = 0, doc = PARALLEL)
            int parallel) implements RewardSpec {
        public Compiles {
            check(language, build, "", frame, false);
            new Checks().require(!language.equalsIgnoreCase("java") || Sandbox.prefix(sandbox).isEmpty(), "sandbox",
                    sandbox, "nothing or none for java, which has a built-in compiler").done();
        }

        @Override public void requireAvailable() { Sandbox.require(sandbox); }

        @Override public RewardFunction open() {
            ProgramLimits most = ProgramLimits.DEFAULT;
            return reward(new CodeSettings(language, build, "", sandbox, classPath,
                    limits(time, memory, most.outputKb(), most.processes(), most.diskMb())), frame, parallel,
                    CodeReward::compiled);
        }
    }

    /** 1 if the program ends with exit code 0 within its limits, otherwise 0. */
    @SettingGroup("runs")
    public record Runs(
            @Setting(value = "java", doc = LANGUAGE)
            String language,
            @Setting(doc = FRAME)
            String frame,
            @Setting(doc = BUILD)
            String build,
            @Setting(doc = COMMAND)
            String command,
            @Setting(doc = SANDBOX)
            String sandbox,
            @Setting(doc = CLASS_PATH)
            String classPath,
            @Setting(value = "5", above = 0, doc = TIME)
            double time,
            @Setting(value = "512", min = 1, doc = MEMORY)
            int memory,
            @Setting(value = "1024", min = 1, doc = OUTPUT)
            int output,
            @Setting(value = "16", min = 1, doc = PROCESSES)
            int processes,
            @Setting(value = "64", min = 1, doc = DISK)
            int disk,
            @Setting(value = "0", min = 0, doc = PARALLEL)
            int parallel) implements RewardSpec {
        public Runs { check(language, build, command, frame, true); }

        @Override public void requireAvailable() { Sandbox.require(sandbox); }

        @Override public RewardFunction open() {
            return reward(new CodeSettings(language, build, command, sandbox, classPath,
                    limits(time, memory, output, processes, disk)), frame, parallel, CodeReward::ran);
        }
    }

    /** The share of the row's tests that the program passes. */
    @SettingGroup("passes_tests")
    public record PassesTests(
            @Setting(value = "tests", doc = "Column with the tests: inputs and outputs, or statements that call the"
                    + " answer's functions.")
            String fact,
            @Setting(value = "java", doc = LANGUAGE)
            String language,
            @Setting(value = "false", doc = "1 if all tests pass, otherwise 0.")
            boolean all,
            @Setting(doc = FRAME)
            String frame,
            @Setting(doc = BUILD)
            String build,
            @Setting(doc = COMMAND)
            String command,
            @Setting(doc = SANDBOX)
            String sandbox,
            @Setting(doc = CLASS_PATH)
            String classPath,
            @Setting(value = "5", above = 0, doc = TIME)
            double time,
            @Setting(value = "512", min = 1, doc = MEMORY)
            int memory,
            @Setting(value = "1024", min = 1, doc = OUTPUT)
            int output,
            @Setting(value = "16", min = 1, doc = PROCESSES)
            int processes,
            @Setting(value = "64", min = 1, doc = DISK)
            int disk,
            @Setting(value = "0", min = 0, doc = PARALLEL)
            int parallel) implements RewardSpec {
        public PassesTests { check(language, build, command, frame, true); }

        @Override public void requireAvailable() { Sandbox.require(sandbox); }

        @Override public RewardFunction open() {
            return reward(new CodeSettings(language, build, command, sandbox, classPath,
                    limits(time, memory, output, processes, disk)), frame, parallel,
                    (reward, input) -> reward.tested(input, fact, all));
        }
    }
}
