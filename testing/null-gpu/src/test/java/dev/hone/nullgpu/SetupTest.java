package dev.hone.nullgpu;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(NullDevice.class)
class SetupTest {
    @Test
    void aFullDiskSkipsTheNullDevice(@TempDir Path folder) throws IOException, InterruptedException {
        Path df = Files.writeString(folder.resolve("df"),
                "#!/bin/sh\necho header\necho disk 9000000 7000000 2000000\n");
        assertThat(df.toFile().setExecutable(true)).isTrue();
        ProcessBuilder setup = new ProcessBuilder(Clone.path("testing/null-gpu/setup.sh").toString(),
                folder.resolve("device").toString(), "1", "1").redirectErrorStream(true);
        setup.environment().put("PATH", folder + ":" + System.getenv("PATH"));
        Process process = setup.start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("skipped: it needs 3.5 GB");
        assertThat(process.waitFor()).isZero();
        assertThat(folder.resolve("device/ready")).doesNotExist();
    }
}
