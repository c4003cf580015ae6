package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.DataException;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.LossMode;
import dev.hone.text.encode.PromptEncoder;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.tokenizer.HubTokenizer;
import dev.hone.text.tokenizer.Tokenizer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tools that stand beside the turns of a row. */
class ToolsTest {
    private static final String TURNS = "\"messages\": [{\"role\": \"user\", \"content\": \"Weather?\"}, {\"role\": \"assistant\", \"content\": \"Dry.\"}]";
    private static final String TOOL = "{\"type\": \"function\", \"function\": {\"name\": \"get_weather\", \"parameters\": {\"n\": 3}}}";

    @TempDir
    Path folder;

    private Dataset read(String... tools) throws IOException {
        List<String> rows = java.util.Arrays.stream(tools).map(list -> "{" + TURNS + list + "}").toList();
        return DatasetReader.read(List.of(Files.write(folder.resolve("rows.jsonl"), rows).toString()),
                ReadOptions.defaults());
    }

    @Test
    void objectsAndJsonTextsAreTheSameAndNoneMayBeSaidInEveryWay() throws IOException {
        String quoted = TOOL.replace("\"", "\\\"");
        Dataset dataset = read(", \"tools\": [" + TOOL + "]", ", \"tools\": \"[" + quoted + "]\"",
                ", \"tools\": [\"" + quoted + "\"]", "", ", \"tools\": null", ", \"tools\": []", ", \"tools\": \"\"");
        Map<String, Object> tool = Map.of("type", "function", "function",
                Map.of("name", "get_weather", "parameters", Map.of("n", 3)));
        assertThat(dataset.samples().subList(0, 3))
                .allSatisfy(
                        sample -> assertThat(((Passage.Dialogue) sample.prompt()).tools()).isEqualTo(List.of(tool)));
        assertThat(dataset.samples().subList(3, 7))
                .allSatisfy(sample -> assertThat(((Passage.Dialogue) sample.prompt()).tools()).isEmpty());
        assertThat(dataset.schema().describe()).isEqualTo("messages (messages, tools)");
    }

    @Test
    void whatIsNoListOfToolsIsABadRow() {
        assertThatThrownBy(() -> read(", \"tools\": {\"name\": \"f\"}")).isInstanceOf(DataException.class)
                .hasMessageContaining("line 1").hasMessageContaining("field tools").hasMessageContaining("an object");
        assertThatThrownBy(() -> read("", ", \"tools\": [3]")).isInstanceOf(DataException.class)
                .hasMessageContaining("line 2").hasMessageContaining("field tools[0]").hasMessageContaining("number 3");
        assertThatThrownBy(() -> read(", \"tools\": \"[{\"")).isInstanceOf(DataException.class)
                .hasMessageContaining("field tools").hasMessageContaining("not valid JSON");
    }

    @Test
    void eachRowIsWrittenWithItsOwnTools() throws IOException {
        Tokenizer tokenizer = HubTokenizer.load(Golden.path("tokenizers", "qwen_bytelevel"));
        ChatTemplate template = ChatTemplate.ofModelFolder(Golden.path("chat", "qwen25_style")).orElseThrow();
        EncodeOptions options = EncodeOptions.of(LossMode.ASSISTANT_ONLY, 1000);
        Dataset dataset = read(", \"tools\": [" + TOOL + "]", "");
        List<Encoded> rows = new ExampleEncoder(tokenizer, Optional.of(ConversationRenderer.of(template)), options)
                .encode(dataset, DataKind.DEMONSTRATIONS)
                .examples().stream().map(row -> row.sequence(0)).toList();
        assertThat(tokenizer.decode(rows.get(0).ids())).contains("<tools>\n" + TOOL + "\n</tools>");
        assertThat(tokenizer.decode(rows.get(1).ids())).doesNotContain("get_weather");
        assertThat(rows.get(0).trainedTokens()).isEqualTo(rows.get(1).trainedTokens());
        Passage.Dialogue asked = (Passage.Dialogue) dataset.samples().getFirst().prompt();
        int[] prompt = new PromptEncoder(tokenizer, java.util.Optional.of(template)).encode(asked);
        assertThat(rows.get(0).ids()).startsWith(prompt);
    }

    @Test
    void withoutATemplateToolsAreRefused() throws IOException {
        Tokenizer tokenizer = HubTokenizer.load(Golden.path("tokenizers", "qwen_bytelevel"));
        ExampleEncoder plain = new ExampleEncoder(tokenizer, Optional.empty(),
                EncodeOptions.of(LossMode.COMPLETION_ONLY, 100));
        Dataset dataset = read(", \"tools\": [" + TOOL + "]");
        assertThatThrownBy(() -> plain.encode(dataset, DataKind.DEMONSTRATIONS)).isInstanceOf(DataException.class)
                .hasMessageContaining("line 1").hasMessageContaining("with 1 tools needs a chat template");
    }

    /** A column with the calls that answer a question, as in xLAM's data. */
    @Test
    void aListOfCallsIsAReplyWithCalls() throws IOException {
        String call = "[{\"name\": \"get_weather\", \"arguments\": {\"n\": 3}}]".replace("\"", "\\\"");
        Path file = Files.write(folder.resolve("calls.jsonl"), List.of(
                "{\"query\": \"Weather?\", \"answers\": \"" + call + "\", \"tools\": [" + TOOL + "]}",
                "{\"query\": \"Weather?\", \"answers\": \"" + call + "\", \"tools\": \"\"}"));
        List<Sample> samples = DatasetReader.read(List.of(file.toString()), ReadOptions.defaults()).samples();
        assertThat(samples.getFirst().answers().getFirst().messages().getFirst().extras().get("tool_calls").toString())
                .contains("function={name=get_weather, arguments={n=3}}");
        assertThat(samples.getLast().answers().getFirst().text()).startsWith("[{");
    }

    /** Explicit nulls stay if nothing shows that Arrow has added them. */
    @Test
    void nullsOfTheDataStay() throws IOException {
        String tool = "{\"type\": \"function\", \"function\": {\"name\": \"f\", \"parameters\": {\"properties\": {\"n\":"
                + " {\"default\": null}}}}}";
        Passage.Dialogue read = (Passage.Dialogue) read(", \"tools\": [" + tool + "]").samples().getFirst().prompt();
        assertThat(read.tools().toString()).contains("n={default=null}");
    }
}
