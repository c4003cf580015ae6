package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.testkit.ChildJvm;
import org.bytedeco.javacpp.Loader;
import org.bytedeco.pytorch.global.torch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EngineTest {
    @Test
    void moreThreadsThanProcessorsAreNotStarted() {
        int before = Engine.threads();
        try {
            Engine.threads(100_000);
            assertThat(Engine.threads()).isBetween(1, Math.max(2, Machine.here().processors()));
        } finally {
            Engine.threads(before);
        }
    }

    /** JavaCPP makes this call at the first use of each class. It returns the file that it has looked at. */
    @Test
    void aStartedEngineLeavesTheCacheOfLibrariesAlone() {
        Engine.start();
        assertThat(Loader.load(torch.class)).isNull();
    }

    static final class Guest {
        static void main() {
            System.clearProperty("org.bytedeco.javacpp.nopointergc");
            IO.println(Engine.info().blas() + " " + System.getProperty("org.bytedeco.javacpp.nopointergc") + " "
                    + System.getProperty("org.bytedeco.openblas.load"));
        }
    }

    @Test
    @Tag("slow")
    void anotherUserOfJavaCppKeepsItsDefaults(@TempDir Path library) throws IOException {
        Files.createDirectories(library.resolve("org/bytedeco/opencv"));
        ChildJvm.Result result = ChildJvm
                .run(new ProcessBuilder(ChildJvm.command(Guest.class, "-Xbootclasspath/a:" + library)));
        assertThat(result.output()).as(result.errors()).contains("OpenBLAS null null");
        assertThat(result.errors()).contains("org.bytedeco.opencv", "-Dorg.bytedeco.javacpp.nopointergc=true");
    }

    @Test
    void noThreadsAreRefused() {
        assertThatThrownBy(() -> Engine.threads(0)).isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least 1");
    }
}
