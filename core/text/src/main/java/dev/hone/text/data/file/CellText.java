package dev.hone.text.data.file;

import module java.base;
import org.dhatim.fastexcel.reader.Cell;

/**
 * Converts a cell of a workbook to text, independently of the locale. Dates follow ISO 8601. Numbers keep their
 * precision, and take from their format only what carries meaning: zeros, a percent sign, a currency or a unit.
 */
final class CellText {
    /** Excel shows 15 digits, so 0.1 + 0.2 is 0.3. */
    private static final MathContext DIGITS = new MathContext(15);
    private static final int SECONDS_PER_DAY = 86_400;
    /** The day after 9999-12-31. */
    private static final int END_OF_DATES = 2_958_466;
    private static final Pattern ESCAPE = Pattern.compile("_x(\\p{XDigit}{4})_");
    /** Parts of a format that do not place digits. The groups are visible: quoted text, an escaped character, a currency. */
    private static final Pattern LITERAL = Pattern
            .compile("\"([^\"]*)\"|\\\\(.)|\\[\\$([^]-]*)[^]]*]|([\\p{Sc}% ()-])|\\[[^]]*]|[_*].");
    private static final Pattern TIME = Pattern.compile("(?i)[hs]");
    private static final Pattern DATE = Pattern.compile("(?i)[yd]|mmm");
    /** Only a month, a weekday or the year of an era, as in {@code m"月"}. Next to hours or seconds, m is minutes. */
    private static final Pattern PART_OF_DATE = Pattern.compile("(?i)[^hs#0?]*(m|aaa|e)[^hs#0?]*");
    private static final Pattern ISO_DATE = Pattern
            .compile("(\\d{4}-\\d\\d-\\d\\d)?T?(?:(\\d\\d:\\d\\d)(?::(\\d\\d(?:\\.\\d+)?))?)?Z?");
    private static final Pattern DURATION = Pattern.compile("(?i)\\[[hms]+]");

    private CellText() {}

    static String of(Cell cell) {
        return switch (cell.getValue()) {
            case null -> "";
            case Boolean truth -> truth.toString();
            case BigDecimal number -> numeric(cell, number.doubleValue());
            default -> ESCAPE.matcher(cell.getText())
                    .replaceAll(
                            code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 16))))
                    .replace("\r\n", "\n").replace('\r', '\n');
        };
    }

    private static String numeric(Cell cell, double value) {
        String format = format(cell, value).split(";", -1)[0].replaceAll("(?i)General", "#");
        String codes = LITERAL.matcher(format).replaceAll("");
        boolean date = DATE.matcher(codes).find() || PART_OF_DATE.matcher(codes).matches();
        boolean timeOnly = value > 0 && value < 1 && TIME.matcher(codes).find(); // the days begin with 1
        if (date && !timeOnly && value >= 0 && value < END_OF_DATES) {
            LocalDateTime moment = cell.asDate().plusNanos(500_000_000);
            int seconds = moment.toLocalTime().toSecondOfDay();
            return moment.toLocalDate() + (TIME.matcher(codes).find() && seconds > 0 ? " " + time(seconds, codes) : "");
        }
        boolean duration = DURATION.matcher(format).find();
        if (timeOnly || !date && (duration || TIME.matcher(codes).find())) {
            long seconds = Math.round(Math.abs(value) * SECONDS_PER_DAY);
            return (value < 0 ? "-" : "") + time(duration ? seconds : seconds % SECONDS_PER_DAY, codes);
        }
        BigDecimal number = new BigDecimal(Math.abs(value),
                value == Math.rint(value) && Math.abs(value) < 0x1p53 ? MathContext.UNLIMITED : DIGITS);
        return (value < 0 ? "-" : "") + (codes.matches("[#0,]*[#0](\\.[#0]*)?")
                ? formatted(number, format, codes)
                : number.stripTrailingZeros().toPlainString());
    }

    /**
     * Files do not store the built-in formats of East Asian dates and times. Some numbers mean a date in one country and
     * a time in another, so the value decides.
     */
    private static String format(Cell cell, double value) {
        if (cell.getDataFormatString() != null) { return cell.getDataFormatString(); }
        int id = Objects.requireNonNullElse(cell.getDataFormatId(), 0);
        return switch (id) {
            case 32, 33 -> "h:mm";
            case 34, 35, 52, 53, 55, 56 -> value < 1 ? "h:mm" : "yyyy-mm-dd h:mm";
            case 27, 28, 29, 30, 31, 36, 50, 51, 54, 57, 58 -> "yyyy-mm-dd";
            default -> "";
        };
    }

    /** The text of a cell that stores its date or time in ISO 8601 instead of a number. */
    static String ofIsoDate(String value) {
        Matcher parts = ISO_DATE.matcher(value.strip());
        if (!parts.matches() || parts.group(2) == null) { return value.strip(); }
        long seconds = LocalTime.parse(parts.group(2)).toSecondOfDay()
                + Math.round(Double.parseDouble(Objects.requireNonNullElse(parts.group(3), "0")));
        if (parts.group(1) == null || parts.group(1).startsWith("1899-12-3")) { // Excel's day 0
            return time(seconds % SECONDS_PER_DAY, "");
        }
        return LocalDate.parse(parts.group(1)).plusDays(seconds / SECONDS_PER_DAY)
                + (seconds % SECONDS_PER_DAY > 0 ? " " + time(seconds % SECONDS_PER_DAY, "") : "");
    }

    private static String time(long seconds, String codes) {
        boolean exact = seconds % 60 != 0 || codes.toLowerCase(Locale.ROOT).contains("s");
        return String.format(Locale.ROOT, "%02d:%02d", seconds / 3600, seconds / 60 % 60)
                + (exact ? String.format(Locale.ROOT, ":%02d", seconds % 60) : "");
    }

    private static String formatted(BigDecimal value, String format, String codes) {
        StringBuilder before = new StringBuilder();
        StringBuilder after = new StringBuilder();
        boolean percent = false;
        int literalLength = 0;
        for (MatchResult literal : LITERAL.matcher(format).results().toList()) {
            int codesBefore = literal.start() - literalLength;
            literalLength += literal.group().length();
            percent |= literal.group().equals("%");
            for (int group = 1; group <= literal.groupCount(); group++) {
                String text = Objects.requireNonNullElse(literal.group(group), "");
                if (codesBefore == 0 && !text.equals("(")) { before.append(text); }
                if (codesBefore == codes.length() && !text.equals(")")) { after.append(text); }
            }
        }
        BigDecimal number = (percent ? value.movePointRight(2) : value).stripTrailingZeros();
        String[] zeros = codes.replaceAll("[#,]", "").split("\\.", -1);
        boolean hasUnit = !(before.toString() + after).isBlank();
        if (hasUnit && zeros.length > 1) { number = number.setScale(Math.max(number.scale(), zeros[1].length())); }
        String padding = "0".repeat(Math.max(0, zeros[0].length() - number.toBigInteger().toString().length()));
        return (before + padding + number.toPlainString() + after).strip();
    }
}
