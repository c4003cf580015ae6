package dev.hone.serve.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.serve.ApiException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MultipartTest {
    private static final String TYPE = "multipart/form-data; boundary=\"a-b c\"";

    private static byte[] form(byte[] content, String end) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(
                ("--a-b c\r\nContent-Disposition: form-data; name=\"file\"; filename=\"..\\\\a \\\"b\\\".jsonl\"\r\n"
                        + "Content-Type: application/octet-stream\r\n\r\n").getBytes(StandardCharsets.UTF_8));
        out.writeBytes(content);
        out.writeBytes(("\r\n--a-b c\r\ncontent-disposition: form-data; name=purpose\r\n\r\nfine-tune" + end)
                .getBytes(StandardCharsets.UTF_8));
        return out.toByteArray();
    }

    /** Gives few bytes at a time, as a network does. */
    private static InputStream slowly(byte[] bytes, int most) {
        return new FilterInputStream(new ByteArrayInputStream(bytes)) {
            @Override public int read(byte[] to, int offset, int length) throws IOException {
                return super.read(to, offset, Math.min(length, most));
            }
        };
    }

    /** The content is full of beginnings of the boundary, and some lengths end a block of the reader inside of one. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 9, 65_530, 65_536, 200_001})
    void givesPartsByteForByte(int length) throws IOException {
        byte[] content = new byte[length];
        byte[] almost = "\r\n--a-b \r\n--a-\r".getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < length; i++) { content[i] = almost[i % almost.length]; }
        for (int most : List.of(7, 1 << 20)) {
            Multipart form = new Multipart(slowly(form(content, "\r\n--a-b c--\r\n"), most), TYPE);
            Multipart.Part file = form.next().orElseThrow();
            assertThat(file.name()).isEqualTo("file");
            assertThat(file.filename()).hasValue("..\\a \"b\".jsonl");
            assertThat(file.body().readAllBytes()).isEqualTo(content);
            Multipart.Part purpose = form.next().orElseThrow();
            assertThat(purpose.name()).isEqualTo("purpose");
            assertThat(purpose.filename()).isEmpty();
            assertThat(purpose.text()).isEqualTo("fine-tune");
            assertThat(form.next()).isEmpty();
        }
    }

    @Test
    void aPartThatNobodyReadIsSkipped() throws IOException {
        Multipart form = new Multipart(new ByteArrayInputStream(form(new byte[100_000], "\r\n--a-b c--")), TYPE);
        form.next();
        assertThat(form.next().orElseThrow().text()).isEqualTo("fine-tune");
    }

    @Test
    void aFormThatEndsEarlyIsRefused() throws IOException {
        Multipart form = new Multipart(new ByteArrayInputStream(form(new byte[10], "")), TYPE);
        form.next();
        Multipart.Part cut = form.next().orElseThrow();
        assertThatThrownBy(cut::text).isInstanceOf(ApiException.class).hasMessageContaining("ends in the middle");
    }

    @Test
    void anotherTypeIsRefused() {
        assertThatThrownBy(() -> new Multipart(InputStream.nullInputStream(), "application/json"))
                .isInstanceOf(ApiException.class).hasMessageContaining("expected multipart/form-data");
    }
}
