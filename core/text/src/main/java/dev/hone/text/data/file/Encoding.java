package dev.hone.text.data.file;

import module java.base;

/** The encodings other than Unicode that Hone detects. Most are those in which Windows and Excel save text. */
enum Encoding {
    WESTERN("Windows-1252", Script.LATIN, "windows-1252", "windows-1252 ISO-8859-1"),
    CENTRAL_EUROPEAN("Windows-1250", Script.LATIN, "windows-1250", "windows-1250 ISO-8859-2"),
    TURKISH("Windows-1254", Script.LATIN, "windows-1254", "windows-1254 ISO-8859-9"),
    CYRILLIC("Windows-1251", Script.OTHER_ALPHABET, "windows-1251", "windows-1251"),
    KOI8_R("KOI8-R", Script.OTHER_ALPHABET, "KOI8-R", "KOI8-R"),
    GREEK("Windows-1253", Script.OTHER_ALPHABET, "windows-1253", "windows-1253 ISO-8859-7"),
    HEBREW("Windows-1255", Script.OTHER_ALPHABET, "windows-1255", "windows-1255 ISO-8859-8-I"),
    ARABIC("Windows-1256", Script.OTHER_ALPHABET, "windows-1256", "windows-1256"),
    /** GB18030 includes GBK, except for the euro sign of Windows. */
    CHINESE("GB18030", Script.EAST_ASIAN, "GB18030 x-mswin-936", "GB18030"),
    BIG5("Big5", Script.EAST_ASIAN, "x-windows-950", "Big5"),
    SHIFT_JIS("Shift_JIS", Script.EAST_ASIAN, "windows-31j", "Shift_JIS"),
    EUC_JP("EUC-JP", Script.EAST_ASIAN, "EUC-JP", "EUC-JP"),
    KOREAN("EUC-KR", Script.EAST_ASIAN, "x-windows-949", "EUC-KR");

    enum Script {
        LATIN, OTHER_ALPHABET, EAST_ASIAN
    }

    /** Bytes of common characters in UTF-8, which text in the Latin encodings does not have. */
    private static final Pattern LATIN_IN_UTF_8 = Pattern
            .compile("[\\xC2\\xC3][\\x80-\\xBF]|\\xE2[\\x80-\\xBF]{2}|\\xF0\\x9F");
    /** Two characters of three bytes in UTF-8. Other encodings hardly ever give them by chance. */
    private static final Pattern WIDE_IN_UTF_8 = Pattern.compile("([\\xE3-\\xED][\\x80-\\xBF]{2}){2}");

    private final String title;
    private final Script script;
    private final List<Charset> charsets;
    private final List<String> icuNames;

    /** @param charsets the first that can decode a line is used; a Java runtime may lack some */
    Encoding(String title, Script script, String charsets, String icuNames) {
        this.title = title;
        this.script = script;
        this.charsets = Stream.of(charsets.split(" ")).filter(Charset::isSupported).map(Charset::forName).toList();
        this.icuNames = List.of(icuNames.split(" "));
    }

    Script script() { return script; }

    /** Whether ICU's detector can mean this encoding by a name. */
    boolean hasIcuName(String name) { return icuNames.contains(name); }

    /** Decodes a line that has a character for each byte. Empty if it has undefined bytes or characters in UTF-8. */
    Optional<String> decode(String line) {
        boolean unicode = script == Script.LATIN
                ? LATIN_IN_UTF_8.matcher(line).find()
                : WIDE_IN_UTF_8.matcher(line).find() && Encodings.decode(line, StandardCharsets.UTF_8).isPresent();
        return unicode
                ? Optional.empty()
                : charsets.stream().flatMap(charset -> Encodings.decode(line, charset).stream()).findFirst();
    }

    /** A name that the option {@code encoding} accepts. */
    @Override public String toString() { return title; }
}
