package dev.hone.text.tokenizer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The files beside it, and the ids of the Python package rwkv, are written by testing/fixtures/trie.py. */
class TrieTokenizerTest {
    private static final String NAME = "rwkv_vocab_v20230424.txt";

    @TempDir
    Path folder;

    @BeforeEach
    void copy() throws IOException { Files.writeString(folder.resolve(NAME), resource(NAME)); }

    static String resource(String name) throws IOException {
        try (InputStream in = TrieTokenizerTest.class.getResourceAsStream("trie/" + name)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private Tokenizer with(String config) throws IOException {
        Files.writeString(folder.resolve("tokenizer_config.json"), config);
        return Tokenizer.load(folder);
    }

    @Test
    void idsAndTextsAreThoseOfThePythonPackage() throws IOException {
        Tokenizer tokenizer = Tokenizer.load(folder);
        List<String> rows = resource("golden.jsonl").lines().toList();
        assertThat(rows).hasSizeGreaterThan(60);
        for (String row : rows) {
            JsonNode golden = new JsonMapper().readTree(row);
            int[] ids = HubTokenizerTest.ints(golden.get("ids"));
            if (golden.has("text")) {
                assertThat(tokenizer.encode(golden.get("text").asString())).as(row).isEqualTo(ids);
            }
            assertThat(tokenizer.decode(ids)).as(row)
                    .isEqualTo(golden.path(golden.has("text") ? "text" : "decoded").asString());
        }
    }

    @Test
    void theFormOfRwkv5And6IsTheSameTokenizerWithABeginToken() throws IOException {
        Tokenizer numbered = Tokenizer.load(folder);
        Files.delete(folder.resolve(NAME));
        Files.writeString(folder.resolve("vocab.txt"), resource("vocab.txt"));
        Tokenizer tokenizer = with("{\"tokenizer_class\": \"Rwkv5Tokenizer\"}");
        String text = "User: hello <s>\n\n你好🙂";
        assertThat(tokenizer.encode(text)).isEqualTo(numbered.encode(text));
        assertThat(tokenizer.encodeWithSpecialTokens("a")).containsExactly(0, 98);
        assertThat(numbered.encodeWithSpecialTokens("a")).containsExactly(98);
        assertThat(tokenizer.vocabulary().size()).isEqualTo(numbered.vocabulary().size()).isEqualTo(323);
    }

    @Test
    void anyTextComesBackAndItsSpansCoverIt() {
        Tokenizer tokenizer = Tokenizer.load(folder);
        Random random = new Random(3);
        int[] starts = {0, ' ', 'a', 'a', 0xC0, 0x400, 0x4F00, 0x1F600, 0x10FF00};
        for (int i = 0; i < 500; i++) {
            String text = random.ints(random.nextInt(40), 0, starts.length).map(at -> starts[at] + random.nextInt(64))
                    .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append).toString();
            TokenSpans spans = tokenizer.encodeWithSpans(text);
            assertThat(spans.ids()).isEqualTo(tokenizer.encode(text));
            assertThat(tokenizer.decode(spans.ids())).isEqualTo(text);
            StreamDecoder stream = new StreamDecoder(tokenizer);
            assertThat(IntStream.of(spans.ids()).mapToObj(stream::next).collect(Collectors.joining()) + stream.flush())
                    .isEqualTo(text);
            int covered = 0;
            for (int token = 0; token < spans.size(); token++) {
                String alone = tokenizer.decode(new int[]{spans.ids()[token]});
                String part = text.substring(spans.starts()[token], spans.ends()[token]);
                assertThat(part).isNotEmpty();
                if (alone.indexOf('\uFFFD') < 0) { assertThat(part).isEqualTo(alone); }
                assertThat(spans.starts()[token]).isLessThanOrEqualTo(covered);
                covered = spans.ends()[token];
            }
            assertThat(covered).isEqualTo(text.length());
        }
    }

    @Test
    void theTokensOfOneCharacterCoverIt() {
        TokenSpans spans = Tokenizer.load(folder).encodeWithSpans("a🙃é");
        assertThat(spans.starts()).containsExactly(0, 1, 1, 3);
        assertThat(spans.ends()).containsExactly(1, 3, 3, 4);
        Tokenizer tokenizer = Tokenizer.load(folder);
        assertThat(tokenizer.encodeWithSpans("x\uD800y")).usingRecursiveComparison()
                .isEqualTo(tokenizer.encodeWithSpans("x\uFFFDy"));
    }

    @Test
    void specialTokensAreThoseOfTheFilesBesideIt() throws IOException {
        Tokenizer plain = Tokenizer.load(folder);
        assertThat(plain.encode("the<|endoftext|>the")).containsExactly(293, 0, 293);
        assertThat(plain.decode(new int[]{293, 0})).isEqualTo("the<|endoftext|>");
        assertThat(plain.decodeWithoutSpecialTokens(new int[]{293, 0})).isEqualTo("the");
        assertThat(plain.vocabulary().eos()).hasValue(0);

        Tokenizer tokenizer = with("""
                {"bos_token": "<|end|>", "eos_token": "\\n\\n", "added_tokens_decoder": {
                 "0": {"content": "<|end|>", "special": true}, "325": {"content": "<tool>", "special": false}}}""");
        assertThat(tokenizer.encode("a<|end|><tool>")).containsExactly(98, 0, 325);
        assertThat(tokenizer.encode("<|endoftext|>")).doesNotContain(0);
        assertThat(tokenizer.vocabulary().size()).isEqualTo(326);
        assertThat(tokenizer.decode(new int[]{98, 324, 98})).isEqualTo("aa");
        assertThatThrownBy(() -> tokenizer.decode(new int[]{326})).isInstanceOf(DataException.class)
                .hasMessageContaining("0 to 325");
        assertThat(tokenizer.vocabulary().eos()).hasValue(258);
        assertThat(tokenizer.decodeWithoutSpecialTokens(tokenizer.encode("a\n\nb<tool><|end|>\n\n")))
                .isEqualTo("a\n\nb<tool>");

        Tokenizer saved = with("""
                {"eos_token": "\\n\\n", "added_tokens_decoder": {"323": {"content": "\\n\\n", "special": true}}}""");
        assertThat(saved.vocabulary().eos()).hasValue(323);
        assertThat(saved.encode("a\n\n\n")).containsExactly(98, 323, 11);
    }

    @Test
    void addedTokensTakeTheNextIds() {
        Vocabulary vocabulary = AddedTokens.add(folder, List.of("<tool>", "the"), _ -> true,
                Map.of("eos_token", "<|im_end|>"));
        assertThat(vocabulary.size()).isEqualTo(325);
        assertThat(vocabulary.eos()).hasValue(324);
        assertThat(Tokenizer.load(folder).encode("the<tool><|im_end|>")).containsExactly(293, 323, 324);
    }

    @ParameterizedTest
    @ValueSource(strings = {"the", "323 'new'", "323 'new' 4", "323 new 3", "7 'new' 3", "323 '\\q' 2", "323 '\\x4' 1",
            "323 b'é' 2", "323 'a'b' 3", "323 '\\ud800' 3", "323 '' 0", "323 '\\U00110000' 4", "99999999 'new' 3",
            "'new' 3",
            "323 'new\\' 4"})
    void aLineThatIsNoByteStringIsNamed(String line) throws IOException {
        Files.writeString(folder.resolve(NAME), resource(NAME) + line + "\n");
        assertThatThrownBy(() -> Tokenizer.load(folder)).isInstanceOf(DataException.class)
                .hasMessageContaining(NAME + ", line 323: found " + line + ", expected a unique id");
    }

    @Test
    void eachByteNeedsAToken() throws IOException {
        Files.writeString(folder.resolve(NAME), resource(NAME).replace("201 b'\\xc8' 1\n", ""));
        assertThatThrownBy(() -> Tokenizer.load(folder)).isInstanceOf(DataException.class)
                .hasMessageContaining("no token for the byte 0xc8");
    }

    @Test
    void wordsOfBertAreNoByteStrings() throws IOException {
        Files.delete(folder.resolve(NAME));
        Files.writeString(folder.resolve("vocab.txt"), "[PAD]\n[unused0]\n'\nb\n[UNK]\n[CLS]\n[SEP]\n");
        assertThat(Tokenizer.load(folder).encodeWithSpecialTokens("b '")).containsExactly(5, 3, 2, 6);
    }

    @Test
    void whatIsTrainedIsReadAgain() {
        List<String> texts = List.of("the cat sat on the mat, don't \\ 'ask' 你好你好\n".repeat(9));
        Path out = folder.resolve("new");
        new BpeTrainer(BpeSettings.world(275, 64, "")).train(texts).writeTrie(out);
        Tokenizer tokenizer = Tokenizer.load(out);
        assertThat(tokenizer.vocabulary().size()).isEqualTo(275);
        assertThat(tokenizer.vocabulary().eos()).hasValue(0);
        assertThat(tokenizer.encode("A\u00FF")).containsExactly('A' + 1, 0xC3 + 1, 0xBF + 1);
        assertThat(tokenizer.encode(texts.getFirst())).hasSizeLessThan(texts.getFirst().length());
        assertThat(tokenizer.decode(tokenizer.encode(texts.getFirst()))).isEqualTo(texts.getFirst());
    }
}
