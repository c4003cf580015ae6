package dev.hone.text;

import module java.base;
import com.twelvemonkeys.imageio.plugins.webp.WebPImageReaderSpi;
import dev.hone.text.ImageHeader.Format;
import java.awt.color.ColorSpace;
import java.awt.image.BufferedImage;
import java.awt.image.ColorModel;
import java.awt.image.DataBuffer;
import java.awt.image.IndexColorModel;
import java.awt.image.Raster;
import java.awt.image.WritableRaster;
import javax.imageio.ImageIO;
import javax.imageio.ImageReadParam;
import javax.imageio.ImageReader;
import javax.imageio.stream.ImageInputStream;
import javax.imageio.stream.MemoryCacheImageInputStream;

/**
 * Decodes image files to the pixels that Pillow gives: upright, in RGB, with transparent parts on white. Colour
 * profiles are ignored, so samples are read from the raster and not through Java's colour conversion.
 */
final class ImageDecoder {
    private static final int WHITE = 0xFF;
    /** The check of a JPEG file keeps only every this many rows and columns. */
    private static final int CHECKED = 8;

    private ImageDecoder() {}

    /** The size of an upright image. */
    record Size(int width, int height) {}

    /**
     * Reads the whole file without keeping its pixels.
     *
     * @throws DataException if it is damaged or too large; the message has only the cause
     */
    static Size check(byte[] file) {
        return read(file, (reader, header) -> {
            switch (header.format()) {
                case JPEG -> {
                    ImageReadParam few = reader.getDefaultReadParam();
                    few.setSourceSubsampling(CHECKED, CHECKED, 0, 0);
                    reader.readRaster(0, few);
                }
                case TIFF -> pixels(reader.read(0), true); // the values of its samples can be refused
                default -> reader.read(0); // with subsampling, these readers skip a damaged end
            }
            return header.orientation() > 4
                    ? new Size(reader.getHeight(0), reader.getWidth(0))
                    : new Size(reader.getWidth(0), reader.getHeight(0));
        });
    }

    /** @throws DataException as {@link #check} */
    static Pixels decode(byte[] file) {
        return read(file, (reader, header) -> (header.format() == Format.JPEG
                ? jpeg(reader.readRaster(0, null), header.adobeTransform())
                : pixels(reader.read(0), header.format() != Format.TIFF || !TiffTags.of(file, 0).hasUnusedChannel()))
                .upright(header.orientation()));
    }

    private interface Reading<T> {
        T of(ImageReader reader, ImageHeader header) throws IOException;
    }

    private static <T> T read(byte[] file, Reading<T> reading) {
        ImageHeader header = ImageHeader.of(file);
        ImageReader reader = reader(header.format());
        try (ImageInputStream in = new MemoryCacheImageInputStream(new ByteArrayInputStream(file))) {
            reader.setInput(in, true, true);
            requireSize(reader.getWidth(0), reader.getHeight(0));
            List<String> warnings = new ArrayList<>();
            reader.addIIOReadWarningListener((source, warning) -> warnings.add(warning));
            T result = reading.of(reader, header);
            // ImageIO fills the rest of a truncated JPEG file with grey
            if (warnings.stream().anyMatch(warning -> warning.matches("(?is).*(truncated|premature end).*"))) {
                throw new EOFException();
            }
            return result;
        } catch (DataException refused) {
            throw refused;
        } catch (IOException | RuntimeException damaged) { // decoders throw many kinds of exceptions
            throw new DataException("the " + header.format() + " file is damaged ("
                    + Objects.requireNonNullElse(damaged.getMessage(), "it ends early") + "): replace it", damaged);
        } finally {
            reader.dispose();
        }
    }

    private static ImageReader reader(Format format) {
        return format == Format.WEBP
                ? new WebPImageReaderSpi().createReaderInstance(null)
                : ImageIO.getImageReadersByFormatName(format.key()).next();
    }

    private static void requireSize(int width, int height) {
        if (Math.min(width, height) < 1 || Math.max(width, height) > Image.LONGEST_SIDE
                || (long) width * height > Image.MOST_PIXELS) {
            throw new DataException(String.format(Locale.ROOT, "it has %,d × %,d pixels, expected at most %,d pixels"
                    + " and %,d on a side: scale it down", width, height, Image.MOST_PIXELS, Image.LONGEST_SIDE));
        }
    }

    private static Pixels convert(Raster raster, ToIntFunction<int[]> colour) {
        Pixels pixels = Pixels.filled(raster.getWidth(), raster.getHeight(), 0);
        int[] samples = new int[raster.getNumBands()];
        int[] row = new int[samples.length * pixels.width()];
        for (int y = 0; y < pixels.height(); y++) {
            raster.getPixels(raster.getMinX(), raster.getMinY() + y, pixels.width(), 1, row);
            for (int x = 0; x < pixels.width(); x++) {
                System.arraycopy(row, x * samples.length, samples, 0, samples.length);
                pixels.set(x, y, colour.applyAsInt(samples));
            }
        }
        return pixels;
    }

