package dev.hone.text;

import module java.base;

/**
 * The facts in an image file that ImageIO does not report.
 *
 * @param orientation EXIF's code from 1 to 8; 1 = upright
 * @param adobeTransform of a JPEG file: 0 = RGB or CMYK, 1 = YCbCr, 2 = YCCK, -1 = not stated
 */
record ImageHeader(Format format, int orientation, int adobeTransform) {
    private static final String EXIF = "Exif\0\0";
    private static final int ORIENTATION = 0x112;

    /** The supported formats, with the pattern of their first bytes. */
    enum Format {
        PNG("\u0089PNG"), JPEG("\u00FF\u00D8"), WEBP("RIFF....WEBP"), GIF("GIF8"), BMP("BM"), TIFF("II\\*\0|MM\0\\*");

        private final String start;

        Format(String start) { this.start = start; }

        String key() { return name().toLowerCase(Locale.ROOT); }
    }

    /** @throws DataException for an unknown format */
    static ImageHeader of(byte[] file) {
        String start = text(file, 0, 16);
        Format format = Stream.of(Format.values()).filter(each -> start.matches("(?s)(" + each.start + ").*"))
                .findFirst().orElseThrow(() -> new DataException("it is not an image in a supported format: expected"
                        + " PNG, JPEG, WebP, GIF, BMP or TIFF"));
        try {
            return switch (format) {
                case JPEG -> jpeg(file);
                case PNG, WEBP -> new ImageHeader(format, inChunks(file, format == Format.PNG), -1);
                case TIFF -> new ImageHeader(format, orientation(file, 0), -1);
                case GIF, BMP -> new ImageHeader(format, 1, -1);
            };
        } catch (IndexOutOfBoundsException truncated) { // the decoder reports it
            return new ImageHeader(format, 1, -1);
        }
    }

    private static String text(byte[] file, int from, int length) {
        return new String(file, from, Math.min(length, file.length - from), StandardCharsets.ISO_8859_1);
    }

    private static ImageHeader jpeg(byte[] file) {
        ByteBuffer bytes = ByteBuffer.wrap(file);
        int orientation = 1;
        int transform = -1;
        int at = 2;
        while (file[at] == (byte) 0xFF && file[at + 1] != (byte) 0xDA) { // until the compressed data
            int marker = file[at + 1] & 0xFF;
            int content = at + 4;
            if (marker == 0xE1 && text(file, content, EXIF.length()).equals(EXIF)) {
                orientation = orientation(file, content);
            } else if (marker == 0xEE && text(file, content, 5).equals("Adobe")) {
                transform = file[content + 11];
            } else if (marker == 0xC0 && transform < 0 && file[content + 6] == 'R') { // components named R, G and B
                transform = 0;
            }
            at += marker == 0xFF ? 1 : 2 + Short.toUnsignedInt(bytes.getShort(at + 2));
        }
        return new ImageHeader(Format.JPEG, orientation, transform);
    }

    /** The orientation in the EXIF chunk of a PNG or WebP file. */
    private static int inChunks(byte[] file, boolean png) {
        ByteBuffer bytes = ByteBuffer.wrap(file).order(png ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
        long next = png ? 8 : 12;
        while (next + 8 < file.length) {
            int at = (int) next;
            if (text(file, png ? at + 4 : at, 4).equalsIgnoreCase("exif")) { return orientation(file, at + 8); }
            long length = Integer.toUnsignedLong(bytes.getInt(png ? at : at + 4));
            next += 8 + length + (png ? 4 : length % 2);
        }
        return 1;
    }

    /** The orientation in the first directory of a TIFF structure; 1 if it is missing or damaged. */
    private static int orientation(byte[] file, int from) {
        try {
            int start = text(file, from, EXIF.length()).equals(EXIF) ? from + EXIF.length() : from;
            ByteBuffer tiff = ByteBuffer.wrap(file, start, file.length - start).slice()
                    .order(file[start] == 'I' ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
            int directory = tiff.getInt(4);
            for (int i = 0; i < Short.toUnsignedInt(tiff.getShort(directory)); i++) {
                int entry = directory + 2 + 12 * i;
                if (tiff.getShort(entry) == ORIENTATION) {
                    int code = tiff.getShort(entry + 2) == 4 ? tiff.getInt(entry + 8) : tiff.getShort(entry + 8);
                    return code >= 1 && code <= 8 ? code : 1;
                }
            }
            return 1;
        } catch (IndexOutOfBoundsException damaged) {
            return 1;
        }
    }
}
