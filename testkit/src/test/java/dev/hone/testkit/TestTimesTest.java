package dev.hone.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import module java.base;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

@Tag("slow")
class TestTimesTest {
    @ExtendWith(TestTimes.class)
    @EnabledIfSystemProperty(named = "hone.hang", matches = "true")
    static class Hanging {
        @Test
        void waitsForEver() { new Semaphore(0).acquireUninterruptibly(); }

        public static void main(String[] args) {
            System.setProperty("hone.hang", "true");
            LauncherFactory.create()
                    .execute(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(Hanging.class))
                            .configurationParameter("junit.jupiter.execution.timeout.default", "200 ms")
                            .configurationParameter(TestTimes.GRACE, "1").build());
        }
    }

    @Test
    void aTestThatIgnoresTheInterruptEndsAndNamesItself() throws Exception {
        ChildJvm.Result result = ChildJvm.run(Hanging.class);
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.errors()).contains("Hanging waitsForEver() passed its time limit", "acquireUninterruptibly");
    }
}
