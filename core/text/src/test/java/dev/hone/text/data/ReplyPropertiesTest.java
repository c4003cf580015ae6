package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.template.ChatTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplyPropertiesTest {
    @TempDir
    Path folder;

    private Dataset told(double dropout, List<String> names, String... rows) throws IOException {
        Path file = Files.write(folder.resolve("rows.jsonl"), List.of(rows));
        return new ReplyProperties(names, dropout, false).of(DatasetReader.read(List.of(file.toString()),
                ReadOptions.defaults().withFields(names)));
    }

    private static Set<String> lines(Sample sample, int turn) {
        return sample.messages().get(turn).content().lines().skip(2).collect(Collectors.toSet());
    }

    @Test
    void columnsTurnsAndTheLengthStandBeforeTheReply() throws IOException {
        Dataset told = told(0, List.of("quality", "lang", "length"),
                "{\"prompt\": \"Why?\", \"completion\": \"One two three four five.\", \"quality\": 0.87, \"lang\": \"en\"}");
        assertThat(lines(told.samples().getFirst(), 0)).containsExactlyInAnyOrder("quality: 0.9", "lang: en",
                "length: 2");
        assertThat(told.samples().getFirst().messages().getLast().content()).isEqualTo("One two three four five.");
        assertThat(told.schema().describe()).doesNotContain("not used");
        Sample dialogue = told(0, List.of("quality"), """
                {"quality": 1, "messages": [{"role": "user", "content": "A"}, {"role": "assistant", "content": "B", \
                "quality": 0.2}, {"role": "user", "content": "C"}, {"role": "assistant", "content": "D"}]}""")
                .samples().getFirst();
        assertThat(lines(dialogue, 0)).containsExactly("quality: 0.2");
        assertThat(lines(dialogue, 2)).containsExactly("quality: 1");
    }

    @Test
    void labelsOfMessageTreesAreProperties() throws IOException {
        Dataset told = told(0, List.of("quality", "lang"),
                """
                        {"message_tree_id": "1", "prompt": {"text": "Sky?", "role": "prompter", "replies": [\
                        {"text": "Blue.", "role": "assistant", "rank": 0, "lang": "en", "labels": {"quality": {"value": 0.75, "count": 3}}},\
                        {"text": "Green.", "role": "assistant", "rank": 1, "lang": "en"}]}}""");
        assertThat(lines(told.samples().getFirst(), 0)).containsExactlyInAnyOrder("quality: 0.8", "lang: en");
    }

    @Test
    void someAreLeftOut() throws IOException {
        String[] rows = IntStream.range(0, 400).mapToObj(i -> "{\"prompt\": \"Why?\", \"completion\": \"%d\", \"a\": 1}"
                .formatted(i)).toArray(String[]::new);
        List<Sample> samples = told(0.25, List.of("a", "length"), rows).samples();
        assertThat(samples.stream().filter(sample -> lines(sample, 0).contains("a: 1")).count()).isBetween(260L, 340L);
        assertThat(samples.stream().filter(sample -> lines(sample, 0).isEmpty()).count()).isBetween(5L, 50L);
        assertThat(told(0.25, List.of("a", "length"), rows).samples()).isEqualTo(samples);
    }

    @Test
    void aPropertyThatNoRowHasIsRefused() {
        assertThatThrownBy(() -> told(0, List.of("humour"), "{\"prompt\": \"Why?\", \"completion\": \"So.\"}"))
                .isInstanceOf(DataException.class).hasMessageContaining("properties: no reply has humour");
        assertThatThrownBy(() -> told(0, List.of("length"), "{\"text\": \"Once.\"}"))
                .hasMessageContaining("dialogues, or prompts");
    }

    @Test
    void aTemplateMayHaveAPlaceForThem() {
        ChatTemplate template = ChatTemplate.named("open-assistant").withSpecialTokens(Map.of("eos_token", "</s>"));
        assertThat(ReplyProperties.apart(template)).isTrue();
        assertThat(ReplyProperties.apart(ChatTemplate.named("chatml"))).isFalse();
        Map<String, String> wanted = new LinkedHashMap<>(Map.of("quality", "0.95"));
        wanted.put("length", "3");
        assertThat(template.render(List.of(ReplyProperties.asked(Message.user("Why?"), wanted, true)),
                ChatTemplate.Options.PROMPT).text())
                .isEqualTo("<|prompter|>Why?</s><|system|>quality: 1.0\nlength: 3\n</s><|assistant|>");
    }
}
