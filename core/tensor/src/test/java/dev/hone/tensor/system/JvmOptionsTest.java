package dev.hone.tensor.system;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Machine;
import dev.hone.testkit.ChildJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JvmOptionsTest {
    @ParameterizedTest
    @ValueSource(strings = {"-XX:TieredStopAtLevel=1", "-XX:TieredStopAtLevel=3", "-Xint", "-XX:-UseCompiler",
            "-XX:CompilationMode=quick-only"})
    void aSlowOptionIsNamed(String option) {
        assertThat(JvmOptions.warning(List.of("-Xmx1g", option)).orElseThrow()).contains("without " + option + ".");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Xmx1g", "-XX:TieredStopAtLevel=1 -XX:TieredStopAtLevel=4", "-Xint -Xmixed",
            "-XX:-TieredCompilation -XX:TieredStopAtLevel=1", "-Dchild=-Xint"})
    void anOptionWithoutAnEffectGetsNoWarning(String options) {
        assertThat(JvmOptions.warning(List.of(options.split(" ")))).isEmpty();
    }

    @Test
    void childrenGetAnAgentOnce() {
        assertThat(JvmOptions.inherited(List.of("-javaagent:my agent.jar", "-Xmx1g", "-agentlib:other"),
                Map.of("JAVA_TOOL_OPTIONS", "'-javaagent:my agent.jar' -Xmx1g")))
                .containsExactly("-Xmx1g", "-agentlib:other");
    }

    @Test
    @Tag("slow")
    void aProgramGetsOneWarningWithTheRemedyAndAvoidsTheVectorApi() throws IOException {
        Process program = new ProcessBuilder(
                ChildJvm.command(Program.class, "-XX:TieredStopAtLevel=1", "-Dhone.jvm.warning=true",
                        "--add-modules=jdk.incubator.vector"))
                .redirectErrorStream(true).start();
        assertThat(program.inputReader().readAllAsString()).containsOnlyOnce("spring-boot.run.optimizedLaunch=false")
                .contains("vectors: false");
    }

    static final class Program {
        public static void main(String[] arguments) {
            Engine.start();
            Engine.threads(1);
            System.out.println("vectors: " + Machine.vectors());
        }
    }
}
