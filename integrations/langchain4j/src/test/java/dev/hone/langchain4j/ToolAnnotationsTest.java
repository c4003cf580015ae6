package dev.hone.langchain4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.environment.Environment;
import dev.hone.environment.Environments;
import dev.hone.environment.Task;
import dev.hone.environment.ToolSpec;
import dev.hone.reward.Score;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.text.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Service classes with the tool annotations of LangChain4j and Spring AI are environments as they are. */
@Tag("slow")
class ToolAnnotationsTest {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final Map<String, Object> SALE = Map.of("goods", Map.of("article", "bolt", "pieces", 2), "note",
            "quick");

    @TempDir
    private Path folder;

    private Environment open(String name, String source) throws Exception {
        Path file = Files.writeString(folder.resolve(name + ".java"), source);
        return Environments.named(file.toString())
                .create(new Task(0, List.of(Message.user("Go")), List.of(), new int[]{1}, Map.of(), Map.of()), 1);
    }

    private static ToolSpec tool(Environment environment, String name) throws Exception {
        return environment.tools().stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
    }

    /** The names, types, descriptions and required parts of a schema. */
    private static Map<String, Object> parts(JsonNode schema, String path) {
        Map<String, Object> all = new TreeMap<>();
        schema.path("properties").properties().forEach(each -> {
            JsonNode value = each.getValue();
            all.put(path + each.getKey(), List.of(value.path("type").asString(""),
                    value.path("description").asString(""),
                    schema.path("required").valueStream().anyMatch(one -> one.asString("").equals(each.getKey()))));
            all.putAll(parts(value, path + each.getKey() + "."));
        });
        return all;
    }

    /** The model sees the library's descriptions, and no parameter that the library sets itself. */
    private static void requireSale(ToolSpec tool, String description) {
        assertThat(tool.description()).isEqualTo(description);
        assertThat(parts(JSON.valueToTree(tool.parameters()), "")).isEqualTo(Map.of("goods",
                List.of("object", "What to sell", true), "goods.article",
                List.of("string", "Name of the article", true),
                "goods.pieces", List.of("integer", "", true), "note", List.of("string", "A note", false)));
    }

    @Test
    void langChain4j() throws Exception {
        try (Environment shop = open("Shop", """
                package shop;
                import dev.hone.environment.Reward;
                import dev.langchain4j.agent.tool.*;
                import dev.langchain4j.model.output.structured.Description;
                public class Shop {
                    public record Goods(@Description("Name of the article") String article, int pieces) {}
                    private int sold;
                    @Tool(name = "sell", value = {"Sells goods.", "Returns the sum."})
                    public int order(@P(name = "goods", value = "What to sell") Goods goods,
                            @P(value = "A note", required = false) String note, @ToolMemoryId String chat) {
                        if (chat == null) { throw new IllegalStateException("no chat"); }
                        return sold += goods.pieces();
                    }
                    @Tool("Counts") public int count() { return sold; }
                    @Reward public boolean done() { return sold == 2; }
                }
                """)) {
            assertThat(shop.call(new ToolCall("sell", SALE)).text()).isEqualTo("2");
            assertThat(shop.call(new ToolCall("count", Map.of())).text()).isEqualTo("2");
            assertThat(shop.reward()).contains(Score.of(true));
            requireSale(tool(shop, "sell"), "Sells goods.\nReturns the sum.");
        }
    }

    @Test
    void springAi() throws Exception {
        try (Environment shop = open("Store", """
                package shop;
                import com.fasterxml.jackson.annotation.JsonPropertyDescription;
                import dev.hone.environment.Reward;
                import org.springframework.ai.chat.model.ToolContext;
                import org.springframework.ai.tool.annotation.*;
                public class Store {
                    public record Goods(@JsonPropertyDescription("Name of the article") String article, int pieces) {}
                    private int sold;
                    @Tool(name = "sell", description = "Sells goods.")
                    public int order(@ToolParam(description = "What to sell") Goods goods,
                            @ToolParam(description = "A note", required = false) String note, ToolContext context) {
                        return sold += goods.pieces() + context.getContext().size();
                    }
                    @Tool(description = "Counts") public int count() { return sold; }
                    @Reward public boolean done() { return sold == 2; }
                }
                """)) {
            assertThat(shop.call(new ToolCall("sell", SALE)).text()).isEqualTo("2");
            assertThat(shop.reward()).contains(Score.of(true));
            requireSale(tool(shop, "sell"), "Sells goods.");
        }
    }

    @Test
    void langChain4jFillsDefaultsFieldsAndIdsAndAwaitsFutures() throws Exception {
        try (Environment post = open("Post", """
                package shop;
                import dev.langchain4j.agent.tool.*;
                import java.util.concurrent.CompletableFuture;
                public class Post {
                    static class Address { private String town; private int code; }
                    @Tool public CompletableFuture<String> send(Address to, @P(defaultValue = "2") int copies,
                            @P(defaultValue = "air") String way, @P(required = false) boolean urgent,
                            @ToolMemoryId java.util.UUID chat) {
                        return CompletableFuture.supplyAsync(() -> {
                            if (to.code < 0) { throw new IllegalArgumentException("no such code"); }
                            return copies + " to " + to.town + " by " + way + ", " + urgent + ", " + chat.version();
                        });
                    }
                    @Tool public Address echo(Address to) { return to; }
                }
                """)) {
            Map<String, Object> to = Map.of("to", Map.of("town", "Ulm", "code", 7));
            assertThat(tool(post, "send").parameters()).containsEntry("required", List.of("to"));
            assertThat(post.call(new ToolCall("send", to)).text()).isEqualTo("2 to Ulm by air, false, 0");
            assertThat(JSON.readTree(post.call(new ToolCall("echo", to)).text()))
                    .isEqualTo(JSON.valueToTree(to.get("to")));
            assertThatThrownBy(() -> post.call(new ToolCall("send", Map.of("to", Map.of("code", -1)))))
                    .hasMessage("no such code");
        }
    }

    @Test
    void springAiFindsToolsOnInterfacesAndHasOptionalParts() throws Exception {
        try (Environment search = open("Search", """
                package shop;
                import com.fasterxml.jackson.annotation.JsonProperty;
                import org.jspecify.annotations.Nullable;
                import org.springframework.ai.tool.annotation.*;
                record Query(String words, @ToolParam(required = false) int page, @Nullable String site,
                        @JsonProperty(required = false) String language) {}
                interface Finder { @Tool(description = "Finds") String find(Query query, @Nullable String order); }
                public class Search implements Finder {
                    public String find(Query query, String order) { return query + " " + order; }
                }
                """)) {
            assertThat(JSON.<JsonNode>valueToTree(tool(search, "find").parameters()).findValues("required"))
                    .map(JsonNode::toString).containsExactlyInAnyOrder("[\"query\"]", "[\"words\"]");
            assertThat(search.call(new ToolCall("find", Map.of("query", Map.of("words", "nuts")))).text())
                    .isEqualTo("Query[words=nuts, page=0, site=null, language=null] null");
        }
    }
}
