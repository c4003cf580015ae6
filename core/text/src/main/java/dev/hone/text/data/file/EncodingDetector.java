package dev.hone.text.data.file;

import module java.base;
import com.ibm.icu.text.CharsetDetector;
import com.ibm.icu.text.CharsetMatch;
import dev.hone.text.data.file.Encoding.Script;

/**
 * Finds the encoding of lines that are not UTF-8. An encoding is possible if it decodes all lines to usual characters.
 * ICU's statistics of languages choose among several, but they need some sentences. In shorter files, a known name of a
 * column can decide.
 */
final class EncodingDetector {
    /** ICU's confidence is between 0 and 100. */
    private static final int LEAST_CONFIDENCE = 25;
    private static final int LEAST_LEAD = 12;
    /** With fewer bytes, a single word can give a high confidence in an alphabet. */
    private static final int LEAST_BYTES = 100;
    /** With fewer different characters, other encodings give common traditional characters in GBK by chance. */
    private static final int LEAST_TRADITIONAL = 12;

    private static final Pattern BLANKS = Pattern.compile("[\\s,;\"]+");
    /** Signs of another encoding in text that was read as Latin: a long run of accents, or a capital or symbol inside a word. */
    private static final Pattern GARBLED_LATIN = Pattern
            .compile("[^\\p{ASCII}\\p{P}\\xA0€]{4}|\\p{Ll}[\\p{Lu}&&\\P{ASCII}]"
                    + "|\\p{L}[^\\p{ASCII}\\p{L}‘’“”–—…´·×°\\xA0\\xAD]\\p{L}|[ƒˆ˜¤¦¨¬¯¸]");
    /** The same in Central European and Turkish text, whose words can have long runs of accents. */
    private static final Pattern GARBLED_WORD = Pattern
            .compile("\\p{Ll}[\\p{Lu}&&\\P{ASCII}]|\\p{L}[^\\p{ASCII}\\p{L}\\p{M}\\p{P}\\xA0\\xAD]\\p{L}");
    /** Two different characters beyond ASCII in a row, other than the punctuation around Western words. */
    private static final Pattern PAIR = Pattern
            .compile("([^\\p{ASCII}‘’“”„«–—…\\xA0])(?!\\1)[^\\p{ASCII}‘’“”–—…\\xA0]");
    private static final Pattern TWO_LETTERS = Pattern.compile("[A-Za-z].*[A-Za-z]");
    /** A Latin word with an accent that was read in an East Asian encoding. */
    private static final Pattern LATIN_WORD = Pattern.compile("(?=.*[a-z])\\p{ASCII}*+\\P{ASCII}\\p{ASCII}*+");
    private static final Pattern KANA = Pattern.compile("[\\p{IsHiragana}\\p{IsKatakana}]");
    /** Punctuation, kana, and letters and digits of full width. */
    private static final Pattern EAST_ASIAN_SIGN = Pattern
            .compile("[\\u3000-\\u30FF\\uFF01-\\uFF5E\\uFFE5\\u2010-\\u2027\\u203B\\u2103\\u2460-\\u2473·°×÷€]");

    private final List<String> lines;
    /** The text in each encoding that can decode the lines. */
    private final Map<Encoding, String> texts = new EnumMap<>(Encoding.class);

    /** @param lines those beyond ASCII, with a character for each byte */
    EncodingDetector(List<String> lines) {
        this.lines = lines;
        for (Encoding encoding : Encoding.values()) {
            List<String> decoded = lines.stream().map(encoding::decode).takeWhile(Optional::isPresent)
                    .map(Optional::orElseThrow).toList();
            if (decoded.size() == lines.size()) { texts.put(encoding, String.join("\n", decoded)); }
        }
    }

    /** Empty if no encoding fits, or if several fit equally well. */
    Optional<Encoding> detect() {
        List<Encoding> named = texts.keySet().stream().filter(this::hasColumnName).toList();
        if (named.size() == 1) { return Optional.of(named.getFirst()); }
        List<Encoding> possible = possible();
        if (possible.contains(Encoding.WESTERN)) {
            List<Encoding> latin = possible.stream().filter(encoding -> encoding == Encoding.WESTERN
                    || encoding.script() == Script.LATIN && !text(encoding).equals(text(Encoding.WESTERN))).toList();
            return leader(latin).or(() -> Optional.of(Encoding.WESTERN));
        }
        List<Encoding> eastAsian = possible.stream().filter(encoding -> encoding.script() == Script.EAST_ASIAN)
                .toList();
        return leader(possible).or(() -> eastAsian.size() == 1 ? Optional.of(eastAsian.getFirst()) : Optional.empty());
    }

