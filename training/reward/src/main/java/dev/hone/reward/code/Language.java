package dev.hone.reward.code;

import module java.base;

/**
 * A language whose programs are compiled and run by commands. {@code {file}} is the source file.
 *
 * @param labels names behind the opening fence of a code block
 * @param file name of the source file
 * @param build command that compiles or checks a source file; can be empty
 * @param run command that runs it; without {@code {file}} it runs the output of {@code build}
 * @param testing how tests are run on an answer
 * @param sample a correct program
 * @param settings sandbox and limits
 */
record Language(List<String> labels, String file, String build, String run, Testing testing, String sample,
        CodeSettings settings) implements Toolchain {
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

    static Language of(CodeSettings settings) {
        String name = settings.language().toLowerCase(Locale.ROOT);
        Language known = switch (name) {
            case "python", "python3", "py" -> new Language(List.of("python", "python3", "py"), "answer.py",
                    "python3 -m py_compile {file}", "python3 {file}", Testing.SCRIPT, "print(1)", settings);
            case "javascript", "js", "node" -> new Language(List.of("javascript", "js", "node"), "answer.js",
                    "node --check {file}", "node {file}", Testing.SCRIPT, "console.log(1)", settings);
            case "c" -> new Language(List.of("c"), "answer.c", "cc -o program {file} -lm", "./program", Testing.C,
                    "int main(void) { return 0; }", settings);
            case "cpp", "c++" -> new Language(List.of("cpp", "c++"), "answer.cpp", "c++ -o program {file}", "./program",
                    Testing.C, "int main() { return 0; }", settings);
            default -> new Language(List.of(name), "answer." + name, "", "", Testing.APPENDED, "", settings);
        };
        return settings.build().isEmpty() && settings.command().isEmpty() ? known : known.withCommands();
    }

    /** The commands of the settings replace those of the language. */
    private Language withCommands() {
        String command = settings.command().isEmpty() ? run : settings.command();
        String compiler = settings.build().isEmpty() && !command.contains(FILE) ? build : settings.build();
        return new Language(labels, file, compiler, command, testing, sample, settings);
    }

    @Override public Built build(String source, Use use, WorkFolder work) {
        work.add(file, source.getBytes(StandardCharsets.UTF_8));
        ProgramResult built = use == Use.COMPILE || isMade()
                ? ProgramRunner.run(words(build, "build", work), work, "", settings.limits())
                : Built.GOOD;
        return new Built(built, use == Use.COMPILE ? List.of() : words(run, "command", work));
    }

    @Override public Built buildTests(String answer, String tests, WorkFolder work) {
        String source = switch (testing) {
            case SCRIPT -> {
                String extension = file.substring(file.lastIndexOf('.'));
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

    /** Whether the build makes the program that runs. */
    private boolean isMade() { return !build.isEmpty() && !run.contains(FILE); }

    private List<String> words(String command, String setting, WorkFolder work) {
        if (command.isBlank()) {
            throw new UnavailableException("there is no " + setting + " for " + labels.getFirst());
        }
        return words(settings, command, Map.of("file", file), work);
    }

    /** The words of a command behind those of the sandbox. They are separated by blanks and can be quoted. */
    static List<String> words(CodeSettings settings, String command, Map<String, String> more, WorkFolder work) {
        Map<String, String> values = new HashMap<>(more);
        values.put("folder", work.program().toString());
        values.put("seconds", Long.toString(settings.limits().time().toSeconds() + 1));
        values.put("memory", Integer.toString(settings.limits().memoryMb()));
        return WORD.matcher(settings.sandbox() + " " + command).results()
                .map(word -> QUOTED.matcher(word.group()).replaceAll(part -> Matcher.quoteReplacement(
                        part.group(1) == null ? part.group(2) : part.group(1))))
                .map(word -> replaced(word, values)).toList();
    }

    /** Replaces {@code {name}} for these names only, because code has braces, too. */
    static String replaced(String text, Map<String, String> values) {
        if (values.isEmpty()) { return text; }
        return Pattern.compile("\\{(" + values.keySet().stream().map(Pattern::quote).collect(Collectors.joining("|"))
                + ")}").matcher(text)
                .replaceAll(name -> Matcher.quoteReplacement(values.getOrDefault(name.group(1), "")));
    }

    @Override public boolean marks() { return testing != Testing.APPENDED; }

    @Override public void close() {
        // has no resources
    }
}
