package dev.hone.serve.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.environment.EpisodeLimits;
import dev.hone.environment.EpisodeSource;
import dev.hone.environment.EpisodeSources;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AgentSourcesTest {
    @Test
    void settingsFindAgentsByName() {
        try (EpisodeSource started = EpisodeSources.find("agent:python agent.py", EpisodeLimits.DEFAULT)
                .orElseThrow()) {
            assertThat(started).isInstanceOf(RecordedAgents.class);
        }
        assertThat(EpisodeSources.find("org.example.Shop", EpisodeLimits.DEFAULT)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"agent: ", "agents:", "agents:here"})
    void incompleteNamesSayWhatIsMissing(String name) {
        assertThatThrownBy(() -> EpisodeSources.find(name, EpisodeLimits.DEFAULT))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("write ");
    }
}
