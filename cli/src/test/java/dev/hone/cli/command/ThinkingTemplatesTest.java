package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.page.RunningCommand;
import dev.hone.serve.Json;
import dev.hone.serve.RawClient;
import dev.hone.testkit.Shared;
import dev.hone.text.Message;
import dev.hone.text.template.ChatTemplate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Models with the templates of models that reason get the prompts that they were trained on. */
@Tag("slow")
class ThinkingTemplatesTest {
    private static final List<String> BOXES = List
            .of("apple brick cloud daisy eagle frost grape honey ivory jewel koala lemon".split(" "));
    private static final List<String> COLOURS = List.of("red", "blue", "green", "black", "white", "brown");

    @TempDir
    private Path folder;

    private static Message question(int row) { return Message.user("Colour of the " + BOXES.get(row) + " box?"); }

    private static String answer(int row) { return COLOURS.get(row % COLOURS.size()); }

    private Path rows(Message... first) throws IOException {
        return Files.write(folder.resolve("rows.jsonl"), IntStream.range(0, BOXES.size())
                .mapToObj(row -> Stream.concat(Stream.of(first),
                        Stream.of(question(row), Message.assistant(answer(row)))).map(Message::toMap).toList())
                .map(messages -> Json.text(Map.of("messages", messages))).toList());
    }

    private static Cli hone(Object... words) {
        Cli run = Cli.run(Stream.of(words).map(String::valueOf).toArray(String[]::new));
        assertThat(run.code()).as(run.err()).isZero();
        return run;
    }

    /**
     * A model that reasons and then gives other answers. Its tokenizer knows the template's words, and has one token for
     * two line breaks.
     */
    private Path base(Path template, String marks, String end) throws IOException {
        ChatTemplate chat = ChatTemplate.parse(Files.readString(template));
        List<List<Message>> dialogues = IntStream.range(0, BOXES.size())
                .mapToObj(
                        row -> List.of(question(row), Message.assistant(answer(row + 1)).withReasoning(BOXES.get(row))))
                .toList();
        Path words = Files.write(folder.resolve("words.jsonl"), Stream.concat(dialogues.stream(), dialogues.stream())
                .map(turns -> Json.text(Map.of("text", chat.render(turns, ChatTemplate.Options.WHOLE).text() + "\n\n")))
                .toList());
        Path thoughts = Files.write(folder.resolve("thoughts.jsonl"), dialogues.stream()
                .map(turns -> Json.text(Map.of("messages", turns.stream().map(Message::toMap).toList()))).toList());
        hone("new", "--out", folder.resolve("new"), "--tokenizer_data", words, "--vocab_size", 520, "--hidden_size", 64,
                "--num_hidden_layers", 2, "--num_attention_heads", 4, "--add_special_tokens", marks, "--eos_token",
                end);
        hone("sft", "--model", folder.resolve("new"), "--chat_template", template, "--data", thoughts, "--out",
                folder.resolve("base"), "--learning_rate", 3e-3, "--max_steps", 180, "--per_device_train_batch_size", 6,
                "--samples", 0);
        Path base = folder.resolve("base/model");
        Files.copy(template, base.resolve("chat_template.jinja"), StandardCopyOption.REPLACE_EXISTING);
        return base;
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            templates/qwen3_5_think ; <|im_start|>,<|im_end|>,<think>,</think>               ; <|im_end|>
            templates/gemma4_v10    ; <|turn>,<turn|>,<|channel>,<channel|>                  ; <turn|>
            templates-next/gptoss   ; <|start|>,<|message|>,<|channel|>,<|end|>,<|return|>   ; <|return|>
            """)
    void aServedModelGivesItsRowsBack(String name, String marks, String end) throws IOException {
        Optional<Path> published = Shared.path("golden/" + name + ".jinja");
        assumeTrue(published.isPresent(), "the published templates are not here");
        // With today's date in the prompt, the training would differ from day to day.
        Path template = Files.writeString(folder.resolve("turns.jinja"),
                Files.readString(published.orElseThrow()).replace("strftime_now(\"%Y-%m-%d\")", "'2026-03-05'"));
        Path out = folder.resolve("run");
        hone("train", "--model", base(template, marks, end), "--data", rows(), "--out", out);
        List<String> wrong = new ArrayList<>();
        try (RunningCommand server = RunningCommand.start("serve", "--model", out.resolve("model").toString(),
                "--served_model_name", "boxes", "--port", "0")) {
            RawClient client = new RawClient(URI.create(server.address()));
            for (int row = 0; row < BOXES.size(); row++) {
                String body = client.send("POST", "/v1/chat/completions", Json.text(Map.of("model", "boxes",
                        "messages", List.of(question(row).toMap()))), "Content-Type: application/json").body();
                JsonNode reply = Json.MAPPER.readTree(body).at("/choices/0/message");
                if (!reply.path("content").asString("").equals(answer(row))) { wrong.add(reply.toString()); }
            }
        }
        assertThat(wrong).hasSizeLessThanOrEqualTo(1);
    }

    @Test
    void aSavedModelKeepsTheSystemMessageAndTheSwitch() throws IOException {
        Path template = Files.writeString(folder.resolve("turns.jinja"),
                """
                        {% for m in messages %}{{ m.role }}: {{ m.content }}{{ eos_token }}{% endfor %}
                        {%- if add_generation_prompt %}assistant: <think>{{ '</think>' if enable_thinking is false }}{% endif %}""");
        Path data = rows(Message.system("Answer briefly."));
        Path out = folder.resolve("run");
        hone("sft", "--model", Cli.MODEL, "--chat_template", template, "--data", data, "--out", out, "--max_steps", 1,
                "--samples", 0, "--dtype", "fp32");
        assertThat(ChatTemplate.ofModelFolder(out.resolve("model")).orElseThrow()
                .render(List.of(question(0)), ChatTemplate.Options.PROMPT).text())
                .startsWith("system: Answer briefly.").endsWith("assistant: <think></think>");
        String shown = hone("data", data, "--model", Cli.MODEL, "--chat_template", template).out()
                .replace("|", "");
        assertThat(shown).contains("enable_thinking=false", "<think></think>⟦");
    }
}
