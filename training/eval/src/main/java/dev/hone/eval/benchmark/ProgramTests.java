package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.eval.benchmark.Item.Written;
import dev.hone.eval.statistics.PassAtK;
import dev.hone.reward.Score;
import dev.hone.reward.code.CodeRunner;
import dev.hone.reward.code.CodeSettings;
import dev.hone.reward.code.ProgramLimits;
import dev.hone.reward.code.UnavailableException;
import tools.jackson.databind.JsonNode;

/** Runs the Python programs of HumanEval and MBPP with their tests. */
record ProgramTests(CodeRunner python) {
    static CodeRunner runner(String sandbox) {
        return new CodeRunner(new CodeSettings("python", "", "", sandbox, "", ProgramLimits.DEFAULT));
    }

    /** Refuses a machine without the isolation that the setting asks for, before the model writes a program. */
    static void requireSandbox(String sandbox) { runner(sandbox).close(); }

    private static final List<Integer> KS = List.of(1, 10, 100);
    /** Completes the function that a prompt has begun. */
    private static final String STUB = "\n    pass\n";
    /** These imports must be the first statements of a program. */
    private static final Pattern FUTURE = Pattern.compile("(?m)^from __future__ import .*\\n");

    /**
     * pass@1, pass@10 and pass@100 of each question, as far as there are enough programs.
     *
     * @param answers several for each question
     */
    List<Map<String, Score>> scores(Suite suite, List<Written> questions, List<List<String>> answers) {
        try (ExecutorService threads = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
            List<List<Future<Boolean>>> passed = IntStream.range(0, questions.size())
                    .mapToObj(i -> answers.get(i).stream()
                            .map(answer -> threads.submit(() -> passes(suite, questions.get(i).row(), answer)))
                            .toList())
                    .toList();
            return passed.stream().map(ProgramTests::passAtK).toList();
        }
    }

    private static Map<String, Score> passAtK(List<Future<Boolean>> programs) {
        Map<String, Score> scores = new LinkedHashMap<>();
        try {
            int right = 0;
            for (Future<Boolean> program : programs) { right += program.get() ? 1 : 0; }
            for (int k : KS) {
                if (k <= programs.size()) { scores.put("pass@" + k, Score.of(PassAtK.of(programs.size(), right, k))); }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("interrupted while programs run");
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            if (!(cause instanceof UnavailableException || cause instanceof IllegalArgumentException)) {
                throw new IllegalStateException(cause);
            }
            scores.put("pass@1", Score.unusable(String.valueOf(cause.getMessage())));
        }
        return scores;
    }

    private boolean passes(Suite suite, JsonNode row, String answer) {
        if (suite == Suite.MBPP) {
            String tests = row.path("test_setup_code").asString("") + "\n" + lines(row.path("test_imports")) + "\n"
                    + lines(row.path("test_list"));
            python.requireFailure("", List.of(tests));
            return python.test(python.codeIn(answer, tests), tests).succeeded();
        }
        String prompt = row.path("prompt").asString("");
        String name = row.path("entry_point").asString("");
        String tests = row.path("test").asString("") + "\ncheck(" + name + ")";
        python.requireFailure(prompt + STUB, List.of(tests));
        return python.test(program(prompt, name, python.codeIn(answer, name)), tests).succeeded();
    }

    /**
     * The prompt always comes first, as in lm-eval, because it has the imports and helpers. A whole function replaces the
     * one that the prompt has begun.
     */
    private static String program(String prompt, String name, String code) {
        Matcher definition = Pattern.compile("(?m)^([ \\t]*)def\\s+" + Pattern.quote(name) + "\\b").matcher(code);
        String first = code.lines().filter(line -> !line.isBlank()).findFirst().orElse("");
        boolean indented = first.startsWith(" ") || first.startsWith("\t");
        if (definition.find() && (!indented || first.startsWith(definition.group()))) {
            String whole = code.stripTrailing().stripIndent();
            String future = FUTURE.matcher(whole).results().map(MatchResult::group).collect(Collectors.joining());
            return future + prompt + STUB + FUTURE.matcher(whole).replaceAll("");
        }
        return prompt + (indented || !prompt.endsWith("\n") ? code : code.indent(4));
    }

    private static String lines(JsonNode list) {
        return list.valueStream().map(line -> line.asString("")).collect(Collectors.joining("\n"));
    }
}
