package dev.hone.eval.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.eval.benchmark.Item.Written;
import dev.hone.reward.Score;
import dev.hone.reward.code.CodeRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
class ProgramTestsTest {
    private static Written question(Suite suite, String json) {
        return (Written) suite.item(new JsonMapper().readTree(json), "");
    }

    private static void assumePython() {
        assumeTrue(Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, "python3"))), "no python3");
    }

    @Test
    void programsRunWithTheTestsOfTheirQuestion() {
        assumePython();
        Written twice = question(Suite.HUMANEVAL,
                """
                        {"task_id": "a/0", "prompt": "def twice(x):\\n    '''Twice.'''\\n", "entry_point": "twice",
                         "canonical_solution": "    return 2 * x\\n", "test": "def check(candidate):\\n    assert candidate(3) == 6\\n"}
                        """);
        Written add = question(Suite.MBPP, """
                {"task_id": 1, "text": "Write a function to add.", "code": "def add(a, b): return a + b",
                 "test_list": ["assert add(1, 2) == 3", "assert add(2, 2) == 4"], "test_setup_code": ""}
                """);
        assertThat(add.prompt()).endsWith("add. Your code should pass these tests:\n\nassert add(1, 2) == 3\n"
                + "assert add(2, 2) == 4\n[BEGIN]\n");
        try (CodeRunner python = CodeRunner.of("python")) {
            ProgramTests tests = new ProgramTests(python);
            assertThat(tests.scores(Suite.HUMANEVAL, List.of(twice), List.of(List.of("    return 2 * x",
                    "Here:\n```python\ndef twice(x):\n    return x + x\n```", "    return x", "    return"))))
                    .containsExactly(Map.of("pass@1", Score.of(0.5)));
            assertThat(tests.scores(Suite.MBPP, List.of(add), List.of(List.of("def add(a, b): return a + b\n"))))
                    .containsExactly(Map.of("pass@1", Score.of(1)));
        }
    }

    private static Written total(String test) { return question(Suite.HUMANEVAL,
            new JsonMapper().writeValueAsString(Map.of("entry_point", "total", "prompt", """
                    from typing import List

                    def size(x): return abs(x)

                    def total(xs: List[int]):
                        '''Sums the sizes.'''
                    """, "test", "def check(candidate):\n    " + test + "\n"))); }

    @Test
    void everyFormOfAnAnswerHasTheImportsAndHelpersOfThePrompt() {
        assumePython();
        String body = "    sizes = map(size, xs)\n    return sum(sizes)\n";
        String whole = "def total(xs: List[int]):\n" + body;
        String usage = "\nUse it so:\n```python\nprint(total([1]))\n```";
        List<List<String>> answers = Stream.of(whole, "```python\n" + body + "```" + usage, body + "```" + usage,
                "```python\nfrom __future__ import annotations\n" + whole + "```" + usage,
                "```\nreturn sum(map(size, xs))\n```", whole + "\nif __name__ == '__main__':\n    total(input())")
                .map(List::of).toList();
        try (CodeRunner python = CodeRunner.of("python")) {
            assertThat(new ProgramTests(python).scores(Suite.HUMANEVAL,
                    Collections.nCopies(answers.size(), total("assert candidate([1, -2]) == 3")), answers))
                    .hasSameSizeAs(answers).containsOnly(Map.of("pass@1", Score.of(1)));
            assertThat(new ProgramTests(python).scores(Suite.HUMANEVAL, List.of(total("candidate([1])")),
                    List.of(List.of(whole))).getFirst().get("pass@1").toString()).contains("an empty program passes");
        }
    }
}
