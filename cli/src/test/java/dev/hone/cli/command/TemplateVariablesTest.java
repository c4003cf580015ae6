package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code chat_template_kwargs} reaches the template in every command, as a setting and as a column. */
@Tag("slow")
class TemplateVariablesTest {
    /** Refuses the rows of these tests unless the variable has arrived with its type. */
    private static final String TEMPLATE = "{% for m in messages %}{% if 'Sky' in m.content and enable_thinking is not"
            + " false %}{{ raise_exception('thinking is on') }}{% endif %}{{ m.role }}: {{ m.content }}{{ eos_token }}"
            + "{% endfor %}{{ 'assistant:' if add_generation_prompt }}";
    private static final Map<String, String> ROWS = Map.of("prompts", "\"prompt\": \"Sky %d?\", \"answer\": \"Blue\"",
            "answers", "\"prompt\": \"Sky %d?\", \"completion\": \"Blue\"",
            "pairs", "\"prompt\": \"Sky %d?\", \"chosen\": \"Blue\", \"rejected\": \"Green\"",
            "tasks", "\"prompt\": \"Sky %d?\", \"answers\": [], \"tools\": [{\"name\": \"look\"}]",
            "gsm8k", "\"question\": \"Sky %d?\", \"answer\": \"One #### 1\"");
    private static final String OFF = ", \"chat_template_kwargs\": {\"enable_thinking\": false, \"unused\": null}";

    @TempDir
    Path folder;

    private Cli run(String command, String rows, String column, String... more) throws IOException {
        Path place = Files.createTempDirectory(folder, "run");
        Path data = Files.write(place.resolve("rows.jsonl"),
                IntStream.range(0, 4).mapToObj(i -> "{" + ROWS.get(rows).formatted(i) + column + "}").toList());
        List<String> words = new ArrayList<>(
                List.of(command.replace("OUT", place.resolve("out").toString()).split(" ")));
        words.addAll(List.of("--data", data.toString(), "--chat_template",
                Files.writeString(place.resolve("turns.jinja"), TEMPLATE).toString()));
        words.addAll(List.of(more));
        words.addAll(List.of("--model", Cli.MODEL.toString()));
        if (!command.equals("data")) { words.addAll(List.of("--dtype", "fp32")); }
        return Cli.run(words.toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            data                                                                                   | answers
            score                                                                                  | answers
            generate --max_new_tokens 2 --system Hi                                                | prompts
            sft --out OUT --max_steps 1 --system_prompt Hi                                         | answers
            dpo --out OUT --max_steps 1                                                            | pairs
            grpo --out OUT --max_steps 1 --reward length(target=99,unit=characters) --max_completion_length 4 --num_generations 4 | prompts
            evaluate --out OUT --reward exact_match --max_completion_length 2                      | prompts
            episodes --out OUT --environment tools --max_new_tokens 2 --num_return_sequences 1     | tasks
            benchmark --chat true --max_completion_length 2                                        | gsm8k
            """)
    void settingAndColumnReachTheTemplate(String command, String rows) throws IOException {
        assertThat(run(command, rows, "").refusal()).contains("thinking is on");
        Cli setting = run(command, rows, "", "--chat_template_kwargs", "enable_thinking=false");
        assertThat(setting.code()).as(setting.err()).isZero();
        Cli column = run(command, rows, OFF, "--chat_template_kwargs", "{\"enable_thinking\": true}");
        assertThat(column.code()).as(column.err()).isZero();
        assertThat(column.err() + column.out()).doesNotContain("not used");
    }

    @Test
    void theColumnCanBeJsonInACell() throws IOException {
        Path data = Files.writeString(folder.resolve("rows.csv"), """
                prompt,completion,chat_template_kwargs
                Sea?,Grey,
                Sky?,Blue,"{""enable_thinking"": false}"
                """);
        Cli cli = Cli.run("data", data.toString(), "--model", Cli.MODEL.toString(), "--chat_template", TEMPLATE);
        assertThat(cli.code()).as(cli.err()).isZero();
    }

    @Test
    void chatHasTheSetting() {
        String[] words = {"chat", "--model", Cli.MODEL.toString(), "--chat_template", TEMPLATE, "--max_new_tokens", "2",
                "--chat_template_kwargs", "enable_thinking=false"};
        assertThat(Cli.withInput("Sky?\n", words).err()).doesNotContain("thinking is on");
        assertThat(Cli.withInput("Sky?\n", Arrays.copyOf(words, words.length - 2)).err()).contains("thinking is on");
    }

    @Test
    void mistakesAreNamed() throws IOException {
        assertThat(run("data", "answers", ", \"chat_template_kwargs\": 3").refusal()).contains("rows.jsonl",
                "chat_template_kwargs", "an object such as");
        assertThat(run("data", "answers", "", "--chat_template_kwargs", "messages=3").refusal())
                .contains("chat_template_kwargs contains messages");
        assertThat(Cli.model("generate", "--prompt", "Hi", "--chat_template", "none", "--chat_template_kwargs", "a=1")
                .refusal()).contains("without a chat template");
    }
}
