package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.testkit.Shared;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.template.ChatTemplate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A conversation with a tool call in the formats of several programs. For each published template it must become the
 * text that transformers makes of the conversation in TRL's format.
 */
class ToolShapesTest {
    private static final JsonMapper JSON = new JsonMapper();

    private static Path folder = Path.of("");
    private static JsonNode golden = JSON.createObjectNode();

    @TempDir
    Path files;

    @BeforeAll
    static void read() throws IOException {
        Optional<Path> found = Shared.path("golden/templates");
        assumeTrue(found.isPresent(), "the published templates are not here");
        folder = found.orElseThrow();
        golden = JSON.readTree(folder.resolve("cases.json").toFile());
    }

    private static ObjectNode dialogue() {
        ObjectNode dialogue = (ObjectNode) golden.path("dialogues").path("tool").deepCopy();
        dialogue.remove("add_generation_prompt");
        return dialogue;
    }

    private static ObjectNode function(JsonNode turn) {
        return (ObjectNode) turn.path("tool_calls").path(0).path("function");
    }

    private List<String> differences(ObjectNode row) throws IOException {
        Path file = Files.writeString(files.resolve("rows.jsonl"), row + "\n" + row + "\n");
        Sample sample = DatasetReader.read(List.of(file.toString()), ReadOptions.defaults()).samples().getFirst();
        List<Message> messages = sample.messages();
        List<?> tools = ((Passage.Dialogue) sample.prompt()).tools();
        Clock clock = Clock.fixed(LocalDateTime.parse(golden.path("strftime_now").asString()).toInstant(ZoneOffset.UTC),
                ZoneOffset.UTC);
        List<String> differences = new ArrayList<>();
        int compared = 0;
        for (Map.Entry<String, JsonNode> each : golden.path("templates").properties()) {
            JsonNode wanted = each.getValue().path("cases").path("tool").path("text");
            // this one ends a call only if the message has a content, which is empty here and missing there
            if (!wanted.isString() || each.getKey().equals("lfm2_2_5_vl_v2")) { continue; }
            compared++;
            ChatTemplate template = ChatTemplate.parse(Files.readString(folder.resolve(each.getKey() + ".jinja")))
                    .withSpecialTokens(JSON.convertValue(golden.path("special_tokens"),
                            new TypeReference<Map<String, Object>>() {
                            }))
                    .withClock(clock);
            String found;
            try {
                found = template.render(messages, new ChatTemplate.Options(false, false, tools, Map.of())).text();
            } catch (TemplateException refused) {
                found = "refused: " + refused.getMessage();
            }
            if (!found.replace("call00001", "call00000").equals(wanted.stringValue())) {
                differences.add(each.getKey() + "\n  wanted " + wanted.stringValue() + "\n  found  " + found);
            }
        }
        assertThat(compared).isGreaterThan(40);
        return differences;
    }

    @Test
    void trl() throws IOException {
        ObjectNode row = dialogue();
        assertThat(differences(row)).isEmpty();
        row.put("tools", row.path("tools").toString());
        assertThat(differences(row)).isEmpty();
    }

    @Test
    void openAi() throws IOException {
        ObjectNode row = dialogue().put("parallel_tool_calls", false);
        ObjectNode called = function(row.path("messages").path(1));
        called.put("arguments", called.path("arguments").toString());
        ((ObjectNode) row.path("messages").path(3)).put("weight", 1);
        assertThat(differences(row)).isEmpty();
        // the format of Responses
        ObjectNode tool = (ObjectNode) row.path("tools").path(0).path("function").deepCopy();
        row.putArray("tools").add(tool.put("type", "function"));
        assertThat(differences(row)).isEmpty();
    }

    @Test
    void llamaFactory() throws IOException {
        ObjectNode given = dialogue();
        ObjectNode row = JSON.createObjectNode();
        ArrayNode turns = row.putArray("conversations");
        for (JsonNode turn : given.path("messages")) {
            boolean calls = turn.path("tool_calls").isArray();
            String role = calls ? "function_call" : turn.path("role").asString();
            turns.addObject()
                    .put("from", Map.of("user", "human", "assistant", "gpt", "tool", "observation")
                            .getOrDefault(role, role))
                    .put("value", calls ? function(turn).toString() : turn.path("content").asString());
        }
        row.put("tools", "[" + given.path("tools").path(0).path("function") + "]");
        assertThat(differences(row)).isEmpty();
    }

    /** Arrow gives all turns, calls and tools of a file the same keys. */
    @Test
    void filledByArrow() throws IOException {
        ObjectNode row = dialogue();
        for (JsonNode turn : row.path("messages")) {
            for (String key : List.of("name", "tool_calls", "tool_call_id")) {
                if (!turn.has(key)) { ((ObjectNode) turn).putNull(key); }
            }
        }
        ((ObjectNode) function(row.path("messages").path(1)).path("arguments")).putNull("city");
        ((ObjectNode) row.path("tools").path(0).path("function").path("parameters").path("properties")).putNull("city");
        assertThat(differences(row)).isEmpty();
    }
}
