package dev.hone.reward.code;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class CodeBlockTest {
    private static final List<String> JAVA = List.of("java");

    @Test
    void theLastBlockOfTheLanguage() {
        assertThat(CodeBlock.of("a\n```java\nint a;\n```\n```Java title=b\nint b;\n```\n```sh\njava B\n```", JAVA))
                .isEqualTo("int b;\n");
        assertThat(CodeBlock.of("```\nint a;\n```\n```sh\njava A\n```", JAVA)).isEqualTo("int a;\n");
        assertThat(CodeBlock.of("```sh\njava A\n```", JAVA)).isEmpty();
        assertThat(CodeBlock.of("````java\n// ```\nint a;\n````", JAVA)).isEqualTo("// ```\nint a;\n");
    }

    @Test
    void indentedOrUnclosedBlocks() {
        assertThat(CodeBlock.of("1. So:\n   ```java\n   if (a) {\n       b();\n   }\n   ```", JAVA))
                .isEqualTo("if (a) {\n    b();\n}\n");
        assertThat(CodeBlock.of("```java\nint a", JAVA)).isEqualTo("int a\n");
    }

    @Test
    void codeWithoutABlock() { assertThat(CodeBlock.of("int a;", JAVA)).isEqualTo("int a;"); }

    @Test
    void aBodyKeepsItsIndentation() {
        for (String answer : List.of("```java\n    return a;\n```", "    return a;\n```", "    return a;\n```\nDone.",
                "1. So:\n   ```java\n       return a;\n   ```", "    return a;\n```\nUse:\n```java\nf(1);\n```")) {
            assertThat(CodeBlock.forTests(answer, JAVA, "f(2)")).as(answer).isEqualTo("    return a;\n");
        }
    }

    @Test
    void anExampleOfUsageIsNotTheAnswer() {
        String answer = "```java\nint f(int a) { return 0; }\n```\nBetter:\n```java\nint f(int a) { return a; }\n```\n"
                + "```java\nint main() { f(1); return 0; }\n```";
        assertThat(CodeBlock.forTests(answer, JAVA, "void main() { assert f(2) == 2; }"))
                .isEqualTo("int f(int a) { return a; }\n");
    }
}
