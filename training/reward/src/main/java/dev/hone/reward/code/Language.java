package dev.hone.reward.code;

import module java.base;

/** A language whose programs are compiled and run by commands. */
record Language(Commands commands, CodeSettings settings, ProgramRunner runner) implements Toolchain {
    private static final String FILE = "{file}";
    private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|[^\\s\"'])+");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");

    /** How tests are run on an answer. */
    enum Testing {
        /** The script {@code run_tests} in the resources loads the answer and reads the tests from a pipe. */
        SCRIPT,
        /** {@link TestSource#c} joins answer and tests. */
        C,
        /** The tests follow the answer in its file. Nothing shows whether they have run. */
        APPENDED
    }

    /**
     * The commands of a language. {@code {file}} is the source file.
     *
     * @param labels names behind the opening fence of a code block
     * @param file name of the source file
     * @param build command that compiles or checks a source file; can be empty
     * @param run command that runs it; without {@code {file}} it runs the output of {@code build}
     * @param testing how tests are run on an answer
     * @param sample a correct program
     */
    record Commands(List<String> labels, String file, String build, String run, Testing testing, String sample) {
        static Commands of(String language) {
            String name = language.toLowerCase(Locale.ROOT);
            return switch (name) {
                case "python", "python3", "py" -> new Commands(List.of("python", "python3", "py"), "answer.py",
                        "python3 -m py_compile {file}", "python3 {file}", Testing.SCRIPT, "print(1)");
                case "javascript", "js", "node" -> new Commands(List.of("javascript", "js", "node"), "answer.js",
                        "node --check {file}", "node {file}", Testing.SCRIPT, "console.log(1)");
                case "c" -> new Commands(List.of("c"), "answer.c", "cc -o program {file} -lm", "./program", Testing.C,
                        "int main(void) { return 0; }");
                case "cpp", "c++" -> new Commands(List.of("cpp", "c++"), "answer.cpp", "c++ -o program {file}",
                        "./program", Testing.C, "int main() { return 0; }");
                default -> new Commands(List.of(name), "answer." + name, "", "", Testing.APPENDED, "");
            };
        }

        /** The commands of the settings replace those of the language. */
        Commands with(CodeSettings settings) {
            if (settings.build().isEmpty() && settings.command().isEmpty()) { return this; }
            String command = settings.command().isEmpty() ? run : settings.command();
            String compiler = settings.build().isEmpty() && !command.contains(FILE) ? build : settings.build();
            return new Commands(labels, file, compiler, command, testing, sample);
        }

        /** Whether the build makes the program that runs. */
        boolean isMade() { return !build.isEmpty() && !run.contains(FILE); }
    }

    static Language of(CodeSettings settings, Map<String, String> environment) {
        Commands commands = Commands.of(settings.language()).with(settings);
        Sandbox sandbox = new Sandbox(settings.sandbox(), commands.build() + " " + commands.run(), List.of(),
                environment);
        return new Language(commands, settings, new ProgramRunner(sandbox, settings.limits()));
    }

    @Override public List<String> labels() { return commands.labels(); }

    @Override public String sample() { return commands.sample(); }

    @Override public Built build(String source, Use use, WorkFolder work) {
        work.add(commands.file(), source.getBytes(StandardCharsets.UTF_8));
        ProgramResult built = use == Use.COMPILE || commands.isMade()
                ? runner.run(words(commands.build(), "build", work), work, "")
                : Built.GOOD;
        if (use == Use.COMPILE) { return new Built(built, List.of()); }
        if (commands.isMade() && runner.sandbox().isolates()) { work.makeExecutable(); } // the linker could not
        return new Built(built, words(commands.run(), "command", work));
    }

    @Override public Built buildTests(String answer, String tests, WorkFolder work) {
        String source = switch (commands.testing()) {
            case SCRIPT -> {
                String extension = commands.file().substring(commands.file().lastIndexOf('.'));
                work.add("solution" + extension, answer.getBytes(StandardCharsets.UTF_8));
                yield new String(resource("run_tests" + extension), StandardCharsets.UTF_8);
            }
            case C -> TestSource.c(answer, tests);
            case APPENDED -> answer + "\n" + tests + "\n";
        };
        return build(source, Use.RUN, work);
    }

    /** A file of this package. */
    static byte[] resource(String name) {
        try (InputStream in = Objects.requireNonNull(Language.class.getResourceAsStream(name), name)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UnavailableException("Hone's own file " + name + " cannot be read", e);
        }
    }

    private List<String> words(String command, String setting, WorkFolder work) {
        if (command.isBlank()) {
            throw new UnavailableException("there is no " + setting + " for " + labels().getFirst());
        }
        return words(settings, command, Map.of("file", commands.file()), work);
    }

    /** The words of a command behind those of the sandbox. */
    static List<String> words(CodeSettings settings, String command, Map<String, String> more, WorkFolder work) {
        Map<String, String> values = new HashMap<>(more);
        values.put("folder", work.program().toString());
        values.put("seconds", Long.toString(settings.limits().time().toSeconds() + 1));
        values.put("memory", Integer.toString(settings.limits().memoryMb()));
        return split(Sandbox.prefix(settings.sandbox()) + " " + command).stream().map(word -> replaced(word, values))
                .toList();
    }

    /** The words of a command. They are separated by blanks and can be quoted. */
    static List<String> split(String command) {
        return WORD.matcher(command).results().map(word -> QUOTED.matcher(word.group()).replaceAll(
                part -> Matcher.quoteReplacement(part.group(1) == null ? part.group(2) : part.group(1)))).toList();
    }

    /** Replaces {@code {name}} for these names only, because code has braces, too. */
    static String replaced(String text, Map<String, String> values) {
        if (values.isEmpty()) { return text; }
        return Pattern.compile("\\{(" + values.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|"))
                + ")}").matcher(text)
                .replaceAll(name -> Matcher.quoteReplacement(values.getOrDefault(name.group(1), "")));
    }

    @Override public boolean marks() { return commands.testing() != Testing.APPENDED; }

    @Override public void close() {
        // has no resources
    }
}
