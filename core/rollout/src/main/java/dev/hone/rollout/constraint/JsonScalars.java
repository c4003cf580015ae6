package dev.hone.rollout.constraint;

import module java.base;
import com.fasterxml.jackson.annotation.JsonFormat;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The JSON forms of the JDK's numbers, strings, dates and times. Each pattern matches only valid values. */
final class JsonScalars {
    private static final String TIME = "([01]\\d|2[0-3]):[0-5]\\d(:[0-5]\\d(\\.\\d{1,9})?)?";
    private static final String DATE = StringFormats.pattern("date").orElseThrow().replaceAll("^\\^|\\$$", "");
    private static final String OFFSET = "(Z|[+-](0\\d|1[0-7]):[0-5]\\d)";
    private static final String MOMENT = DATE + "T" + TIME + OFFSET;
    private static final String MONTH = "(0[1-9]|1[0-2])";
    private static final String DAY_OF_YEAR = "--(" + MONTH
            + "-(0[1-9]|[12]\\d)|(0[13-9]|1[0-2])-30|(0[13578]|1[02])-31)";
    /** N is a number. */
    private static final String DURATION = "P(ND(X)?|X)".replace("X", "T(NH(NM)?(Y)?|NM(Y)?|Y)")
            .replace("Y", "N(\\.\\d{1,9})?S").replace("N", "-?\\d{1,9}");
    private static final String PERIOD = "P(NY(NM)?(ND)?|NM(ND)?|ND)".replace("N", "-?\\d{1,9}");
    /** The length of a pattern is limited, so each one has only this many time zones. */
    private static final int ZONES = 100;
    /** The fields of {@link DateTimeFormatter} that a pattern in {@code @JsonFormat} can have. */
    private static final Map<String, String> FIELDS = Map.ofEntries(Map.entry("yyyy", "[1-9]\\d{3}"),
            Map.entry("uuuu", "\\d{4}"), Map.entry("yy", "\\d\\d"), Map.entry("MM", MONTH),
            Map.entry("M", "([1-9]|1[0-2])"),
            Map.entry("dd", "(0[1-9]|[12]\\d|3[01])"), Map.entry("d", "([1-9]|[12]\\d|3[01])"),
            Map.entry("HH", "([01]\\d|2[0-3])"), Map.entry("H", "(1?\\d|2[0-3])"), Map.entry("mm", "[0-5]\\d"),
            Map.entry("ss", "[0-5]\\d"), Map.entry("SSS", "\\d{3}"), Map.entry("SSSSSS", "\\d{6}"),
            Map.entry("XXX", OFFSET),
            Map.entry("X", "(Z|[+-](0\\d|1[0-7])([0-5]\\d)?)"), Map.entry("Z", "[+-](0\\d|1[0-7])[0-5]\\d"));
    private static final Pattern FIELD = Pattern.compile("(?s)'([^']+)'|([A-Za-z])\\2*|.");

    private JsonScalars() {}

    /**
     * The form of a class; empty if it is none of these types.
     *
     * @param format the annotation of the property
     * @throws IllegalArgumentException with the part of the format that a grammar cannot follow
     */
    static Optional<JsonType> of(Class<?> type, String name, JsonFormat.Value format) {
        String className = MethodType.methodType(type).unwrap().returnType().getName();
        Optional<JsonType> time = time(className, name);
        if (time.isPresent()) {
            if (format.getShape().isNumeric() || format.getShape() == JsonFormat.Shape.ARRAY) {
                throw new IllegalArgumentException("the shape " + format.getShape());
            }
            return format.hasPattern() ? Optional.of(text(name, regex(format.getPattern()), each -> each)) : time;
        }
        return definition(className)
                .map(schema -> new JsonType.Scalar(name,
                        format.getShape() == JsonFormat.Shape.STRING ? quoted(schema) : schema));
    }

    private static Optional<ObjectNode> definition(String className) {
        return Optional.ofNullable(switch (className) {
            case "java.lang.String", "[C" -> JsonType.ofKind("string");
            case "char" -> pattern("[\\x20-\\ud7ff]");
            case "boolean" -> JsonType.ofKind("boolean");
            case "byte" -> integer(Byte.MAX_VALUE);
            case "short" -> integer(Short.MAX_VALUE);
            case "int" -> integer(Integer.MAX_VALUE);
            case "long", "java.math.BigInteger" -> JsonType.ofKind("integer"); // the grammar allows the range of long
            case "float", "double", "java.math.BigDecimal" -> JsonType.ofKind("number");
            case "[B" -> JsonType.ofKind("string").put("format", "base64");
            case "java.util.UUID" -> JsonType.ofKind("string").put("format", "uuid");
            case "java.net.URI" ->
                JsonType.ofKind("string").put("pattern", StringFormats.pattern("uri-reference").orElseThrow());
            case "java.util.Locale" -> pattern("[a-z]{2,3}([_-][A-Z][a-z]{3})?([_-]([A-Z]{2}|\\d{3}))?");
            case "java.util.Currency" ->
                pattern(Currency.getAvailableCurrencies().stream().map(Currency::getCurrencyCode)
                        .sorted().collect(Collectors.joining("|", "(", ")")));
            default -> null;
        });
    }

