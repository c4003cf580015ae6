package dev.hone.text;

import module java.base;

/**
 * The first directory of a TIFF file or an EXIF block.
 *
 * @param numbers the first value of each tag with whole numbers
 */
record TiffTags(Map<Integer, Integer> numbers, String xmp) {
    private static final int BITS = 258;
    private static final int COMPRESSION = 259;
    private static final int COLOURS = 262;
    private static final int ORIENTATION = 274;
    private static final int CHANNELS = 277;
    private static final int PREDICTOR = 317;
    private static final int EXTRA_CHANNEL = 338;
    private static final int SAMPLE_FORMAT = 339;
    private static final int XMP = 700;
    private static final int SHORT = 3;
    private static final int LONG = 4;
    private static final Set<Integer> COMPRESSIONS = Set.of(1, 2, 3, 4, 5, 6, 7, 8, 32_773, 32_946);
    private static final Map<Integer, String> OTHER_COMPRESSIONS = Map.of(34_712, "JPEG 2000", 34_887, "LERC",
            34_925, "LZMA", 50_000, "zstd", 50_001, "WebP", 50_002, "JPEG XL");
    /** The colour channels of inverted grey, grey, RGB, a palette, CMYK and YCbCr. */
    private static final Map<Integer, Integer> COLOUR_CHANNELS = Map.of(0, 1, 1, 1, 2, 3, 3, 1, 5, 4, 6, 3);

    /** Reads the tags up to the first damaged one. */
    static TiffTags of(byte[] file, int start) {
        Map<Integer, Integer> numbers = new HashMap<>();
        String xmp = "";
        try {
            ByteBuffer tiff = ByteBuffer.wrap(file, start, file.length - start).slice()
                    .order(file[start] == 'I' ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
            int directory = tiff.getInt(4);
            for (int i = 0; i < Short.toUnsignedInt(tiff.getShort(directory)); i++) {
                int entry = directory + 2 + 12 * i;
                int tag = Short.toUnsignedInt(tiff.getShort(entry));
                int type = tiff.getShort(entry + 2);
                int count = tiff.getInt(entry + 4);
                if (tag == XMP && xmp.isEmpty()) {
                    xmp = new String(file, start + tiff.getInt(entry + 8), count, StandardCharsets.ISO_8859_1);
                } else if (type == SHORT) {
                    numbers.put(tag,
                            Short.toUnsignedInt(tiff.getShort(count > 2 ? tiff.getInt(entry + 8) : entry + 8)));
                } else if (type == LONG && count == 1) { numbers.put(tag, tiff.getInt(entry + 8)); }
            }
            return new TiffTags(numbers, xmp);
        } catch (IndexOutOfBoundsException damaged) {
            return new TiffTags(numbers, xmp);
        }
    }

    /** 0 if it is not stated. */
    int orientation() { return numbers.getOrDefault(ORIENTATION, 0); }

    /** Whether the channel after the colours is declared as something other than transparency. */
    boolean hasUnusedChannel() { return numbers.getOrDefault(EXTRA_CHANNEL, 1) == 0; }

    /** A property of the image that ImageIO refuses or would misread. */
    Optional<String> unsupported() {
        int compression = numbers.getOrDefault(COMPRESSION, 1);
        int channels = numbers.getOrDefault(CHANNELS, 1);
        int colours = numbers.getOrDefault(COLOURS, channels < 3 ? 1 : 2);
        int bits = numbers.getOrDefault(BITS, 1);
        if (!COMPRESSIONS.contains(compression)) {
            return Optional
                    .of("the TIFF compression " + OTHER_COMPRESSIONS.getOrDefault(compression, "" + compression));
        }
        if (!COLOUR_CHANNELS.containsKey(colours)) {
            return Optional.of(colours >= 8 && colours <= 10 ? "Lab colours" : "the TIFF colour space " + colours);
        }
        if (channels > Math.min(4, COLOUR_CHANNELS.get(colours) + 1)) { return Optional.of(channels + " channels"); }
        if (colours == 3 && channels > 1) { return Optional.of("a palette with a second channel"); }
        if (numbers.getOrDefault(PREDICTOR, 1) > 1 && bits != 8) {
            return Optional.of("a TIFF predictor for samples of " + bits + " bits");
        }
        return switch (numbers.getOrDefault(SAMPLE_FORMAT, 1)) {
            case 1, 4 -> Optional.of("samples of " + bits + " bits").filter(any -> bits > 16 && bits != 32);
            case 2 -> Optional.of("signed samples of " + bits + " bits").filter(any -> bits != 16 && bits != 32);
            case 3 -> colours == 0
                    ? Optional.of("inverted float samples")
                    : Optional.of("float samples of " + bits + " bits").filter(any -> bits < 32);
            default -> Optional.of("complex samples");
        };
    }
}
