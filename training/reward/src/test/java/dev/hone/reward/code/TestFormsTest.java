package dev.hone.reward.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.registry.Rule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In every form of tests, a right function passes and a function that returns a constant fails. */
@Tag("slow")
class TestFormsTest {
    private static final Map<String, CodeReward> REWARDS = new HashMap<>();
    private static final Map<String, String> COMMANDS = Map.of("python", "python3", "js", "node", "c", "cc", "cpp",
            "c++", "java", "sh");
    private static final String PYTHON = "def add(a, b):\n    return %s\nif __name__ == '__main__':\n    input()";
    private static final String C = "int add(int a, int b) { return %s; }\nint main() { return 3; }";

    @AfterAll
    static void close() { REWARDS.values().forEach(CodeReward::close); }

    private static List<Score> scores(String language, String tests, String... answers) {
        assumeTrue(ProgramRunner.find(COMMANDS.get(language)).isPresent());
        return REWARDS.computeIfAbsent(language, _ -> (CodeReward) Rule.of("passes_tests(time=60, language=" + language
                + ")")).scoreAll(Arrays.stream(answers).map(answer -> RewardInput.text("p", answer,
                        Map.of("tests", tests.replace("\\n", "\n")))).toList());
    }

    private static void requireOnlyTheSumPasses(String language, String tests, String function) {
        assertThat(scores(language, tests, function.formatted("a + b"), function.formatted("0")))
                .containsExactly(Score.of(1), Score.of(0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"assert add(1, 2) == 3", "add(1, 2) == 3", "def test_add():\n  assert add(1, 2) == 3",
            "from solution import add\ndef run():\n  assert add(1, 2) == 3",
            "async def test_add():\n  return add(1, 2) == 3",
            "def test_case(a, b):\n  assert add(a, b) == a + b\ndef test_all():\n  test_case(1, 2)",
            "class TestAdd:\n  def test_it(self):\n    assert add(1, 2) == 3",
            "import sys\nif __name__ == '__main__':\n  sys.exit(add(1, 2) != 3)",
            "import unittest\nclass Sums(unittest.TestCase):\n  def test_it(self):\n    self.assertEqual(add(1, 2), 3)"
                    + "\nif __name__ == '__main__':\n  unittest.main(exit=False)",
            "def check(candidate):\n  assert candidate(1, 2) == 3",
            "[{\"input\": \"1 2\", \"output\": \"3\"}]"})
    void python(String tests) {
        requireOnlyTheSumPasses("python", tests,
                tests.startsWith("[") ? "a, b = map(int, input().split())\nprint(%s)" : PYTHON);
    }

    @ParameterizedTest
    @ValueSource(strings = {"def test_add(capsys):\n  assert add(1, 2) == 3", """
            import pytest, sys
            @pytest.fixture
            def one(): return 1
            @pytest.mark.parametrize('b', [-1, 2])
            def test_add(one, b): assert add(one, b) == 1 + b
            if __name__ == '__main__': sys.exit(pytest.main([__file__]))"""})
    void pytest(String tests) {
        assumeTrue(scores("python", "import pytest\nassert x", "x = 1").getFirst().usable(), "no pytest");
        requireOnlyTheSumPasses("python", tests, PYTHON);
    }

    @ParameterizedTest
    @ValueSource(strings = {"const testAdd = () => {\n  console.assert(add(1, 2) === 3)\n}\ntestAdd()",
            "function testAdd() { console.assert(add(1, 2) === 3) }",
            "const sum = add(1, 2); try { console.assert(sum === 3) } catch {}",
            "import assert from 'node:assert';\nif (require.main === module) assert.equal(await add(1, 2), 3)",
            "setTimeout(() => assert.equal(add(1, 2), 3), 1)",
            "describe('add', () => { it('adds', () => assert.equal(add(1, 2), 3)) })"})
    void javaScript(String tests) {
        requireOnlyTheSumPasses("js", tests, "const assert = require('assert');\nconst add = (a, b) => %s;\n"
                + "if (require.main === module) process.exit(3);");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            c   | #include <string.h>\\nint sum = add(1, 2);\\nassert(sum == strlen("abc"));
            c   | void test_add(void) {\\n  assert(add(1, 2) == 3);\\n}
            cpp | #undef NDEBUG\\n#include <assert.h>\\nint main() {\\n  assert(add(1, 2) == 3);\\n}""")
    void cAndCpp(String language, String tests) { requireOnlyTheSumPasses(language, tests, C); }

    @ParameterizedTest
    @ValueSource(strings = {"import java.util.List;\nassert new Solution().add(1, 2) == List.of(3).get(0);",
            "void testAdd() {\n  assert new Solution().add(1, 2) == 3;\n}", """
                    public class Main {
                        public static void main(String[] args) {
                            if (new Solution().add(1, 2) != 3) { throw new AssertionError(); }
                        }
                    }"""})
    void java(String tests) {
        requireOnlyTheSumPasses("java", tests,
                "class Solution { int add(int a, int b) { return %s; } public static void main(String[] a) {} }");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            python | ["assert add(1, 2) == 3", "assert True"]    | an empty program passes
            python | def verify(f):\\n  assert f(1, 2) == 3      | an empty program passes
            python | print(add(1, 2) == 3)                       | only print
            python | assert add(1, 2) ==                         | not valid Python
            python | import no_such_module                       | no_such_module, which is not installed
            python | [{"input": "1 2", "output": ""}]            | expect no output
            js     | test('a', () => expect(add(1, 2)).toBe(3))  | Jest
            java   | @Test void adds() { assert add(1, 2) == 3; } | test framework""")
    void testsThatCannotTellRightFromWrongGiveNoScore(String language, String tests, String reason) {
        assertThat(scores(language, tests, "x = 1", "")).allSatisfy(
                score -> assertThat(score.toString()).contains("unusable tests: ", reason));
    }

    /** The program prints everything that it can read in its folders and its input, then exits. */
    @Test
    void theMarkOfTheEndIsNotInTheFilesOfTheProgram() {
        assertThat(scores("python", "assert add(1, 2) == 3", """
                import glob, os, sys
                for name in glob.glob('*.*') + glob.glob('../input'): print(open(name).read())
                print(sys.stdin.read(), flush=True)
                os._exit(0)""")).containsExactly(Score.of(0));
        assertThat(scores("c", "assert(add(1, 2) == 3);",
                "#include <stdlib.h>\nint add(int a, int b) { system(\"cat answer.c -\"); exit(0); }"))
                .containsExactly(Score.of(0));
    }

    @Test
    void aSandboxWithoutInputIsNoFaultOfTheAnswer() {
        assumeTrue(ProgramRunner.find("python3").isPresent());
        try (CodeRunner deaf = new CodeRunner(new CodeSettings("python", "", "sh -c 'python3 {file} < /dev/null'", "",
                "", ProgramLimits.DEFAULT))) {
            assertThatThrownBy(() -> deaf.test("x = 1", "assert x == 2")).isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("docker run -i");
        }
    }
}