    private static Optional<JsonType> time(String className, String name) {
        return Optional.ofNullable(switch (className) {
            case "java.time.LocalDate" -> new JsonType.Scalar(name, JsonType.ofKind("string").put("format", "date"));
            case "java.time.LocalTime" -> text(name, TIME, LocalTime::parse);
            case "java.time.LocalDateTime" -> text(name, DATE + "T" + TIME, LocalDateTime::parse);
            case "java.time.Instant" -> text(name, DATE + "T" + TIME + "Z", JsonScalars::instant);
            case "java.util.Date" -> text(name, MOMENT, JsonScalars::instant);
            case "java.time.OffsetTime" -> text(name, TIME + OFFSET, OffsetTime::parse);
            case "java.time.OffsetDateTime" -> text(name, MOMENT, OffsetDateTime::parse);
            case "java.time.ZonedDateTime" ->
                zoned(name, zones -> MOMENT + "(\\[" + zones + "\\])?", ZonedDateTime::parse);
            case "java.time.Duration" -> text(name, DURATION, Duration::parse);
            case "java.time.Period" -> text(name, PERIOD, Period::parse);
            case "java.time.Year" -> text(name, "[1-9]\\d{0,3}", each -> each);
            case "java.time.YearMonth" -> text(name, "\\d{4}-" + MONTH, each -> each);
            case "java.time.MonthDay" -> text(name, DAY_OF_YEAR, each -> each);
            case "java.time.ZoneOffset" -> text(name, OFFSET, each -> each);
            case "java.time.ZoneId" -> zoned(name, zones -> "(" + zones + "|" + OFFSET + ")", ZoneId::of);
            default -> null;
        });
    }

    /** @param pattern returns the pattern for the alternatives of some time zones */
    private static JsonType zoned(String name, UnaryOperator<String> pattern, Function<String, ?> parser) {
        ObjectNode schema = JsonType.ofKind("string");
        schema.putArray("anyOf")
                .addAll(ZoneId.getAvailableZoneIds().stream().sorted().map(zone -> zone.replace("+", "\\+"))
                        .gather(Gatherers.windowFixed(ZONES))
                        .map(zones -> pattern(pattern.apply("(" + String.join("|", zones) + ")")))
                        .toList());
        return new JsonType.Scalar(name, schema, text -> parser.apply(text).toString());
    }

    private static Instant instant(String text) { return OffsetDateTime.parse(text).toInstant(); }

    /** The strings that a pattern of {@link DateTimeFormatter} writes. */
    private static String regex(String format) {
        StringBuilder regex = new StringBuilder();
        for (MatchResult part : FIELD.matcher(format).results().toList()) {
            if (FIELDS.containsKey(part.group())) {
                regex.append(FIELDS.get(part.group()));
            } else if (part.group(2) != null || "[]'".contains(part.group())) {
                throw new IllegalArgumentException(part.group() + " in the pattern " + format);
            } else {
                regex.append(
                        Objects.requireNonNullElse(part.group(1), part.group()).replaceAll("[\\\\^$.|?*+()\\[\\]{}]",
                                "\\\\$0"));
            }
        }
        return regex.toString();
    }

    /** A number or a truth value in a string. */
    private static ObjectNode quoted(ObjectNode schema) {
        JsonNode most = schema.path("maximum");
        return switch (schema.path("type").asString()) {
            case "boolean" -> pattern("(true|false)");
            case "integer" -> pattern("-?" + upTo(most.asLong(Long.MAX_VALUE)));
            case "number" -> pattern("-?(0|[1-9]\\d{0,18})(\\.\\d{1,20})?(E[+-]?\\d\\d?)?");
            default -> schema;
        };
    }

    /** A regular expression for the whole numbers from 0 to a limit of at least 100. */
    private static String upTo(long most) {
        String digits = Long.toString(most);
        StringJoiner all = new StringJoiner("|", "(0|[1-9]\\d{0," + (digits.length() - 2) + "}|", "|" + digits + ")");
        for (int i = 0; i < digits.length(); i++) { // the first digit that is below that of the limit
            char least = i == 0 ? '1' : '0';
            if (digits.charAt(i) > least) {
                all.add(digits.substring(0, i) + "[" + least + "-" + (char) (digits.charAt(i) - 1) + "]\\d{"
                        + (digits.length() - i - 1) + "}");
            }
        }
        return all.toString();
    }

    private static JsonType text(String name, String pattern, Function<String, ?> parser) {
        return new JsonType.Scalar(name, pattern(pattern), text -> parser.apply(text).toString());
    }

    private static ObjectNode integer(int most) {
        return JsonType.ofKind("integer").put("minimum", -most - 1).put("maximum", most);
    }

    private static ObjectNode pattern(String pattern) {
        return JsonType.ofKind("string").put("pattern", "^" + pattern + "$");
    }
}
