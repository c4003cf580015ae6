package dev.hone.tensor.pickle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code testing/fixtures/metric_fixtures.py} writes the files with PyTorch. */
class TorchFileTest {
    private static final Path SAVED = Golden.path("torch_save", "protocol2.pt");

    @TempDir
    Path folder;

    private static Tensor read(TorchFile file, String name) {
        return file.read(Objects.requireNonNull(file.tensors("tensors").get(name)));
    }

    /** Copies the archive with a change to the entries whose names have this ending. */
    private Path changed(String ending, UnaryOperator<byte[]> change) throws IOException {
        Path copy = folder.resolve("changed.pt");
        try (ZipFile from = new ZipFile(SAVED.toFile());
                ZipOutputStream to = new ZipOutputStream(Files.newOutputStream(copy))) {
            for (ZipEntry entry : from.stream().toList()) {
                byte[] bytes = from.getInputStream(entry).readAllBytes();
                to.putNextEntry(new ZipEntry(entry.getName()));
                to.write(entry.getName().endsWith(ending) ? change.apply(bytes) : bytes);
            }
        }
        return copy;
    }

    @ParameterizedTest
    @ValueSource(strings = {"protocol2.pt", "protocol5.pt"})
    void readsTensorsAndScalars(String name) {
        try (TorchFile file = TorchFile.open(Golden.path("torch_save", name)); Scope scope = Scope.open()) {
            assertThat(read(file, "matrix").shape()).containsExactly(3, 4);
            assertThat(read(file, "row").toDoubles()).containsExactly(4, 5, 6, 7);
            assertThat(read(file, "half").dtype()).isEqualTo(DType.BFLOAT16);
            assertThat(read(file, "half").toDoubles()).containsExactly(0, 1, 2, 3);
            assertThat(read(file, "scalar").toLongs()).containsExactly(7);
            assertThat(read(file, "empty").shape()).containsExactly(0, 2);
            assertThat(read(file, "parameter").toDoubles()).containsExactly(1, 1);
            assertThat(read(file, "transposed").toDoubles()).isEqualTo(read(file, "matrix").t().toDoubles());
            assertThat(file.scalars("plain")).isEqualTo(Map.of("text", "größer", "rate", "0.5", "flag", "true"));
            assertThat(file.tensors("plain", "absent")).isEmpty();
        }
    }

    @Test
    void aShortStorageIsRefused() throws IOException {
        try (TorchFile file = TorchFile.open(changed("data/0", bytes -> Arrays.copyOf(bytes, 20)))) {
            assertThatThrownBy(() -> read(file, "row")).isInstanceOf(TorchFileException.class)
                    .hasMessageContainingAll("20 bytes for row", "at least 32");
        }
    }

    @Test
    void otherFilesAreRefused() throws IOException {
        assertThatThrownBy(() -> TorchFile.open(folder)).hasMessageContaining("a folder");
        Path cut = Files.write(folder.resolve("cut.pt"), Arrays.copyOf(Files.readAllBytes(SAVED), 500));
        assertThatThrownBy(() -> TorchFile.open(cut)).hasMessageContainingAll("incomplete", "cut.pt");
        assertThatThrownBy(() -> TorchFile.open(changed("byteorder", bytes -> new byte[]{'b', 'i', 'g'})))
                .hasMessageContaining("big-endian");
        assertThatThrownBy(() -> TorchFile.open(changed("data.pkl", bytes -> Arrays.copyOf(bytes, 100))))
                .isInstanceOf(TorchFileException.class).hasMessageContaining("ends early");
    }

    private Path withPickle(String opcodes) throws IOException {
        return changed("data.pkl", _ -> opcodes.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** A dictionary with one matrix on the storage of twelve floats. */
    private static String matrix(String shape, String strides) {
        return "}U\1wctorch._utils\n_rebuild_tensor_v2\n((U\7storagectorch\nFloatStorage\nU\0010tQK\0(" + shape + "t("
                + strides + "ttRs";
    }

    @ParameterizedTest
    @ValueSource(strings = {"cshop\nBasket\n0", "U\4shopU\6Basket\u0093)Rb"})
    void weightsNameNoOtherClassEvenInADiscardedValue(String more) throws IOException {
        String weights = matrix("K\3K\4", "K\4K\1");
        TorchFile.openWeights(withPickle(weights + ".")).close();
        assertThatThrownBy(() -> TorchFile.openWeights(withPickle(weights + more + ".")))
                .hasMessageContaining("names shop.Basket");
    }

    @Test
    void hugeSizesAreRefusedWithoutTakingMemory() {
        String billion = "J\0\0\0@";
        for (String strides : List.of("K\4K\1", "K\0K\0")) {
            assertThatThrownBy(() -> TorchFile.openWeights(withPickle(matrix(billion + billion, strides) + ".")))
                    .hasMessageContaining("48 bytes for w");
        }
        assertThatThrownBy(() -> TorchFile.open(withPickle("N".repeat(2_000_001)))).hasMessageContaining("opcodes");
    }

    /** {@code -Dhone.fuzz} sets the number of damaged files of each format. */
    @ParameterizedTest
    @ValueSource(strings = {"zipped", "sequential"})
    void aDamagedFileIsReadOrRefused(String format) throws IOException {
        byte[] whole = Files.readAllBytes(Golden.path("older_files", format, "pytorch_model.bin"));
        Random random = new Random(Integer.getInteger("hone.fuzz.seed", 1));
        int files = Integer.getInteger("hone.fuzz", 300);
        int refused = 0;
        for (int i = 0; i < files; i++) {
            byte[] bytes = Arrays.copyOf(whole, i % 10 == 0 ? 1 + random.nextInt(whole.length) : whole.length);
            for (int changes = 0; changes <= i % 3; changes++) { // the pickle is at the start
                int at = random.nextInt(random.nextBoolean() ? bytes.length : Math.min(bytes.length, 2000));
                bytes[at] = random.nextBoolean() ? (byte) random.nextInt() : whole[random.nextInt(2000)];
            }
            Path damaged = Files.write(folder.resolve("damaged.bin"), bytes);
            try (TorchFile file = TorchFile.openWeights(damaged); Scope scope = Scope.open()) {
                file.tensors().values().forEach(file::read);
            } catch (TorchFileException refusal) {
                assertThat(refusal).hasMessageContaining(damaged.toString());
                refused++;
            }
        }
        assertThat(refused).isStrictlyBetween(0, files);
    }
}
