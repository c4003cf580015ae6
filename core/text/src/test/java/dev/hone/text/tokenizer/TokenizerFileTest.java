package dev.hone.text.tokenizer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.testkit.Golden;
import dev.hone.text.DataException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TokenizerFileTest {
    @TempDir
    Path folder;

    /** A tokenizer that splits at blanks, with one special token. */
    private Path tokenizer(String name, String model, String special, int id) throws IOException {
        Path directory = Files.createDirectory(folder.resolve(name));
        Files.writeString(directory.resolve("tokenizer.json"), """
                {"version": "1.0", "pre_tokenizer": {"type": "WhitespaceSplit"}, "model": {%s}, "added_tokens": [
                 {"id": %d, "content": "%s", "special": true, "single_word": false, "lstrip": false, "rstrip": false,
                  "normalized": false}]}""".formatted(model.replace('\'', '"'), id, special));
        return directory;
    }

    private static Tokenizer merged(Path base, Path other, int expected) {
        TokenizerFile file = TokenizerFile.read(base);
        assertThat(file.merge(TokenizerFile.read(other))).isEqualTo(expected);
        file.write(base);
        return Tokenizer.load(base);
    }

    /** The other tokenizer builds abc from a and bc, but the first one has already merged a and b. */
    @Test
    void newBpeTokensFollowTheSpecialOnesAndAreReachedFromOldMerges() throws IOException {
        Path base = tokenizer("base", "'type': 'BPE', 'vocab': {'a': 0, 'b': 1, 'c': 2, 'ab': 3}, 'merges': ['a b']",
                "<end>", 4);
        Path other = tokenizer("other", "'type': 'BPE', 'vocab': {'中': 0, 'a': 1, 'b': 2, 'c': 3, 'bc': 4, 'abc': 5},"
                + " 'merges': [['b', 'c'], ['a', 'bc']]", "<stop>", 6);
        Tokenizer merged = merged(base, other, 3);
        assertThat(merged.encode("ab c <end> 中 bc abc")).containsExactly(3, 2, 4, 5, 6, 7);
        assertThat(merged.vocabulary().size()).isEqualTo(8);
    }

    @Test
    void unigramPiecesKeepTheirScores() throws IOException {
        Path base = tokenizer("base", "'type': 'Unigram', 'unk_id': 0, 'vocab': [['?', 0], ['a', -1], ['b', -1]]",
                "<end>", 3);
        Path other = tokenizer("other", "'type': 'Unigram', 'unk_id': 0, 'vocab': [['?', 0], ['ab', -1.5], ['ba', -9]]",
                "<end>", 3);
        assertThat(merged(base, other, 2).encode("ab ba <end>")).containsExactly(4, 2, 1, 3);
    }

    @Test
    void wordPiecesAreAppended() throws IOException {
        String model = "'type': 'WordPiece', 'unk_token': '?', 'continuing_subword_prefix': '##',"
                + " 'max_input_chars_per_word': 9, 'vocab': {'?': 0, %s}";
        assertThat(merged(tokenizer("base", model.formatted("'a': 1"), "<end>", 2),
                tokenizer("other", model.formatted("'##b': 1"), "<end>", 2), 1).encode("ab <end>"))
                .containsExactly(1, 3, 2);
    }

    @ParameterizedTest
    @CsvSource({"gpt2_bytelevel, llama_spm_bytefallback, 'is character-level BPE, expected byte-level BPE'",
            "t5_unigram, bert_wordpiece, 'WordPiece with the mark ##, expected character-level Unigram'",
            "gpt2_bytelevel, gpt2_bytelevel, has no token"})
    void otherKindsAreRefused(String base, String other, String message) {
        TokenizerFile file = TokenizerFile.read(Golden.path("tokenizers", base));
        assertThatThrownBy(() -> file.merge(TokenizerFile.read(Golden.path("tokenizers", other))))
                .isInstanceOf(DataException.class).hasMessageContaining(message);
    }

    @Test
    void aNumberThatWasOneTokenBecomesItsDigits() throws IOException {
        Path base = tokenizer("base", "'type': 'BPE', 'ignore_merges': true, 'vocab': {'1': 0, '2': 1, '12': 2},"
                + " 'merges': ['1 2']", "<1>", 3);
        assertThat(Tokenizer.load(base).encode("12 <1>")).containsExactly(2, 3);
        TokenizerFile file = TokenizerFile.read(base);
        file.splitDigits();
        file.write(base);
        assertThat(Tokenizer.load(base).encode("12 <1>")).containsExactly(0, 1, 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"gpt2_bytelevel", "llama3_bytelevel", "llama_spm_bytefallback", "mistral_metaspace_first",
            "t5_unigram"})
    void singleDigitsChangeNeitherTheTextNorOtherTokens(String name) {
        Tokenizer before = Tokenizer.load(Golden.path("tokenizers", name));
        TokenizerFile file = TokenizerFile.read(Golden.path("tokenizers", name));
        file.splitDigits();
        file.write(folder);
        Tokenizer after = Tokenizer.load(folder);
        String text = "the 12345 of 2024.10 x100";
        assertThat(after.decode(after.encode(text))).isEqualTo(text);
        assertThat(IntStream.of(after.encode(text)).mapToObj(id -> after.vocabulary().token(id).orElseThrow())
                .filter(token -> token.matches(".*\\d.*")).collect(Collectors.joining(" ")))
                .isEqualTo("1 2 3 4 5 2 0 2 4 1 0 1 0 0");
        // byte-level tokenizers spell ò as Ã², which ends with a number of Unicode
        assertThat(after.encode("the größe ò of it")).isEqualTo(before.encode("the größe ò of it"));
        assertThat(after.vocabulary().roles()).isEqualTo(before.vocabulary().roles());
    }
}
