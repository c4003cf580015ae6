package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.eval.benchmark.Item.Written;
import dev.hone.eval.statistics.PassAtK;
import dev.hone.reward.Score;
import dev.hone.reward.code.CodeRunner;
import dev.hone.reward.code.UnavailableException;
import tools.jackson.databind.JsonNode;

/** Runs the Python programs of HumanEval and MBPP with their tests. */
record ProgramTests(CodeRunner python) {
    private static final List<Integer> KS = List.of(1, 10, 100);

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
            if (!(e.getCause() instanceof UnavailableException missing)) {
                throw new IllegalStateException(e.getCause());
            }
            scores.put("pass@1", Score.unusable(String.valueOf(missing.getMessage())));
        }
        return scores;
    }

    private boolean passes(Suite suite, JsonNode row, String answer) {
        String code = python.codeIn(answer);
        if (suite == Suite.MBPP) {
            String first = row.path("test_setup_code").asString("") + "\n"
                    + lines(row.path("test_imports")) + "\n";
            return python.test(code, first + lines(row.path("test_list"))).succeeded();
        }
        String name = row.path("entry_point").asString("");
        boolean whole = Pattern.compile("(?m)^def\\s+" + Pattern.quote(name) + "\\b").matcher(code).find();
        return python.test(whole ? code : row.path("prompt").asString("") + code,
                row.path("test").asString("") + "\ncheck(" + name + ")").succeeded();
    }

    private static String lines(JsonNode list) {
        return list.valueStream().map(line -> line.asString("")).collect(Collectors.joining("\n"));
    }
}
