package dev.hone.text.tokenizer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.DataException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

class SlowTokenizerTest {
    @TempDir
    Path folder;

    static List<Path> tokenizers() { return Golden.folders("slow_tokenizers"); }

    @Tag("golden")
    @ParameterizedTest
    @MethodSource("tokenizers")
    void idsAndTextsAreThoseOfTransformers(Path folder) {
        Tokenizer tokenizer = Tokenizer.load(folder);
        JsonNode golden = Golden.json(folder.resolve("golden.json"));
        assertThat(tokenizer.vocabulary().size()).isEqualTo(golden.path("vocab_size").asInt());
        for (JsonNode string : golden.path("strings")) {
            String text = string.path("text").asString();
            int[] ids = HubTokenizerTest.ints(string.path("ids"));
            assertThat(tokenizer.encode(text)).as(text).isEqualTo(ids);
            assertThat(tokenizer.encodeWithSpecialTokens(text)).as(text)
                    .isEqualTo(HubTokenizerTest.ints(string.path("ids_with_special")));
            assertThat(tokenizer.decode(ids)).as(text).isEqualTo(string.path("decoded").asString());
        }
    }

    /** Like Llama 2's file: runs of spaces have early ids, but the lowest score. Returns the folder. */
    private Path llama(boolean spaced) throws IOException {
        ByteBuffer model = ByteBuffer.allocate(512).order(ByteOrder.LITTLE_ENDIAN);
        List<String> pieces = List.of("<unk>", "▁▁", "▁r", "▁▁▁▁", "▁▁▁", "▁", "r");
        for (String piece : pieces) {
            byte[] text = piece.getBytes(StandardCharsets.UTF_8);
            model.put(new byte[]{0x0A, (byte) (text.length + 9), 0x0A, (byte) text.length}).put(text).put((byte) 0x15)
                    .putFloat(piece.startsWith("▁▁") ? -1e9f : -pieces.indexOf(piece))
                    .put(new byte[]{0x18, (byte) (piece.equals("<unk>") ? 2 : 1)});
        }
        model.put(new byte[]{0x12, 2, 0x18, SentencePieceModel.BPE, 0x1A, 2, 0x18, (byte) (spaced ? 1 : 0)});
        Files.write(folder.resolve("tokenizer.model"), Arrays.copyOf(model.array(), model.position()));
        Files.writeString(folder.resolve("config.json"), "{\"model_type\": \"llama\"}");
        return folder;
    }

    private static String pieces(Path folder, String text) {
        Tokenizer tokenizer = Tokenizer.load(folder);
        return IntStream.of(tokenizer.encode(text)).mapToObj(id -> tokenizer.vocabulary().token(id).orElseThrow())
                .collect(Collectors.joining(" "));
    }

    @Test
    void mergesAndTheFirstSpaceFollowTheModelOfSentencePiece() throws IOException {
        assertThat(pieces(llama(true), "r    r")).isEqualTo("▁r ▁▁▁ ▁r");
        assertThat(pieces(llama(false), "r        r")).isEqualTo("r ▁▁▁▁ ▁▁▁ ▁r");
    }

    @Test
    void savedModelsKeepTheTokensOfTheirTraining(@TempDir Path saved) throws IOException {
        String first = "▁r ▁▁▁▁ r";
        Path base = llama(false);
        Files.writeString(saved.resolve("hone.json"), "{}");
        TokenizerFile.convertSentencePiece(base, saved);
        assertThat(pieces(saved, "r    r")).isEqualTo("r ▁▁▁ ▁r");
        assertThat(saved.resolve("tokenizer_config.json")).content().contains("\"add_prefix_space\" : false");
        Files.writeString(base.resolve("hone.json"), "{}"); // saved without a tokenizer.json
        assertThat(pieces(base, "r    r")).isEqualTo(first);
        TokenizerFile.convertSentencePiece(base, saved);
        assertThat(pieces(saved, "r    r")).isEqualTo(first);
    }

    @Test
    void theTokensAroundATextBeginAndEndIt() {
        Vocabulary bert = Vocabulary.read(Golden.path("slow_tokenizers", "bert"));
        assertThat(bert.token(bert.bos().orElseThrow())).contains("[CLS]");
        assertThat(bert.token(bert.eos().orElseThrow())).contains("[SEP]");
        Vocabulary t5 = Vocabulary.read(Golden.path("slow_tokenizers", "t5"));
        assertThat(t5.token(t5.eos().orElseThrow())).contains("</s>");
        assertThat(t5.bos()).isEmpty();
    }

    @Test
    void theTextOfChatGlmsTemplateGetsTheIdsOfItsOwnClass() {
        Path glm = Golden.path("slow_tokenizers", "chatglm");
        JsonNode chat = Golden.json(glm.resolve("golden.json")).path("chat");
        assertThat(Tokenizer.load(glm).encode(chat.path("text").asString()))
                .isEqualTo(HubTokenizerTest.ints(chat.path("ids")));
    }

    @Test
    void otherKindsAreRefusedWithoutTouchingTheirFolder() throws IOException {
        Files.writeString(folder.resolve("vocab.json"), "{\"a\": 0}");
        Files.writeString(folder.resolve("merges.txt"), "#version: 0.2\n");
        Files.writeString(folder.resolve("config.json"), "{\"model_type\": \"ctrl\"}");
        assertThatThrownBy(() -> Tokenizer.load(folder)).isInstanceOf(DataException.class)
                .hasMessageContaining("vocab.json but no tokenizer.json").hasMessageContaining("NEW_FOLDER");
    }

    @Test
    void aDamagedModelOfSentencePieceIsNamed() throws IOException {
        byte[] whole = Files.readAllBytes(Golden.path("slow_tokenizers", "t5", "spiece.model"));
        Files.write(folder.resolve("spiece.model"), Arrays.copyOf(whole, whole.length / 2));
        Files.writeString(folder.resolve("config.json"), "{\"model_type\": \"t5\"}");
        assertThatThrownBy(() -> Tokenizer.load(folder)).isInstanceOf(DataException.class)
                .hasMessageContaining("spiece.model is not a SentencePiece model");
    }
}
