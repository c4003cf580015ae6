package dev.hone.eval.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.eval.benchmark.Item.Written;
import dev.hone.reward.Score;
import dev.hone.reward.code.CodeRunner;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class ProgramTestsTest {
    private static Written question(Suite suite, String json) {
        return (Written) suite.item(new JsonMapper().readTree(json), "");
    }

    @Test
    void programsRunWithTheTestsOfTheirQuestion() {
        assumeTrue(Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, "python3"))), "no python3");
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
}
