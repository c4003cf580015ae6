package dev.hone.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.text.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code testing/checks/services} uses a server of the official SDK. */
@Tag("slow")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class McpToolsTest {
    private static Environment start(String server) throws Exception {
        return Environments.named("mcp:" + server).create(
                new Task(0, List.of(Message.user("Go")), List.of(), new int[]{1}, Map.of(), Map.of()),
                0);
    }

    private static String command() throws URISyntaxException {
        Path classes = Path.of(SmallMcpServer.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        return "\"" + Path.of(System.getProperty("java.home"), "bin", "java") + "\" -cp \"" + classes + "\" "
                + SmallMcpServer.class.getName();
    }

    private static String weather(Environment server, String city) throws Exception {
        return server.call(new ToolCall("weather", Map.of("city", city))).text();
    }

    private static void requireWeather(String name) throws Exception {
        try (Environment server = start(name)) {
            assertThat(server.tools()).extracting(ToolSpec::name).containsExactly("weather");
            assertThat(weather(server, "Rome")).isEqualTo("dry in Rome");
            assertThat(weather(server, "Oslo")).isEqualTo("{\"degrees\":3}");
            assertThat(weather(server, "Lima")).isEqualTo("foggy\nfile:///map");
            assertThatThrownBy(() -> weather(server, "Atlantis")).hasMessage("no such city");
            assertThat(server.reward()).isEmpty();
        }
    }

    @Test
    void aProcessWithABannerGivesToolsAndEndsWithItsEpisode() throws Exception {
        requireWeather(command());
        assertThat(ProcessHandle.current().children().map(each -> each.info().commandLine().orElse("")))
                .noneMatch(line -> line.contains("SmallMcpServer"));
    }

    @Test
    void anAddressKeepsItsQuery() throws Exception {
        HttpServer server = SmallMcpServer.http();
        String address = "http://localhost:" + server.getAddress().getPort() + "/mcp?key=a%20b";
        try {
            requireWeather(address);
        } finally {
            server.stop(0);
        }
        assertThatThrownBy(() -> start(address)).hasMessageContaining("no connection to the MCP server");
    }

    @Test
    void aCrashAtTheStartShowsTheErrorOutput() {
        assertThatThrownBy(() -> start(command() + " settings.json")).hasMessageContainingAll("ended with exit code 1",
                "no file settings.json");
        assertThatThrownBy(() -> start("no-such-command")).hasMessageContainingAll("cannot be started",
                "no-such-command");
    }

    @Test
    void aCrashInACallLeavesTheEpisodeOut() throws Exception {
        try (Environment server = start(command())) {
            assertThatThrownBy(() -> weather(server, "Pompeii")).hasMessageContaining("ended with exit code 3");
            assertThatThrownBy(server::reward).hasMessageContaining("ended with exit code 3");
        }
    }
}
