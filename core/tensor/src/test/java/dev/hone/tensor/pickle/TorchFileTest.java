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
            assertThatThrownBy(() -> read(file, "transposed")).hasMessageContainingAll("transposed", "contiguous()");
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

    @Test
    void aDamagedPickleIsReadOrRefused() throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            Path damaged = changed("data.pkl", bytes -> {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
                return bytes;
            });
            try (TorchFile file = TorchFile.open(damaged); Scope scope = Scope.open()) {
                file.tensors("tensors").values().stream().filter(TorchFile.Entry::contiguous).forEach(file::read);
            } catch (TorchFileException refused) {
                assertThat(refused).hasMessageContaining(damaged.toString());
            }
        }
    }
}
