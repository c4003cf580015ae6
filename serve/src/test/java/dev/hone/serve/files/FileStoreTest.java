package dev.hone.serve.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.serve.ApiException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileStoreTest {
    private static final String ROW = "{\"a\": 1}\n";

    @TempDir
    Path folder;

    private final List<String> log = new ArrayList<>();
    private Instant now = Instant.now();

    private FileStore open() { return new FileStore(folder, () -> now, log::add); }

    private static StoredFile add(FileStore store, String content, String name) {
        try (FileStore.Incoming incoming = store.receive(
                new ByteArrayInputStream(content.getBytes(StandardCharsets.UTF_8)),
                1000)) {
            return incoming.keep(name, StoredFile.FINE_TUNE, OptionalLong.of(3600));
        }
    }

    @Test
    void filesAreThereAfterARestartAndAFileNameIsOnlyALabel() throws IOException {
        StoredFile file = add(open(), ROW, "../../up.jsonl");
        FileStore again = open();
        assertThat(again.require(file.id())).isEqualTo(file).returns("../../up.jsonl", StoredFile::filename);
        assertThat(again.content(file)).hasContent(ROW);
        assertThat(folder).isDirectoryRecursivelyContaining(path -> path.endsWith("content"));
        assertThat(folder.resolve("../up.jsonl")).doesNotExist();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void otherAccountsCannotOpenTheFiles() throws IOException {
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        open();
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(folder))).isEqualTo("rwx------");
    }

    @Test
    void whatACrashLeftIsCleared() throws IOException {
        StoredFile file = add(open(), ROW, "a");
        Files.createDirectories(folder.resolve(".aside-1"));
        Files.writeString(folder.resolve(".aside-1").resolve("content"), "half");
        Files.createDirectories(folder.resolve("file-damaged"));
        assertThat(open().list(Optional.empty(), new Page.Request("", 10, false)).items()).containsExactly(file);
        assertThat(folder.resolve(".aside-1")).doesNotExist();
        assertThat(log).singleElement().asString().contains("file-damaged");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"a":1}\\n[1]        | line 2 of the file is not a row: it is a JSON array
            {"a":1}\\n\\n{"a":1  | line 3 of the file is not a row: it is not valid JSON
            prompt,answer        | line 1 of the file is not a row: it is not valid JSON at column 1
            ''                   | the file is empty""")
    void trainingFilesThatAreNoJsonLinesAreRefusedWithTheLine(String content, String words) {
        FileStore store = open();
        assertThatThrownBy(() -> add(store, content.replace("\\n", "\n"), "a")).isInstanceOf(ApiException.class)
                .hasMessageContaining(words);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aFullDiskLeavesNothingBehind() {
        InputStream full = new InputStream() {
            @Override public int read() throws IOException { throw new IOException("No space left on device"); }
        };
        assertThatThrownBy(() -> open().receive(full, 10)).isInstanceOfSatisfying(ApiException.class, refused -> {
            assertThat(refused.status()).isEqualTo(507);
            assertThat(refused.headers()).containsEntry("x-should-retry", "false");
        }).hasMessageContaining("disk is full");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void filesExpireAndPagesGoOnAfterADeletedOne() {
        FileStore store = open();
        List<StoredFile> all = IntStream.range(0, 5).mapToObj(i -> add(store, ROW, "f" + i)).toList();
        Page<StoredFile> first = store.list(Optional.of("fine-tune"), new Page.Request("", 2, false));
        assertThat(first.items()).containsExactly(all.get(4), all.get(3));
        assertThat(first.more()).isTrue();
        store.delete(all.get(3));
        assertThat(store.list(Optional.empty(), new Page.Request(all.get(3).id(), 5, false)).items())
                .containsExactly(all.get(2), all.get(1), all.get(0));
        assertThat(store.list(Optional.empty(), new Page.Request(all.get(1).id(), 5, true)).items())
                .containsExactly(all.get(2), all.get(4));
        now = now.plusSeconds(3601);
        assertThat(store.list(Optional.empty(), new Page.Request("", 5, false)).items()).isEmpty();
        assertThat(folder).isEmptyDirectory();
    }
}
