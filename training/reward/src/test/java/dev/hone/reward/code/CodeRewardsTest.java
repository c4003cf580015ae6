package dev.hone.reward.code;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.reward.BatchReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.registry.Rule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CodeRewardsTest {
    private static final String ADD = "```java\nint add(int a, int b) { return a + b; }\n```";

    private static List<Score> scores(String rule, Map<String, String> facts, String... answers) {
        BatchReward reward = (BatchReward) Rule.of(rule);
        try (AutoCloseable _ = (AutoCloseable) reward) {
            return reward.scoreAll(Arrays.stream(answers).map(answer -> RewardInput.text("p", answer, facts)).toList());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void answersAreCompiled() {
        assertThat(scores("compiles(java)", Map.of(), "Here it is:\n" + ADD + "\nIt adds.", "class A {}", "Sorry.", "",
                "```python\nclass A: pass\n```"))
                .containsExactly(Score.of(1), Score.of(1), Score.of(0), Score.of(0), Score.of(0));
    }

    @Test
    void testsOfTheRowAreStatementsOrInputsWithOutputs() {
        assertThat(scores("passes_tests(tests)",
                Map.of("tests", "[\"assert add(1, 2) == 3;\", \"assert add(0, 0) == 1;\"]"),
                ADD)).containsExactly(Score.of(0.5));
        Map<String, String> lines = Map.of("cases",
                "{\"inputs\": [\"1 2\\n\", \"5 5\\n\"], \"outputs\": [\"3\\n\", \"10\"]}");
        assertThat(scores("passes_tests(cases, language=sh, command=\"sh {file}\", all=true)", lines,
                "read a b; echo $((a + b))", "echo 3", "exit 1"))
                .containsExactly(Score.of(1), Score.of(0), Score.of(0));
        assertThat(scores("passes_tests(tests)", Map.of(), ADD).getFirst())
                .isEqualTo(Score.unusable("the row has no tests to compare with"));
    }

    @Test
    void codeInTheReasoningIsNotTheAnswer() {
        assertThat(scores("runs(sh, command=\"sh {file}\")", Map.of(), "<think>```sh\nfalse\n```</think>\ntrue",
                "<think>\n```sh\ntrue\n```\n")).containsExactly(Score.of(1), Score.of(0));
    }

    @Test
    void aFrameHasTheCodeAndColumnsOfTheRow() {
        assertThat(
                scores("runs(sh, command=\"sh {file}\", frame=\"test {limit} -gt {code}\")", Map.of("limit", "5"), "3",
                        "7"))
                .containsExactly(Score.of(1), Score.of(0));
    }

    /** HumanEval: the answer continues the prompt, and the tests are a function. */
    @Test
    void pythonRunsByItsCommand() {
        assumeTrue(ProgramRunner.find("python3").isPresent());
        String check = "def check(candidate):\n    assert candidate(2) == 4\n";
        RewardInput input = RewardInput.text("def twice(x):\n", "    return 2 * x",
                Map.of("test", check, "entry_point", "twice"));
        String rule = "passes_tests(test, language=python, frame=\"{prompt}{code}\")";
        try (CodeReward reward = (CodeReward) Rule.of(rule)) {
            assertThat(reward.scoreAll(List.of(input, input.answered("    return x"),
                    input.answered("    raise SystemExit(0)"), input.answered("    return 2 *"))))
                    .containsExactly(Score.of(1), Score.of(0), Score.of(0), Score.of(0));
        }
        assertThat(scores("compiles(python)", Map.of(), "x = 1", "x = = 1")).containsExactly(Score.of(1), Score.of(0));
    }

    @Test
    void whatTheMachineLacksIsNoScore() {
        assertThat(scores("runs(kotlin, command=\"no-such-command {file}\")", Map.of(), "x"))
                .containsExactly(Score.unusable("the command no-such-command was not found on the PATH"));
    }

    @Test
    void settingsAreChecked() {
        assertThatThrownBy(() -> Rule.of("runs(kotlin)")).hasMessageContaining("another name with command");
        assertThatThrownBy(() -> Rule.of("runs(java, command=\"java {file}\")"))
                .hasMessageContaining("no command for java");
        assertThatThrownBy(() -> Rule.of("compiles(frame=\"class A {}\")")).hasMessageContaining("a text with {code}");
        assertThatThrownBy(() -> Rule.of("compiles(jav)")).hasMessageContaining("language");
    }
}
