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
        String format = format(cell).split(";", -1)[0].replaceAll("(?i)General", "#");
        String codes = LITERAL.matcher(format).replaceAll("");
        boolean date = DATE.matcher(codes).find();
        if (date && value >= 0 && value < END_OF_DATES) {
            LocalDateTime moment = cell.asDate().plusNanos(500_000_000);
            int seconds = moment.toLocalTime().toSecondOfDay();
            return moment.toLocalDate() + (TIME.matcher(codes).find() && seconds > 0 ? " " + time(seconds, codes) : "");
        }
        boolean duration = DURATION.matcher(format).find();
        if (!date && (duration || TIME.matcher(codes).find())) {
            long seconds = Math.round(Math.abs(value) * SECONDS_PER_DAY);
            return (value < 0 ? "-" : "") + time(duration ? seconds : seconds % SECONDS_PER_DAY, codes);
        }
        BigDecimal number = new BigDecimal(Math.abs(value),
                value == Math.rint(value) && Math.abs(value) < 0x1p53 ? MathContext.UNLIMITED : DIGITS);
        return (value < 0 ? "-" : "") + (codes.matches("[#0,]*[#0](\\.[#0]*)?")
                ? formatted(number, format, codes)
                : number.stripTrailingZeros().toPlainString());
    }

    /** Files do not store the built-in formats of East Asian dates and times. */
    private static String format(Cell cell) {
        if (cell.getDataFormatString() != null) { return cell.getDataFormatString(); }
        int id = Objects.requireNonNullElse(cell.getDataFormatId(), 0);
        if (id == 32 || id == 33) { return "h:mm"; }
        return id >= 27 && id <= 36 || id >= 50 && id <= 58 ? "yyyy-mm-dd" : "";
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
