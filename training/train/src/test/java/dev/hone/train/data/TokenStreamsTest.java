package dev.hone.train.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.train.settings.DataSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenStreamsTest {
    @TempDir
    Path folder;

    private TrainingData load(String data, int held) {
        return TrainingData.demonstrations(Golden.path("runs", "init"), ConfigReader.record(DataSettings.class,
                Map.of("data", List.of(data), "max_length", 4, "eval_split", held)), SampleOrder.Reads.ALL);
    }

    /** Writes one document with ids of the type uint16, in the layout of Megatron's MMapIndexedDataset. */
    private String binidx(int... ids) throws IOException {
        ByteBuffer index = ByteBuffer.allocate(62).order(ByteOrder.LITTLE_ENDIAN);
        index.put("MMIDIDX\0\0".getBytes(StandardCharsets.US_ASCII)).putLong(1).put((byte) 8).putLong(1).putLong(2)
                .putInt(ids.length).putLong(0).putLong(0).putLong(1);
        Files.write(folder.resolve("corpus.idx"), index.array());
        ByteBuffer data = ByteBuffer.allocate(2 * ids.length).order(ByteOrder.LITTLE_ENDIAN);
        IntStream.of(ids).forEach(id -> data.putShort((short) id));
        return Files.write(folder.resolve("corpus.bin"), data.array()).toString();
    }

    @Test
    void everyTokenOfABinidxFileButTheFirstIsTrainedOnce() throws IOException {
        TrainingData data = load(binidx(5, 258, 7, 0, 9, 10, 11, 0), 1);
        EncodedDataset held = data.evaluation().orElseThrow();
        assertThat(held.size()).isEqualTo(1);
        assertThat(Stream.concat(data.training().examples().stream(), held.examples().stream()))
                .extracting(row -> row.packed().ids())
                .containsExactlyInAnyOrder(new int[]{5, 258, 7, 0}, new int[]{0, 9, 10, 11}, new int[]{11, 0});
        assertThat(data.training().trainedTokens() + held.trainedTokens()).isEqualTo(7);
    }

    @Test
    void faultsOfBinidxFilesAreNamed() throws IOException {
        String file = binidx(5, 65_000, 7);
        assertThatThrownBy(() -> load(file, 0)).hasMessageContainingAll("token 2: found the id 65000", "tokenizer");
        Files.write(Path.of(file), new byte[4]);
        assertThatThrownBy(() -> load(file, 0)).hasMessageContainingAll("has 2 tokens", "lists 3");
        Files.delete(folder.resolve("corpus.idx"));
        assertThatThrownBy(() -> load(file, 0)).hasMessageContaining("corpus.idx does not exist");
    }

    @Test
    void aStreamKeepsItsLineBreaksAndGetsNoEndTokens() throws IOException {
        String text = "The boat\n\n  is late.\nWe wait.\n";
        TrainingData data = load(Files.writeString(folder.resolve("book.txt"), text) + "(stream=true)", 0);
        int[] ids = data.tokenizer().encode(text);
        assertThat(data.training().examples().stream().flatMapToInt(row -> IntStream.of(row.packed().ids()).skip(1))
                .toArray()).containsExactly(Arrays.copyOfRange(ids, 1, ids.length));
    }

    @Test
    void aStreamCanNameItsEncoding() throws IOException {
        String text = "The café is late.\nWe wait.\n";
        Path file = Files.write(folder.resolve("book.txt"), text.getBytes("windows-1252"));
        assertThatThrownBy(() -> load(file + "(stream=true)", 0)).hasMessageContaining("encoding=");
        TrainingData data = load(file + "(stream=true, share=1, size=100, encoding=windows-1252)", 0);
        assertThat(data.training().examples().stream().flatMapToInt(row -> IntStream.of(row.packed().ids()).skip(1))
                .toArray()).containsExactly(IntStream.of(data.tokenizer().encode(text)).skip(1).toArray());
    }
}
