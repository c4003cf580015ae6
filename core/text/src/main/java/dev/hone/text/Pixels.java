package dev.hone.text;

import module java.base;
import java.awt.image.BufferedImage;
import javax.imageio.ImageIO;
import javax.imageio.stream.MemoryCacheImageOutputStream;

/**
 * The pixels of an image.
 *
 * @param rgb [height, width, 3] red, green and blue, from the top left
 */
public record Pixels(int width, int height, byte[] rgb) {
    /** Bytes per pixel. */
    public static final int CHANNELS = 3;
    private static final int MOST_BITS = 22;

    public Pixels {
        if (width < 1 || height < 1 || rgb.length != (long) CHANNELS * width * height) {
            throw new IllegalArgumentException(rgb.length + " bytes for " + width + " × " + height
                    + " pixels: expected at least one pixel, and 3 bytes for each");
        }
    }

    /** An image of one colour, given as 0xRRGGBB. */
    public static Pixels filled(int width, int height, int colour) {
        Pixels pixels = new Pixels(width, height, new byte[CHANNELS * width * height]);
        for (int i = 0; i < width * height; i++) { pixels.set(i % width, i / width, colour); }
        return pixels;
    }

    /** The colour of a pixel as 0xRRGGBB. */
    public int get(int x, int y) {
        int at = CHANNELS * (y * width + x);
        return (rgb[at] & 0xFF) << 16 | (rgb[at + 1] & 0xFF) << 8 | (rgb[at + 2] & 0xFF);
    }

    /** Sets the colour of a pixel, given as 0xRRGGBB. */
    public void set(int x, int y, int colour) {
        int at = CHANNELS * (y * width + x);
        rgb[at] = (byte) (colour >> 16);
        rgb[at + 1] = (byte) (colour >> 8);
        rgb[at + 2] = (byte) colour;
    }

    /** The weights of the source pixels in a resized image. */
    public enum Filter {
        LANCZOS(3), BILINEAR(1), BICUBIC(2);

        private final int radius;

        Filter(int radius) { this.radius = radius; }

        private double weight(double x) {
            if (x >= radius) { return 0; }
            return switch (this) {
                case LANCZOS -> sinc(x) * sinc(x / 3);
                case BILINEAR -> 1 - x;
                case BICUBIC -> x < 1 ? (1.5 * x - 2.5) * x * x + 1 : -0.5 * (((x - 5) * x + 8) * x - 4);
            };
        }

        private static double sinc(double x) { return x == 0 ? 1 : StrictMath.sin(Math.PI * x) / (Math.PI * x); }
    }

    /** Resizes with antialiasing, first the width and then the height. The bytes are those of torchvision. */
    public Pixels resized(int toWidth, int toHeight, Filter filter) {
        byte[] wide = toWidth == width ? rgb : Weights.of(width, toWidth, filter).apply(rgb, height, CHANNELS);
        return new Pixels(toWidth, toHeight,
                toHeight == height ? wide : Weights.of(height, toHeight, filter).apply(wide, 1, CHANNELS * toWidth));
    }

    /**
     * The fixed-point weights that resize one axis.
     *
     * @param first the first source pixel of each new pixel
     * @param factors the weights of the source pixels from there on, multiplied by 2 to the power of {@code bits}
     */
    private record Weights(int from, int[] first, int[][] factors, int bits) {
        static Weights of(int from, int to, Filter filter) {
            double ratio = (double) from / to;
            double stretch = Math.max(1, ratio);
            int[] first = new int[to];
            double[][] exact = new double[to][];
            double largest = 0;
            for (int i = 0; i < to; i++) {
                double centre = ratio * (i + 0.5);
                first[i] = Math.max(0, (int) (centre - filter.radius * stretch + 0.5));
                exact[i] = new double[Math.min(from, (int) (centre + filter.radius * stretch + 0.5)) - first[i]];
                double sum = 0;
                for (int j = 0; j < exact[i].length; j++) {
                    exact[i][j] = filter.weight(Math.abs((first[i] + j - centre + 0.5) * (1 / stretch)));
                    sum += exact[i][j];
                }
                for (int j = 0; j < exact[i].length; j++) {
                    exact[i][j] /= sum;
                    largest = Math.max(largest, exact[i][j]);
                }
            }
            int bits = 0;
            while (bits < MOST_BITS && (int) (0.5 + largest * (2 << bits)) <= Short.MAX_VALUE) { bits++; }
            int one = 1 << bits;
            return new Weights(from, first, Stream.of(exact).map(each -> DoubleStream.of(each)
                    .mapToInt(weight -> (int) (weight * one + Math.copySign(0.5, weight))).toArray())
                    .toArray(int[][]::new), bits);
        }

        /** [outer, from, inner] → [outer, to, inner]. */
        byte[] apply(byte[] source, int outer, int inner) {
            byte[] result = new byte[outer * first.length * inner];
            int[] sums = new int[inner];
            int out = 0;
            for (int line = 0; line < outer; line++) {
                for (int i = 0; i < first.length; i++) {
                    Arrays.fill(sums, 1 << (bits - 1));
                    int in = (line * from + first[i]) * inner;
                    for (int factor : factors[i]) {
                        for (int k = 0; k < inner; k++) { sums[k] += factor * (source[in + k] & 0xFF); }
                        in += inner;
                    }
                    for (int sum : sums) { result[out++] = (byte) Math.clamp(sum >> bits, 0, 0xFF); }
                }
            }
            return result;
        }
    }

    /**
     * Copies a rectangle. It may reach beyond this image.
     *
     * @param outside the colour beyond this image, as 0xRRGGBB
     */
    public Pixels part(int left, int top, int partWidth, int partHeight, int outside) {
        Pixels part = filled(partWidth, partHeight, outside);
        int from = Math.max(0, left);
        int count = Math.min(width, left + partWidth) - from;
        for (int y = Math.max(0, top); count > 0 && y < Math.min(height, top + partHeight); y++) {
            System.arraycopy(rgb, CHANNELS * (y * width + from), part.rgb,
                    CHANNELS * ((y - top) * partWidth + from - left), CHANNELS * count);
        }
        return part;
    }

    /** Turns and mirrors the image as an EXIF orientation from 1 to 8 demands. */
    Pixels upright(int orientation) {
        if (orientation == 1) { return this; }
        boolean swaps = orientation > 4;
        boolean mirrorsX = Set.of(2, 3, 7, 8).contains(orientation);
        boolean mirrorsY = Set.of(3, 4, 6, 7).contains(orientation);
        Pixels turned = new Pixels(swaps ? height : width, swaps ? width : height, new byte[rgb.length]);
        for (int y = 0; y < height; y++) {
            for (int x = 0; x < width; x++) {
                int colour = get(mirrorsX ? width - 1 - x : x, mirrorsY ? height - 1 - y : y);
                turned.set(swaps ? y : x, swaps ? x : y, colour);
            }
        }
        return turned;
    }

    /** The content of a PNG file with these pixels. */
    public byte[] png() {
        BufferedImage image = new BufferedImage(width, height, BufferedImage.TYPE_3BYTE_BGR);
        image.getRaster().setDataElements(0, 0, width, height, rgb);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (MemoryCacheImageOutputStream out = new MemoryCacheImageOutputStream(bytes)) {
            ImageIO.write(image, "png", out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }
}
