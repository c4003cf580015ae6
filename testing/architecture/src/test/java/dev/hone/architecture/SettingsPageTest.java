package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Main;
import dev.hone.config.Descriptions;
import dev.hone.config.SettingGroup;
import dev.hone.objective.advantage.ReferenceSync;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.CostSettings;
import dev.hone.train.settings.CriticSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.KlSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.PtxSettings;
import dev.hone.train.settings.ReferenceSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.SamplerSettings;
import dev.hone.train.settings.TeacherServer;
import dev.hone.train.settings.TeacherSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The pages of settings equal the records. {@code -Dhone.docs=write} writes them again. */
class SettingsPageTest {
    private static final String WRITE = "testing/run SettingsPageTest -Dhone.docs=write";

    @Test
    void thePageOfTrainingIsNotStale() throws IOException { compare("docs/settings.md", text()); }

    @ParameterizedTest
    @ValueSource(strings = {"serve", "evaluate", "benchmark"})
    void thePageOfACommandIsNotStale(String name) throws IOException {
        String head = """
                # Settings of `hone %s`

                Each setting is a key of the YAML file and a flag of the same name. [%s](%s.md) explains the command.

                This page is generated from the code.
                """.formatted(name, name.equals("serve") ? "The server's page" : "Evaluation",
                name.equals("serve") ? name : "evaluation");
        compare("docs/settings-" + name + ".md", head + tables(Main.COMMANDS.require(name).settings()));
    }

    private static void compare(String name, String text) throws IOException {
        Path page = Project.root().resolve(name);
        if ("write".equals(System.getProperty("hone.docs"))) { Files.writeString(page, text); }
        assertThat(Project.read(page)).as(name + "; write it anew with " + WRITE).isEqualTo(text);
    }

    private static String text() {
        String text = """
                # Settings of training

                Each setting is a key of the YAML file and a flag of the same name: `max_length: 512` or `--max_length 512`.
                Settings that name a model, an adapter or a data set also accept a hub name (`org/name`).
                `hone help COMMAND` lists the settings of a command. Each [method](objectives/README.md) has additional settings.

                This page is generated from the code.
                """;
        List<Class<? extends Record>> types = new ArrayList<>(JobSettings.types(List.of()));
        types.addAll(List.of(LabelledSettings.class, ReferenceSettings.class, ReferenceSync.class,
                TeacherSettings.class, TeacherServer.class, RolloutSettings.class, RewardSettings.class,
                KlSettings.class, KlSettings.KlMetric.class, CriticSettings.class, CostSettings.class,
                PtxSettings.class,
                ComparisonSettings.Questions.class, RolloutSettings.Environment.class,
                RolloutSettings.Asynchronous.class, SamplerSettings.class));
        return text + tables(types);
    }

    private static String tables(List<? extends Class<? extends Record>> types) {
        StringBuilder text = new StringBuilder();
        for (Class<? extends Record> type : types) {
            SettingGroup group = type.getAnnotation(SettingGroup.class);
            text.append("\n## ").append(group.value()).append("\n\n").append(Descriptions.markdownTable(type));
        }
        return text.toString();
    }
}
