package dev.hone.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import java.awt.image.BufferedImage;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each kind of file is converted, or refused with its cause when it is opened. */
class ImageDecoderTest {
    /** A TIFF file with one pixel. Formats are 1 = unsigned, 2 = signed and 3 = float. */
    private static byte[] tiff(int format, int bits, double value, int colours, int compression) {
        int[][] tags = {{256, 1}, {257, 1}, {258, bits}, {259, compression}, {262, colours}, {273, 8}, {277, 1},
                {278, 1}, {279, bits / 8}, {339, format}};
        ByteBuffer file = ByteBuffer.allocate(256).order(ByteOrder.LITTLE_ENDIAN);
        file.put(new byte[]{'I', 'I', 42, 0}).putInt(16);
        file.putLong(format == 3 ? Float.floatToIntBits((float) value) : (long) value).putShort((short) tags.length);
        for (int[] tag : tags) { file.putShort((short) tag[0]).putShort((short) 3).putInt(1).putInt(tag[1]); }
        return file.array();
    }

    private static byte[] written(String format) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        ImageIO.write(new BufferedImage(24, 16, BufferedImage.TYPE_3BYTE_BGR), format, file);
        return file.toByteArray();
    }

    @ParameterizedTest
    @CsvSource({"3, 32, 200.7, 200", "3, 32, 0.4, 102", "2, 32, 77, 77", "2, 16, 77, 77", "1, 16, 77, 77",
            "1, 16, 32768, 128"})
    void wideSamplesKeepTheirBrightness(int format, int bits, double value, int level) {
        assertThat(Image.of(tiff(format, bits, value, 1, 1)).pixels().get(0, 0)).isEqualTo(level * 0x010101);
    }

    @ParameterizedTest
    @CsvSource({"3, 32, 900, 1, 1, float samples from 900", "3, 32, NaN, 1, 1, NaN",
            "3, 16, 0, 1, 1, float samples of 16",
            "2, 16, -5, 1, 1, 16-bit samples from -5", "1, 8, 0, 8, 1, Lab colours", "1, 8, 0, 1, 50000, zstd"})
    void otherSamplesAreRefused(int format, int bits, double value, int colours, int compression, String cause) {
        assertThatThrownBy(() -> Image.of(tiff(format, bits, value, colours, compression)))
                .hasMessageContainingAll(cause, "convert it").hasMessageNotContaining("damaged");
    }

    @ParameterizedTest
    @CsvSource({"....ftypheic, HEIC", "....ftypmif1....avif, AVIF", "II+., BigTIFF", "<svg>, SVG"})
    void otherFormatsAreNamed(String start, String name) {
        assertThatThrownBy(() -> Image.of(start.replace('.', '\0').getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageContainingAll(name, "convert it");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bmp", "tiff", "gif"})
    void aMissingEndIsNoticed(String format) throws IOException {
        byte[] file = written(format);
        assertThatThrownBy(() -> Image.of(Arrays.copyOf(file, file.length - 12))).hasMessageContaining("damaged");
    }

    @Test
    void xmpTurnsAPhoto() throws IOException {
        byte[] plain = written("jpeg");
        byte[] xmp = "http://ns.adobe.com/xap/1.0/\0<x tiff:Orientation=\"6\"/>".getBytes(StandardCharsets.UTF_8);
        Image photo = Image
                .of(ByteBuffer.allocate(plain.length + 4 + xmp.length).put(plain, 0, 2).putShort((short) 0xFFE1)
                        .putShort((short) (2 + xmp.length)).put(xmp).put(plain, 2, plain.length - 2).array());
        assertThat(List.of(photo.width(), photo.pixels().width())).containsOnly(16);
    }
}
