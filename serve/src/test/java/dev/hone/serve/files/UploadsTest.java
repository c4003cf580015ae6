package dev.hone.serve.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UploadsTest {
    @TempDir
    Path folder;

    private FileStore files() { return new FileStore(folder.resolve("files"), InstantSource.system(), _ -> {}); }

    private Uploads open(FileStore files) {
        return new Uploads(folder.resolve("uploads"), files, InstantSource.system());
    }

    private static Fields json(String text) { return Fields.parse(text.getBytes(StandardCharsets.UTF_8)); }

    private static String part(Uploads uploads, String id, String text) {
        return uploads.part(id, new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8))).path("id")
                .stringValue();
    }

    @Test
    void partsBecomeAFileInTheOrderThatIsNamedAlsoAfterARestart() throws IOException {
        FileStore files = files();
        Uploads uploads = open(files);
        String id = uploads.create(json("{\"filename\":\"a.jsonl\",\"purpose\":\"fine-tune\",\"bytes\":10,"
                + "\"mime_type\":\"text/jsonl\",\"expires_after\":{\"anchor\":\"created_at\",\"seconds\":3600}}"))
                .path("id").stringValue();
        String second = part(uploads, id, "1}\n\n\n");
        String first = part(open(files), id, "{\"a\":");
        assertThatThrownBy(() -> uploads.complete(id, json("{\"part_ids\":[\"" + first + "\"]}")))
                .isInstanceOf(ApiException.class).hasMessageContaining("5 bytes in total").hasMessageContaining("10");
        assertThatThrownBy(() -> uploads.complete(id, json("{\"part_ids\":[\"../upload.json\"]}")))
                .hasMessageContaining("has no part");
        String parts = "{\"part_ids\":[\"" + first + "\",\"" + second + "\"]";
        assertThatThrownBy(() -> uploads.complete(id, json(parts + ",\"md5\":\"00\"}"))).hasMessageContaining("MD5");
        String file = uploads.complete(id, json(parts + "}")).path("file").path("id").stringValue();
        assertThat(files.content(files.require(file))).hasContent("{\"a\":1}\n\n\n");
        assertThatThrownBy(() -> uploads.cancel(id)).hasMessageContaining("is completed, expected a pending one");
        assertThatThrownBy(() -> uploads.cancel("..")).returns(404, refused -> ((ApiException) refused).status());
    }
}
