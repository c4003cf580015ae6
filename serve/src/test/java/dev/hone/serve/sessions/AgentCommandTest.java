package dev.hone.serve.sessions;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(OS.WINDOWS)
@Tag("slow")
class AgentCommandTest {
    private static final AgentTask TASK = new AgentTask("http://127.0.0.1:1/sessions/s_1", "a-key", 7, 0,
            List.of(Message.system("Be brief."), Message.user("What's 2 + 2; $(echo no)?")), Map.of("answer", "4"));

    @TempDir
    private Path folder;

    @Test
    void getsTheTaskAndTheAddress() throws Exception {
        Path seen = folder.resolve("seen");
        String command = "{ printf '%s|' \"$OPENAI_BASE_URL\" \"$OPENAI_API_KEY\" \"$HONE_ROW\" \"$HONE_PROMPT\"; cat; } > "
                + seen;
        assertThat(new AgentCommand(command).work(TASK)).isEmpty();
        assertThat(seen).content().isEqualTo("http://127.0.0.1:1/sessions/s_1/v1|a-key|7|What's 2 + 2; $(echo no)?|"
                + "{\"row\":7,\"messages\":[{\"role\":\"system\",\"content\":\"Be brief.\"},"
                + "{\"role\":\"user\",\"content\":\"What's 2 + 2; $(echo no)?\"}]}");
    }

    @Test
    void anErrorHasTheExitCodeAndTheLastOutput() {
        assertThatThrownBy(() -> new AgentCommand("echo lost; exit 3").work(TASK)).hasMessage("exit code 3")
                .hasRootCauseMessage("lost");
    }

    @Test
    void anInterruptEndsTheWholeCommand() throws Exception {
        Path late = folder.resolve("late");
        Thread agent = Thread.startVirtualThread(() -> {
            try {
                new AgentCommand("touch " + folder.resolve("begun") + "; sleep 600; touch " + late).work(TASK);
            } catch (Exception interrupted) {
                // expected
            }
        });
        patiently().until(() -> Files.exists(folder.resolve("begun")));
        agent.interrupt();
        assertThat(agent.join(Duration.ofMinutes(1))).as("the agent has ended").isTrue();
        for (ProcessHandle each : ProcessHandle.current().descendants()
                .filter(process -> process.info().commandLine().orElse("").contains(late.toString())).toList()) {
            each.onExit().get(1, TimeUnit.MINUTES);
        }
        assertThat(late).doesNotExist();
    }
}
