package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.testkit.HubServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PushCommandTest {
    @Test
    void filesBecomePublicOnlyOnRequest(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("config.json"), "{}");
        Files.writeString(folder.resolve("README.md"), "# A model\n");
        try (HubServer server = new HubServer()) {
            Map<String, String> hub = Map.of("HF_HUB_OFFLINE", "0", "HF_ENDPOINT", server.address().toString(),
                    "HF_TOKEN",
                    HubServer.TOKEN);
            hub.forEach(System::setProperty);
            try {
                assertThat(Cli.run("push", folder.toString(), "org/new").code()).isZero();
                assertThat(server.isPrivate("models/org/new")).isTrue();

                server.put("models/org/open", HubServer.Access.ALL, Map.of(".gitattributes", new byte[0]));
                Cli refused = Cli.run("push", folder.toString(), "org/open", "--revision", "draft");
                assertThat(refused.code()).isNotZero();
                assertThat(refused.err()).contains("org/open exists and is public", "--private=false");
                assertThat(server.commits("models/org/open")).isEqualTo(1);
                assertThat(Cli.run("push", folder.toString(), "org/open", "--private=false").code()).isZero();
                assertThat(server.files("models/org/open")).containsKey("config.json");
            } finally {
                hub.keySet().forEach(System::clearProperty);
            }
        }
    }
}
