package dev.hone.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HubSettingsTest {
    @TempDir
    Path folder;

    private static HubSettings of(Map<String, String> variables) {
        return HubSettings.of(name -> Optional.ofNullable(variables.get(name)), false);
    }

    @Test
    void theCacheIsWhereThePythonClientHasIt() {
        Path home = Path.of(System.getProperty("user.home"));
        assertThat(of(Map.of()).cache()).isEqualTo(home.resolve(".cache/huggingface/hub"));
        assertThat(of(Map.of("XDG_CACHE_HOME", "/x")).cache())
                .isEqualTo(Path.of("/x/huggingface/hub").toAbsolutePath());
        assertThat(of(Map.of("HF_HOME", "~/h", "XDG_CACHE_HOME", "/x")).cache()).isEqualTo(home.resolve("h/hub"));
        assertThat(of(Map.of("HF_HUB_CACHE", "/c", "HF_HOME", "/h")).cache()).isEqualTo(Path.of("/c").toAbsolutePath());
    }

    @Test
    void theTokenComesFromVariableOrFile() throws IOException {
        Files.writeString(folder.resolve("token"), "hf_file\n");
        Map<String, String> variables = new HashMap<>(Map.of("HF_HOME", folder.toString()));
        assertThat(of(variables).token()).contains(
                new HubSettings.Token("hf_file", folder.resolve("token").toString()));
        variables.put("HF_TOKEN_PATH", folder.resolve("none").toString());
        assertThat(of(variables).token()).isEmpty();
        variables.put("HF_TOKEN", "hf_variable");
        assertThat(of(variables).token()).contains(new HubSettings.Token("hf_variable", "HF_TOKEN"));
        assertThat(of(variables).toString()).doesNotContain("hf_variable");
    }

    @ParameterizedTest
    @CsvSource({"https://huggingface.co, https://huggingface.co/a, true",
            "https://huggingface.co, https://cdn.hf.co/a, false",
            "https://huggingface.co, http://huggingface.co/a, false", "http://mirror.lan, http://mirror.lan/a, false",
            "http://127.0.0.1:80, http://127.0.0.1:80/a, true", "http://127.0.0.1:80, http://127.0.0.1:81/a, false",
            "http://localhost, http://localhost/a, true",
            "http://127.0.0.1.evil.org, http://127.0.0.1.evil.org/a, false"})
    void theTokenIsForTheEndpointAndNotInTheOpen(String endpoint, String address, boolean sent) {
        assertThat(of(Map.of("HF_TOKEN", "t", "HF_ENDPOINT", endpoint)).tokenFor(URI.create(address)).isPresent())
                .isEqualTo(sent);
    }

    @Test
    void anEndpointIsAnAddress() {
        assertThatThrownBy(() -> of(Map.of("HF_ENDPOINT", "huggingface.co"))).hasMessageContainingAll("HF_ENDPOINT is",
                "expected", "https://");
    }
}
