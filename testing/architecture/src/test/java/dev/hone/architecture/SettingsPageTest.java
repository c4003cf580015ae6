package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Manual;
import dev.hone.cli.main.Main;
import dev.hone.config.ConfigReader;
import dev.hone.config.SettingGroup;
import dev.hone.config.SettingsTable;
import dev.hone.model.head.Pooling;
import dev.hone.objective.registry.Objectives;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.registry.RewardRules;
import dev.hone.text.encode.ScorerInput;
import dev.hone.text.encode.ScorerInput.Mark;
import dev.hone.train.choice.MainSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The pages of settings equal the records. {@code -Dhone.docs=write} writes them again. */
class SettingsPageTest {
    private static final String WRITE = "testing/run SettingsPageTest ThresholdsPageTest -Dhone.docs=write";

    private static final List<String> OWN_PAGES = List.of("serve", "evaluate", "benchmark");

    @Test
    void thePageOfTrainingIsNotStale() throws IOException { compare("docs/settings.md", text()); }

    @ParameterizedTest
    @FieldSource("OWN_PAGES")
    void thePageOfACommandIsNotStale(String name) throws IOException {
        String head = """
                # Settings of `hone %s`

                Each setting is a key of the YAML file and a flag of the same name. [%s](%s.md) explains the command.

                This page is generated from the code.
                """.formatted(name, name.equals("serve") ? "The server's page" : "Evaluation",
                name.equals("serve") ? "shipping" : "evaluation");
        compare("docs/settings-" + name + ".md", head + tables(Main.COMMANDS.require(name).settings()));
    }

    @Test
    void thePageOfRewardsIsNotStale() throws IOException {
        StringBuilder text = new StringBuilder("""
                # Settings of rewards

                Write them as `NAME(key=value, …)`. The first setting needs no key.
                [Rewards](rewards.md#built-in-rewards) explains the scores.

                This page is generated from the code.
                """);
        new TreeMap<>(RewardRules.KINDS).forEach((name, type) -> text.append("\n## " + name + "\n\n")
                .append(keys(type).isEmpty() ? "It has no settings.\n" : SettingsTable.of(type)));
        compare("docs/reward-settings.md", text + scorerInput());
    }

    private static String scorerInput() {
        Map<String, List<?>> choices = Map.of("format", List.of(ScorerInput.Format.values()), "begin_token",
                Stream.of(Mark.values()).filter(mark -> mark != Mark.OPENRLHF).toList(), "end_token",
                List.of(Mark.values()), ScorerInput.REASONING, List.of(ScorerInput.Reasoning.values()), "pooling",
                List.of(Pooling.values()));
        Map<String, String> others = Map.of("frame", "a text such as `Q: {prompt} A: {answer}</s>`", "prefix",
                "a text before the first one", "unpooled_tokens", "the number of first tokens that the pooling omits");
        Map<String, Object> keys = new TreeMap<>(ScorerInput.PLAIN.values());
        keys.putAll(choices);
        StringBuilder text = new StringBuilder("\n## The keys of scorer_input\n\n| key | values |\n|---|---|\n");
        keys.forEach((key, value) -> text.append("| `%s` | %s |\n".formatted(key, switch (value) {
            case Boolean _ -> "true, false";
            case List<?> all -> all.stream().map(each -> each.toString().toLowerCase(Locale.ROOT))
                    .collect(Collectors.joining(", "));
            default -> Objects.requireNonNull(others.get(key), key);
        })));
        return text.toString();
    }

    /** Each command, with the settings that no other page has. */
    @Test
    void thePageOfCommandsIsNotStale() throws IOException {
        StringBuilder text = new StringBuilder(
                """
                        # Commands

                        `hone help COMMAND` also prints examples. The [methods](objectives/README.md) of training have their own pages.
                        A command can share further [settings](settings.md) with them, or with a command above it.

                        This page is generated from the code.
                        """);
        Set<Class<? extends Record>> shown = new HashSet<>();
        Objectives.commands().forEach(method -> shown.addAll(Methods.settings(method)));
        OWN_PAGES.forEach(name -> shown.addAll(Main.COMMANDS.require(name).settings()));
        for (Command command : Main.COMMANDS.all()) {
            Manual manual = command.manual();
            if (Objectives.find(manual.name()).isPresent()) { continue; }
            text.append("\n## " + manual.name() + "\n\n```text\n" + manual.purpose().strip() + "\n```\n");
            if (OWN_PAGES.contains(manual.name())) {
                text.append("\nSee [its settings](settings-" + manual.name() + ".md).\n");
            }
            command.settings().stream().filter(type -> shown.add(type) && !keys(type).isEmpty())
                    .forEach(type -> text.append("\n" + SettingsTable.of(type)));
        }
        text.append("\n## Stages\n\nThese exist only in a [pipeline](training.md#pipelines).\n");
        for (Stage stage : Main.COMMANDS.stages()) {
            List<String> tables = stage.settings().stream().filter(shown::add).map(SettingsTable::of).toList();
            if (!tables.isEmpty()) {
                text.append("\n### The stage " + stage.name() + "\n\n" + String.join("\n", tables));
            }
        }
        compare("docs/commands.md", text.toString());
    }

    static void compare(String name, String text) throws IOException {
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
        Set<Class<? extends Record>> types = new LinkedHashSet<>(JobSettings.types(List.of()));
        for (Objectives.Entry method : Objectives.commands()) { // its page has the objective and the extra settings
            Methods.settings(method).stream()
                    .filter(type -> type != method.type() && !method.extraSettings().contains(type))
                    .forEach(types::add);
        }
        return text + tables(types.stream()
                .filter(type -> types.stream().noneMatch(other -> other != type && keys(other).containsAll(keys(type))))
                .toList());
    }

    private static List<String> keys(Class<? extends Record> type) { return ConfigReader.of(List.of(type)).keys(); }

    @Test
    void eachSettingOfAMethodIsOnAPage() {
        String page = text();
        for (Objectives.Entry method : Objectives.commands()) {
            List<String> shared = new ArrayList<>(Methods.reader(method).keys());
            shared.removeAll(keys(method.type()));
            method.extraSettings().forEach(type -> shared.removeAll(keys(type)));
            assertThat(shared).as(method.name()).allMatch(key -> page.contains("| `" + key + "` |"));
        }
        assertThat(page).contains("`outlier_penalty`", "`target_accuracy`", "`imitation_share`");
    }

    private static String tables(List<? extends Class<? extends Record>> types) {
        StringBuilder text = new StringBuilder();
        for (Class<? extends Record> type : types) {
            SettingGroup group = type.getAnnotation(SettingGroup.class);
            text.append("\n## ").append(group.value()).append("\n\n")
                    .append(SettingsTable.of(type, newDefaults()));
        }
        return text.toString();
    }

    /** The records have the defaults of stored runs for these keys. The page shows those of a new run. */
    private static Map<String, String> newDefaults() {
        Map<String, Object> values = Methods
                .settings("ppo-lag", Map.of("model", "model", "data", List.of("rows"), "out", "no-run",
                        "reward", List.of("length"), "cost", List.of("length"), "critic", "shared"))
                .toMap();
        return Stream
                .of("kl_samples", "value_head_init", "critic_init", "critic_learning_rate", "clip_critic_separately",
                        "standardise_costs")
                .collect(Collectors.toMap(key -> key,
                        key -> MainSettings.formatValue(values.get(key)).toLowerCase(Locale.ROOT)));
    }
}