    private static Pixels jpeg(Raster raster, int transform) {
        return switch (raster.getNumBands()) {
            case 3 -> convert(raster, each -> transform == 0 ? rgb(each[0], each[1], each[2]) : fromYcc(each));
            // JPEG files store the inks inverted
            case 4 -> convert(raster, each -> fromInks(transform == 2 ? fromYcc(each) : ~rgb(each[0], each[1], each[2]),
                    WHITE - each[3]));
            default -> convert(raster, each -> rgb(each[0], each[0], each[0]));
        };
    }

    private static int rgb(int red, int green, int blue) { return red << 16 | green << 8 | blue; }

    /** JFIF's formulas, in 16-bit fixed point like libjpeg's. */
    private static int fromYcc(int[] samples) {
        int blue = samples[1] - 128;
        int red = samples[2] - 128;
        int rounded = (samples[0] << 16) + (1 << 15);
        return rgb(level(rounded + 91_881 * red), level(rounded - 22_554 * blue - 46_802 * red),
                level(rounded + 116_130 * blue));
    }

    private static int level(int fixed) { return Math.clamp(fixed >> 16, 0, WHITE); }

    /** @param inks cyan, magenta and yellow as 0xCCMMYY */
    private static int fromInks(int inks, int black) { return scaled(~inks, WHITE - black); }

    private static int onWhite(int colour, int alpha) { return ~scaled(~colour, alpha); }

    /** Multiplies each channel by factor / 255. */
    private static int scaled(int colour, int factor) {
        int result = 0;
        for (int shift = 0; shift <= 16; shift += 8) {
            result |= ((colour >> shift & WHITE) * factor + WHITE / 2) / WHITE << shift;
        }
        return result;
    }

    /**
     * Converts floats, signed numbers and 32-bit numbers to bytes. Their type does not tell which value is white, so
     * only the usual ranges are accepted: 0 to 255, and for floats 0 to 1.
     */
    private static Raster bytes(Raster raster) {
        int type = raster.getTransferType();
        boolean floats = type == DataBuffer.TYPE_FLOAT || type == DataBuffer.TYPE_DOUBLE;
        DoubleSummaryStatistics range = range(raster);
        if (!(range.getMin() >= 0 && range.getMax() <= WHITE)) {
            throw new DataException("it has " + (floats ? "float" : DataBuffer.getDataTypeSize(type) + "-bit")
                    + " samples from " + (float) range.getMin() + " to " + (float) range.getMax()
                    + ", expected 0 to 255"
                    + (floats ? " or 0 to 1" : "") + ": convert it to 8 bits with the contrast that you need");
        }
        boolean unit = floats && range.getMax() <= 1;
        WritableRaster bytes = Raster.createInterleavedRaster(DataBuffer.TYPE_BYTE, raster.getWidth(),
                raster.getHeight(), raster.getNumBands(), null);
        double[] row = new double[raster.getWidth() * raster.getNumBands()];
        for (int y = 0; y < raster.getHeight(); y++) {
            raster.getPixels(0, y, raster.getWidth(), 1, row);
            if (unit) { Arrays.setAll(row, i -> Math.rint(WHITE * row[i])); }
            bytes.setPixels(0, y, raster.getWidth(), 1, row);
        }
        return bytes;
    }

    private static DoubleSummaryStatistics range(Raster raster) {
        DoubleSummaryStatistics range = new DoubleSummaryStatistics();
        double[] row = new double[raster.getWidth() * raster.getNumBands()];
        for (int y = 0; y < raster.getHeight(); y++) {
            for (double sample : raster.getPixels(0, y, raster.getWidth(), 1, row)) { range.accept(sample); }
        }
        return range;
    }

    /** @param alpha whether a channel after the colours is transparency */
    private static Pixels pixels(BufferedImage image, boolean alpha) {
        ColorModel model = image.getColorModel();
        if (model instanceof IndexColorModel palette) {
            return convert(image.getRaster(), each -> onWhite(palette.getRGB(each[0]), palette.getAlpha(each[0])));
        }
        image.coerceData(false);
        int colours = model.getNumColorComponents();
        boolean inks = model.getColorSpace().getType() == ColorSpace.TYPE_CMYK;
        int[] bits = model.getComponentSize();
        Raster raster = image.getRaster();
        // the top bits of 16-bit samples that all fit into a byte would give a black image
        if (bits[0] > 16 || raster.getTransferType() == DataBuffer.TYPE_SHORT
                || bits[0] == 16 && range(raster).getMax() <= WHITE) {
            raster = bytes(raster);
            Arrays.fill(bits, 8);
        }
        return convert(raster, each -> {
            for (int i = 0; i < Math.min(each.length, bits.length); i++) {
                each[i] = bits[i] >= 8 ? each[i] >>> (bits[i] - 8) & WHITE : each[i] * WHITE / ((1 << bits[i]) - 1);
            }
            int colour = colours < 3 ? rgb(each[0], each[0], each[0]) : rgb(each[0], each[1], each[2]);
            return onWhite(inks ? fromInks(colour, each[3]) : colour,
                    alpha && model.hasAlpha() ? each[colours] : WHITE);
        });
    }
}
