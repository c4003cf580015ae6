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
    private static final Pattern XMP = Pattern.compile("tiff:Orientation(?:=[\"']|>)([1-8])");
    /** Formats without a decoder, each with the pattern of its first bytes. The first match counts. */
    private static final List<Map.Entry<String, String>> OTHERS = List.of(Map.entry("AVIF", "....ftyp.{0,24}avi[fs]"),
            Map.entry("HEIC", "....ftyp(he[iv].|m[is]f1)"), Map.entry("BigTIFF", "II\\+\0|MM\0\\+"),
            Map.entry("JPEG XL", "\u00FF\n|....JXL "), Map.entry("JPEG 2000", "\u00FFO\u00FFQ|....jP  "),
            Map.entry("PDF", "%PDF"), Map.entry("Photoshop", "8BPS"), Map.entry("DICOM", ".{128}DICM"),
            Map.entry("Netpbm", "P[1-7]\\s"), Map.entry("SVG", "(<\\?xml.*)?<svg"));

    /** The supported formats, with the pattern of their first bytes. */
    enum Format {
        PNG("\u0089PNG"), JPEG("\u00FF\u00D8"), WEBP("RIFF....WEBP"), GIF("GIF8"), BMP("BM"), TIFF("II\\*\0|MM\0\\*");

        private final String start;

        Format(String start) { this.start = start; }

        String key() { return name().toLowerCase(Locale.ROOT); }
    }

    /** @throws DataException for an unknown format */
    static ImageHeader of(byte[] file) {
        String start = text(file, 0, 256);
        Format format = Stream.of(Format.values()).filter(each -> start.matches("(?s)(" + each.start + ").*"))
                .findFirst().orElseThrow(() -> unknown(start));
        try {
            return switch (format) {
                case JPEG -> jpeg(file);
                case PNG, WEBP -> new ImageHeader(format, inChunks(file, format == Format.PNG), -1);
                case TIFF -> tiff(file);
                case GIF, BMP -> new ImageHeader(format, 1, -1);
            };
        } catch (IndexOutOfBoundsException truncated) { // the decoder reports it
            return new ImageHeader(format, 1, -1);
        }
    }

    private static DataException unknown(String start) {
        for (Map.Entry<String, String> other : OTHERS) {
            if (start.matches("(?s)(" + other.getValue() + ").*")) {
                return unsupported("the format " + other.getKey());
            }
        }
        return new DataException(start.startsWith("version https://git-lfs")
                ? "it is a Git LFS pointer: fetch the image with git lfs pull"
                : "it is not an image in a supported format: expected PNG, JPEG, WebP, GIF, BMP or TIFF");
    }

    /** The refusal of a file that is not damaged. */
    static DataException unsupported(String property) {
        return new DataException("it has " + property + ", which Hone does not read: convert it to an RGB file in PNG,"
                + " for example with ImageMagick");
    }

    private static ImageHeader tiff(byte[] file) {
        TiffTags tags = TiffTags.of(file, 0);
        tags.unsupported().ifPresent(property -> { throw unsupported(property); });
        return new ImageHeader(Format.TIFF, orientation(tags.orientation(), tags.xmp()), -1);
    }

    private static String text(byte[] file, int from, int length) {
        return new String(file, from, Math.min(length, file.length - from), StandardCharsets.ISO_8859_1);
    }

    private static ImageHeader jpeg(byte[] file) {
        ByteBuffer bytes = ByteBuffer.wrap(file);
        int exif = 0;
        StringBuilder xmp = new StringBuilder();
        int transform = -1;
        int at = 2;
        while (file[at] == (byte) 0xFF && file[at + 1] != (byte) 0xDA) { // until the compressed data
            int marker = file[at + 1] & 0xFF;
            int content = at + 4;
            if (marker == 0xE1 && text(file, content, EXIF.length()).equals(EXIF)) {
                exif = exif(file, content);
            } else if (marker == 0xE1) {
                xmp.append(text(file, content, Short.toUnsignedInt(bytes.getShort(at + 2))));
            } else if (marker == 0xC3 || marker >= 0xC9 && marker <= 0xCB) {
                throw unsupported(marker == 0xC3 ? "JPEG's lossless coding" : "JPEG's arithmetic coding");
            } else if ((marker == 0xC1 || marker == 0xC2) && file[content] == 12) {
                throw unsupported("JPEG samples of 12 bits");
            } else if (marker == 0xEE && text(file, content, 5).equals("Adobe")) {
                transform = file[content + 11];
            } else if (marker == 0xC0 && transform < 0 && file[content + 6] == 'R') { // components named R, G and B
                transform = 0;
            }
            at += marker == 0xFF ? 1 : 2 + Short.toUnsignedInt(bytes.getShort(at + 2));
        }
        return new ImageHeader(Format.JPEG, orientation(exif, xmp), transform);
    }

    /** The orientation in the chunks of a PNG or WebP file. */
    private static int inChunks(byte[] file, boolean png) {
        ByteBuffer bytes = ByteBuffer.wrap(file).order(png ? ByteOrder.BIG_ENDIAN : ByteOrder.LITTLE_ENDIAN);
        int exif = 0;
        StringBuilder xmp = new StringBuilder();
        long next = png ? 8 : 12;
        while (next + 8 < file.length) {
            int at = (int) next;
            String name = text(file, png ? at + 4 : at, 4);
            long length = Integer.toUnsignedLong(bytes.getInt(png ? at : at + 4));
            if (name.equalsIgnoreCase("exif") && exif == 0) { exif = exif(file, at + 8); }
            if (Set.of("iTXt", "tEXt", "XMP ").contains(name)) {
                xmp.append(text(file, at + 8, (int) Math.min(length, file.length)));
            }
            next += 8 + length + (png ? 4 : length % 2);
        }
        return orientation(exif, xmp);
    }

    /** The orientation in an EXIF block; 0 if it has none. */
    private static int exif(byte[] file, int from) {
        return TiffTags.of(file, text(file, from, EXIF.length()).equals(EXIF) ? from + EXIF.length() : from)
                .orientation();
    }

    /** As in Pillow, XMP counts only if EXIF has no orientation. */
    private static int orientation(int exif, CharSequence xmp) {
        if (exif != 0) { return exif >= 1 && exif <= 8 ? exif : 1; }
        Matcher stated = XMP.matcher(xmp);
        return stated.find() ? Integer.parseInt(stated.group(1)) : 1;
    }
}
