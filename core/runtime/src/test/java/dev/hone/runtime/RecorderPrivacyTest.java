package dev.hone.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.text.annotation.AnnotationFolder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

class RecorderPrivacyTest {
    @TempDir
    private Path parent;

    /** Records a reply, and returns the hash of its caller. */
    private String record(String service, String caller) throws IOException {
        try (Recorder recorder = Recorder.open(parent.resolve(service))) {
            recorder.record(ModelSplit.of("", ModelVersion.of("chat", "1")).choose(caller).version(), "Why?", "So.");
        }
        String row = Files.readAllLines(new AnnotationFolder(parent.resolve(service)).records()).getLast();
        assertThat(row).doesNotContain(caller);
        return JsonMapper.shared().readTree(row).get("caller").asString();
    }

    private String rights(String name) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(parent.resolve(name)));
    }

    @Test
    void theHashOfACallerDependsOnASecretThatOutlastsARestart() throws IOException {
        assertThat(record("first", "user-7")).isEqualTo(record("first", "user-7"))
                .isNotEqualTo(record("first", "user-8"))
                .isNotEqualTo(record("second", "user-7"));
    }

    @Test
    void instancesShareASecretOfTheEnvironment() {
        Map<String, String> environment = Map.of(CallerSecret.VARIABLE, "a secret of this test");
        assertThat(CallerSecret.of(parent, environment).hash("7"))
                .isEqualTo(CallerSecret.of(parent.resolve("other"), environment).hash("7"));
        assertThat(parent).isEmptyDirectory();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void otherAccountsCannotOpenTheFolder() throws IOException {
        record("service", "user-7");
        assertThat(rights("service")).isEqualTo("rwx------");
        assertThat(rights("service/" + CallerSecret.FILE)).isEqualTo("rw-------");
        Files.setPosixFilePermissions(parent.resolve("service"), PosixFilePermissions.fromString("rwxr-xr-x"));
        record("service", "user-7");
        assertThat(rights("service")).isEqualTo("rwx------");

        Files.setPosixFilePermissions(parent, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertThatThrownBy(() -> Recorder.open(parent)).isInstanceOf(ConfigException.class);
        assertThat(rights("")).isEqualTo("rwxr-xr-x");
    }
}
