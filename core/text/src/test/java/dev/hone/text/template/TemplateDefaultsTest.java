package dev.hone.text.template;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemplateDefaultsTest {
    private static final String SYSTEM = "Use \"text\" and tools: {{ x }} %} #} \\n\n{#- End of the defaults #}\n東京";
    private static final ChatTemplate PLAIN = ChatTemplate
            .parse("\n{{ tone }}{% for m in messages %}[{{ m.content }}]{% endfor %}");
    private static final Message USER = Message.user("Hi");

    private static String render(ChatTemplate template, Message... messages) {
        return ConversationRenderer.ofTexts(template).render(List.of(messages), true).text();
    }

    @Test
    void theSourceAloneRendersThePromptOfTheTraining() {
        ChatTemplate trained = PLAIN
                .withVariables(TemplateVariables.of(Map.of("tone", "{\"a\": {\"b\": [1, null, true]}}")));
        ChatTemplate saved = ChatTemplate.parse(trained.withDefaults(SYSTEM).source());
        assertThat(render(saved, USER)).isEqualTo(render(trained, Message.system(SYSTEM), USER));
        assertThat(saved.systemPrompt()).contains(SYSTEM);
        assertThat(saved.writesTools()).isFalse();
    }

    @Test
    void callersAndLaterRunsOverrideTheDefaults() {
        ChatTemplate saved = PLAIN.withVariables(Map.of("tone", "calm")).withDefaults(SYSTEM);
        assertThat(render(saved.withVariables(Map.of("tone", "loud")), Message.system("Other"), USER))
                .isEqualTo("\nloud[Other][Hi]");
        assertThat(render(saved.withVariables(Map.of(TemplateDefaults.SYSTEM, "")), USER)).isEqualTo("\ncalm[Hi]");
        assertThat(render(saved.withDefaults("Later"), USER)).isEqualTo("\ncalm[Later][Hi]");
        assertThat(saved.withDefaults(SYSTEM).source()).isEqualTo(saved.source());
    }

    @Test
    void aTemplateForContentInPartsGetsTheSystemPromptAsAPart() {
        ChatTemplate parts = ChatTemplate
                .parse("{% for m in messages %}{% for p in m.content %}{{ p.text }}{% endfor %}{% endfor %}");
        assertThat(render(parts.withDefaults(SYSTEM), USER)).isEqualTo(SYSTEM + "Hi");
    }

    @Test
    void aModelThatHasLearnedPlainTextGetsNoDefaultTemplate(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("tokenizer_config.json"), "{\"sep_token\": \"[SEP]\"}");
        for (String key : List.of("sbert_ce_default_activation_function", "is_encoder_decoder")) {
            Files.writeString(folder.resolve("config.json"), "{\"" + key + "\": true}");
            assertThat(ChatTemplate.ofModelFolder(folder)).isPresent();
            ChatTemplate.remove(folder);
            assertThat(ChatTemplate.ofModelFolder(folder)).isEmpty();
            Files.writeString(folder.resolve("tokenizer_config.json"), "{\"sep_token\": \"[SEP]\"}");
        }
    }

    /** sentence-transformers would render a pair with it, and lose the separator. */
    @Test
    void otherProgramsDoNotFindTheTemplateForPairs(@TempDir Path folder) throws IOException {
        Path words = Files.writeString(folder.resolve("tokenizer_config.json"), "{\"sep_token\": \"[SEP]\"}");
        Files.writeString(folder.resolve("config.json"), "{\"sbert_ce_default_activation_function\": true}");
        ChatTemplate pair = ChatTemplate.ofModelFolder(folder).orElseThrow().withDefaults("Rhyme");
        for (Runnable save : List.<Runnable>of(() -> pair.save(folder), new ScorerFolder(folder)::hidePairTemplate)) {
            Path earlier = Files.writeString(folder.resolve("chat_template.jinja"), pair.source());
            save.run();
            assertThat(earlier).doesNotExist();
            assertThat(words).content().doesNotContain("chat_template");
            assertThat(render(ChatTemplate.ofModelFolder(folder).orElseThrow(), USER)).isEqualTo(render(pair, USER))
                    .contains("Rhyme");
        }
        ChatTemplate.remove(folder);
        assertThat(ChatTemplate.ofModelFolder(folder)).isEmpty();
    }

    @Test
    void aSeparateTemplateForToolsIsSavedToo(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("tokenizer_config.json"), """
                {"chat_template": {"default": "plain", "tool_use": "tools {{ messages[0].content }}"}}""");
        ChatTemplate.ofModelFolder(folder).orElseThrow().withDefaults("Rhyme").save(folder);
        assertThat(render(ChatTemplate.ofModelFolder(folder).orElseThrow().forTools(List.of("tool")), USER))
                .isEqualTo("tools Rhyme");
        ChatTemplate.remove(folder);
        assertThat(ChatTemplate.ofModelFolder(folder)).isEmpty();
    }
}
