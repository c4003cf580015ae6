package dev.hone.cli.main;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Recipes as TRL's users write them run as they are, but for the folders and files that they name. */
@Tag("slow")
class TrlRecipesTest {
    private static final Pattern ROW = Pattern.compile("^\\| `([^`]+: [^`]+)` \\| `([^`]+: [^`]+)` \\|",
            Pattern.MULTILINE);

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sft | {"prompt": "Say %d", "completion": " It is %1$d."}
            dpo | {"prompt": "Say %d", "chosen": " It is %1$d.", "rejected": " No."}
            grpo | {"prompt": "Say %d", "solution": "%1$d"}""")
    void run(String command, String row) throws IOException {
        Path data = Files.write(folder.resolve("rows.jsonl"),
                IntStream.range(0, 8).mapToObj(row::formatted).toList());
        try (InputStream recipe = getClass().getResourceAsStream("trl-" + command + ".yaml")) {
            String text = new String(Objects.requireNonNull(recipe).readAllBytes(), StandardCharsets.UTF_8);
            Files.writeString(folder.resolve("recipe.yaml"), text.replace("MODEL", Cli.MODEL.toString())
                    .replace("DATA", data.toString()).replace("OUT", folder.resolve("out").toString()));
        }
        Cli cli = Cli.run(command, "--config", folder.resolve("recipe.yaml").toString());
        if (command.equals("grpo")) { // random weights earn none of its rewards
            assertThat(cli.refusal()).contains("step 2/2", "no weight has changed in 2 steps", "the same reward");
            return;
        }
        assertThat(cli.code()).as(cli.err()).isZero();
        assertThat(folder.resolve("out/model")).isNotEmptyDirectory();
    }

    /** The rows {@code | `what TRL says` | `what Hone says` |} of the page. */
    @Test
    void thePageSaysWhatIsRead() throws IOException {
        List<MatchResult> rows = ROW.matcher(Files.readString(Clone.path("docs/migration.md"))).results().toList();
        assertThat(rows).hasSizeGreaterThan(20);
        for (MatchResult row : rows) {
            boolean online = row.group(2).matches("(reward|num_mini_batches|max_completion|tensor_parallel).*");
            String command = online ? "grpo" : row.group(2).startsWith("kl_coef") ? "rloo" : "sft";
            assertThat(read(command, row.group(1))).as(row.group()).isEqualTo(read(command, row.group(2)));
        }
    }

    private static Map<String, Object> read(String command, String keys) {
        Map<String, Object> values = new LinkedHashMap<>(Map.of("model", "m", "data", "d", "out", "o"));
        values.put("learning_rate", 1e-5); // its default is higher only with Hone's keys for an adapter
        if (keys.matches(".*(datasets|dataset_mixer|dataset_name):.*")) { values.remove("data"); }
        for (String key : keys.split("; ")) {
            values.putAll(
                    new YAMLMapper().readValue(key, new tools.jackson.core.type.TypeReference<Map<String, Object>>() {
                    }));
        }
        ConfigReader reader = Main.COMMANDS.require(command).reader();
        Config config = reader.bind(values, "");
        return config.toMap();
    }
}
