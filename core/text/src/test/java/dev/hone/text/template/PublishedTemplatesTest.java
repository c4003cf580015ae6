package dev.hone.text.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.testkit.Shared;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.Role;
import dev.hone.text.Span;
import dev.hone.text.TemplateException;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Chat templates as models publish them: the text that transformers makes, and the spans that TRL trains on. */
class PublishedTemplatesTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final TypeReference<Map<String, Object>> OBJECT = new TypeReference<>() {
    };
    private static final TypeReference<List<Map<String, Object>>> OBJECTS = new TypeReference<>() {
    };

    /** One dialogue with one template. */
    private record Case(String name, ChatTemplate template, JsonNode dialogue, JsonNode wanted, JsonNode others) {
        List<Map<String, Object>> messages() { return JSON.convertValue(dialogue.path("messages"), OBJECTS); }

        ChatTemplate.Options options() {
            JsonNode tools = dialogue.path("tools");
            return new ChatTemplate.Options(dialogue.path("add_generation_prompt").asBoolean(false), false,
                    tools.isArray() ? JSON.convertValue(tools, OBJECTS) : List.of(), Map.of());
        }
    }

    private static List<Case> cases() throws IOException {
        List<Case> cases = new ArrayList<>(cases("golden/templates"));
        cases.addAll(cases("golden/templates-next"));
        assertThat(cases).hasSizeGreaterThan(1000);
        return cases;
    }

    private static List<Case> cases(String name) throws IOException {
        Optional<Path> found = Shared.path(name);
        assumeTrue(found.isPresent(), "the published templates are not here");
        Path folder = found.orElseThrow();
        JsonNode golden = JSON.readTree(folder.resolve("cases.json").toFile());
        Clock clock = Clock.fixed(LocalDateTime.parse(golden.path("strftime_now").asString()).toInstant(ZoneOffset.UTC),
                ZoneOffset.UTC);
        List<Case> cases = new ArrayList<>();
        for (Map.Entry<String, JsonNode> each : golden.path("templates").properties()) {
            ChatTemplate template = ChatTemplate.parse(Files.readString(folder.resolve(each.getKey() + ".jinja")))
                    .withSpecialTokens(JSON.convertValue(golden.path("special_tokens"), OBJECT)).withClock(clock);
            JsonNode all = each.getValue().path("cases");
            all.properties().forEach(one -> cases.add(new Case(each.getKey() + " / " + one.getKey(), template,
                    golden.path("dialogues").path(one.getKey()), one.getValue(), all)));
        }
        return cases;
    }

    @Test
    void textsAreThoseOfTransformers() throws IOException {
        List<String> differences = new ArrayList<>();
        for (Case each : cases()) {
            String wanted = each.wanted().has("text") ? each.wanted().path("text").asString() : "(refused)";
            String found;
            try {
                found = each.template().renderMaps(each.messages(), each.options()).text();
            } catch (TemplateException refused) {
                found = "(refused)";
                String words = each.wanted().path("error").asString("");
                if (words.startsWith("TemplateError: ")) {
                    assertThat(refused).hasMessageContaining(words.substring("TemplateError: ".length()));
                }
            }
            boolean joined = each.name().endsWith("content_in_parts")
                    && found.equals(each.others().path("two_turns").path("text").asString(""));
            if (!found.equals(wanted) && !joined) {
                differences.add(each.name() + "\n  wanted " + wanted + "\n  found  " + found);
            }
        }
        assertThat(differences).isEmpty();
    }

    @Test
    void spansAreThoseOfTrl() throws IOException {
        List<String> differences = new ArrayList<>();
        int compared = 0;
        for (Case each : cases()) {
            List<List<Span>> right = Stream.of("spans", "carried_over", "own_spans").map(each.wanted()::path)
                    .filter(JsonNode::isArray).map(spans -> spans(each.wanted().path("text").asString(), spans))
                    .toList();
            if (!each.wanted().has("text") || right.isEmpty()) { continue; }
            List<Message> messages = each.messages().stream().map(PublishedTemplatesTest::message).toList();
            ConversationRenderer renderer = ConversationRenderer.of(each.template()).withTools(each.options().tools());
            RenderedText rendered = renderer.render(messages, each.options().addGenerationPrompt());
            if (!rendered.text().equals(each.wanted().path("text").asString())) { continue; } // parts that were joined
            compared++;
            List<Span> found = trimmed(rendered.text(), new ReplySpans(renderer, messages, rendered).all());
            if (!right.contains(found)) {
                differences.add(each.name() + "\n  wanted " + marked(rendered.text(), right.getFirst()) + "\n  found  "
                        + marked(rendered.text(), found));
            }
        }
        assertThat(differences).isEmpty();
        assertThat(compared).isGreaterThan(1000);
    }

    private static Message message(Map<String, Object> json) {
        Map<String, Object> extras = new LinkedHashMap<>(json);
        extras.values().removeIf(Objects::isNull);
        extras.remove("role");
        String content = extras.get("content") instanceof List<?> parts
                ? parts.stream().map(part -> ((Map<?, ?>) part).get("text").toString()).collect(Collectors.joining())
                : extras.getOrDefault("content", "").toString();
        return new Message(Role.of(json.get("role").toString()).orElseThrow(), content, extras);
    }

    private static List<Span> spans(String text, JsonNode spans) {
        List<Span> found = new ArrayList<>();
        for (JsonNode span : spans) {
            found.add(new Span(text.offsetByCodePoints(0, span.path(0).asInt()),
                    text.offsetByCodePoints(0, span.path(1).asInt())));
        }
        return trimmed(text, found);
    }

    /** Neighbours as one, without the blanks at the ends. */
    private static List<Span> trimmed(String text, List<Span> spans) {
        List<Span> joined = new ArrayList<>();
        for (Span span : spans) {
            boolean goesOn = !joined.isEmpty() && text.substring(joined.getLast().end(), span.start()).isBlank();
            joined.add(goesOn ? new Span(joined.removeLast().start(), span.end()) : span);
        }
        return joined.stream().map(span -> {
            int start = span.start();
            int end = span.end();
            while (start < end && Character.isWhitespace(text.charAt(start))) { start++; }
            while (end > start && Character.isWhitespace(text.charAt(end - 1))) { end--; }
            return new Span(start, end);
        }).filter(span -> span.length() > 0).toList();
    }

    private static String marked(String text, List<Span> spans) {
        StringBuilder marked = new StringBuilder(text);
        for (Span span : spans.reversed()) { marked.insert(span.end(), '⟧').insert(span.start(), '⟦'); }
        return marked.toString();
    }
}
