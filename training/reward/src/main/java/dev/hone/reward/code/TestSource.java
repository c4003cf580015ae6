package dev.hone.reward.code;

import module java.base;

/** Joins an answer and its tests into one source file, for compiled languages. */
final class TestSource {
    private static final Pattern MAIN = Pattern.compile("\\b(?:int|void)\\s+(main)\\s*\\([^()]*\\)[^{};]*\\{");
    /** A function that is not inside a block, if the tests are indented as usual. */
    private static final Pattern FUNCTION = Pattern.compile("(?m)^(?!else\\b|do\\b|new\\b|return\\b|record\\b)"
            + "\\w[\\w <>,:*&\\[\\]]*?[ *&](\\w+) *\\(([^();]*)\\)[\\w\\s,.]*\\{");
    private static final Pattern JAVA_CLASS = Pattern.compile("\\s*(?:(?:public|final)\\s+)*class\\s[\\s\\S]*}\\s*");
    private static final Pattern FRAMEWORK = Pattern.compile("@(?:\\w+\\.)*\\w*Test\\b|(?m)^TEST(?:_F|_CASE)?\\(");
    private static final Pattern IMPORT = Pattern.compile("(?m)^[ \\t]*import\\s+[\\w.* ]+;");
    private static final Pattern PACKAGE = Pattern.compile("(?m)^\\s*package\\s+[\\w.]+\\s*;");
    private static final Pattern INCLUDE = Pattern.compile("(?m)^[ \\t]*#\\s*include\\b.*");
    /** The cleanup function runs if main returns, but not if the answer calls exit. */
    private static final String C_SOURCE = """
            #define main answer_main_
            %s
            #undef main
            #undef NDEBUG
            #include <assert.h>
            #include <stdio.h>
            static char mark_[64];
            __attribute__((constructor(101))) static void read_mark_(void) {
                if (fgets(mark_, sizeof mark_, stdin)) { while (getchar() != EOF) {} }
            }
            static void print_mark_(int *unused) { printf("\\n%%s", mark_); }
            %s
            """;

    private TestSource() {}

    /** For C and C++. The program prints the first line of its input when the tests have ended. */
    static String c(String answer, String tests) {
        String program = MAIN.matcher(tests).find() ? tests : withMain(tests, INCLUDE, "int main(void)");
        return C_SOURCE.formatted(answer,
                MAIN.matcher(program).replaceFirst("$0 int guard_ __attribute__((cleanup(print_mark_))) = 0;"));
    }

    /** @param entry name of the method that runs the tests; it replaces their main method */
    static String java(String answer, String tests, String entry) {
        String source = PACKAGE.matcher(tests).replaceFirst("");
        if (!MAIN.matcher(source).find() && JAVA_CLASS.matcher(IMPORT.matcher(source).replaceAll("")).matches()) {
            throw new UnusableTestsException("they are a class without a main method");
        }
        String program = MAIN.matcher(source).find()
                ? source
                : withMain(source, IMPORT, "void main() throws Throwable");
        program = MAIN.matcher(program).replaceFirst(main -> Matcher.quoteReplacement(
                main.group().replaceFirst("main", entry)));
        // the imports stay in the first line, so that errors have the line numbers of the answer
        return found(IMPORT, program, " ") + PACKAGE.matcher(answer).replaceFirst("") + "\n"
                + IMPORT.matcher(program).replaceAll("");
    }

    /** Statements become the body of main. If the tests are functions, main calls those without parameters. */
    private static String withMain(String tests, Pattern imports, String main) {
        if (FRAMEWORK.matcher(tests).find()) {
            throw new UnusableTestsException("they need a test framework; write statements or a main function");
        }
        List<MatchResult> functions = FUNCTION.matcher(tests).results().toList();
        if (functions.isEmpty()) {
            return found(imports, tests, "\n") + "\n" + main + " {\n" + imports.matcher(tests).replaceAll("")
                    + "\n;}\n";
        }
        List<String> calls = functions.stream().filter(each -> each.group(2).strip().matches("(?:void)?"))
                .filter(each -> each.group().matches("(?s)(?:\\w+ +)*void .*")).map(each -> each.group(1) + "();")
                .toList();
        if (calls.isEmpty()) {
            throw new UnusableTestsException(
                    "they have neither a main function nor a void function without parameters");
        }
        return tests + "\n" + main + " { " + String.join(" ", calls) + " }\n";
    }

    private static String found(Pattern pattern, String text, String separator) {
        return pattern.matcher(text).results().map(MatchResult::group).collect(Collectors.joining(separator));
    }
}