    /** The encodings that give usual characters. */
    List<Encoding> possible() {
        List<Encoding> possible = new ArrayList<>(texts.keySet().stream().filter(this::isUsual).toList());
        // Short words in other scripts do not look garbled in a Latin encoding, but they lack ASCII letters.
        double most = possible.stream().anyMatch(encoding -> encoding.script() == Script.EAST_ASIAN) ? 0.25 : 0.75;
        possible.removeIf(encoding -> encoding.script() == Script.LATIN
                && share(encoding, word -> PAIR.matcher(word).find() && !TWO_LETTERS.matcher(word).find()) > most);
        return possible;
    }

    private String text(Encoding encoding) { return texts.getOrDefault(encoding, ""); }

    private boolean hasColumnName(Encoding encoding) {
        return text(encoding).lines().limit(TableForm.MOST_ABOVE)
                .flatMap(line -> Stream.of(line.split("[\"" + TableForm.SEPARATORS + "]")))
                .anyMatch(cell -> cell.length() > 1 && !Encodings.isAscii(cell.strip())
                        && ColumnNames.isTranslated(cell));
    }

    /** At most a tenth of the words or characters beyond ASCII may be unusual. */
    private boolean isUsual(Encoding encoding) {
        if (encoding.script() != Script.EAST_ASIAN) {
            Pattern garbled = encoding == Encoding.WESTERN ? GARBLED_LATIN : GARBLED_WORD;
            return share(encoding, word -> garbled.matcher(word).find()) <= 0.1;
        }
        String text = text(encoding);
        if (encoding == Encoding.EUC_JP && !KANA.matcher(text).find()) { return false; } // Chinese gives common kanji
        if (share(encoding, word -> LATIN_WORD.matcher(word).matches()) > 0.5) { return false; }
        Map<String, Long> counts = text.codePoints().filter(code -> code >= 0x80).mapToObj(Character::toString)
                .collect(Collectors.groupingBy(character -> character, Collectors.counting()));
        boolean traditional = encoding == Encoding.CHINESE && counts.size() >= LEAST_TRADITIONAL;
        long all = 0;
        long rare = 0;
        for (Map.Entry<String, Long> count : counts.entrySet()) {
            boolean common = isCommon(count.getKey(), encoding)
                    || traditional && isCommon(count.getKey(), Encoding.BIG5);
            all += count.getValue();
            rare += common ? 0 : count.getValue();
        }
        return rare * 10 <= all;
    }

    /** The national standards have their common characters in one range of codes. */
    private static boolean isCommon(String character, Encoding encoding) {
        return EAST_ASIAN_SIGN.matcher(character).matches() || switch (encoding) {
            case CHINESE -> hasCode(character, "GB2312", 0xB0A1, 0xD7F9);
            case BIG5 -> hasCode(character, "Big5", 0xA440, 0xC67E);
            case KOREAN -> hasCode(character, "EUC-KR", 0xB0A1, 0xC8FE);
            default -> hasCode(character, "EUC-JP", 0xB0A1, 0xCFD3);
        };
    }

    private static boolean hasCode(String character, String standard, int first, int last) {
        byte[] bytes = character.getBytes(Charset.forName(standard));
        int code = bytes.length == 2 ? ByteBuffer.wrap(bytes).getChar() : 0;
        return code >= first && code <= last;
    }

    private double share(Encoding encoding, Predicate<String> test) {
        return words(text(encoding)).mapToInt(word -> test.test(word) ? 1 : 0).average().orElse(0);
    }

    /** The words with characters beyond ASCII. */
    static Stream<String> words(String text) {
        return BLANKS.splitAsStream(text).filter(word -> !Encodings.isAscii(word));
    }

    /** The encoding in which ICU has clearly more confidence than in the others. */
    private Optional<Encoding> leader(List<Encoding> encodings) {
        String all = String.join("\n", lines);
        // English columns would hide the words in another script.
        String foreign = words(all).collect(Collectors.joining(" "));
        Map<Encoding, Integer> confidence = new EnumMap<>(Encoding.class);
        for (boolean latin : List.of(true, false)) {
            byte[] bytes = (latin ? all : foreign).getBytes(StandardCharsets.ISO_8859_1);
            for (CharsetMatch match : new CharsetDetector().setText(bytes).detectAll()) {
                encodings.stream().filter(encoding -> encoding.hasIcuName(match.getName())
                        && latin == (encoding.script() == Script.LATIN)
                        && (encoding.script() == Script.EAST_ASIAN || bytes.length >= LEAST_BYTES))
                        .forEach(encoding -> confidence.merge(encoding, match.getConfidence(), Math::max));
            }
        }
        return confidence.keySet().stream().filter(encoding -> {
            int found = confidence.getOrDefault(encoding, 0);
            return found >= LEAST_CONFIDENCE && confidence.entrySet().stream()
                    .allMatch(other -> other.getKey() == encoding || found - other.getValue() >= LEAST_LEAD);
        }).findFirst();
    }
}
