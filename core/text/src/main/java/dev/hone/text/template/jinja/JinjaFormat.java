package dev.hone.text.template.jinja;

import module java.base;
import dev.hone.text.template.jinja.JinjaString.Builder;

/** Python's formatting of values: {@code format % values} and {@code format.format(values)}. */
final class JinjaFormat {
    /** A directive of {@code %}: key, flags, width, precision, type. */
    private static final Pattern DIRECTIVE = Pattern
            .compile("%(?:\\(([^)]*)\\))?([-+ #0]*)(\\*|\\d+)?(?:\\.(\\*|\\d*))?[hlL]?(.?)", Pattern.DOTALL);
    /** A replacement field of {@code format}: value, conversion and format. */
    private static final Pattern SPEC = Pattern
            .compile("(?:(.)?([<>=^]))?([-+ ]?)(z?)(#?)(0?)(\\d*)([,_]?)(?:\\.(\\d+))?([bcdeEfFgGnosxX%]?)",
                    Pattern.DOTALL);
    private static final Pattern STEP = Pattern.compile("\\.([^.\\[]+)|\\[([^]]+)]");
    private static final int MAX_WIDTH = 100_000;

    /**
     * The format of a value.
     *
     * @param align one of {@code < > = ^}, or a blank for the default
     * @param sign {@code -}, {@code +} or a blank
     * @param precision negative if there is none
     * @param type its letter, or a blank
     */
    private record Form(String fill, char align, char sign, boolean alternate, int width, String grouping,
            int precision, char type) {}

    private JinjaFormat() {}

    // %

    static CharSequence printf(JinjaRun run, CharSequence format, Object values) {
        boolean tuple = JinjaValue.isTuple(values);
        Iterator<?> arguments = (tuple ? (List<?>) values : List.of(values)).iterator();
        Builder out = new Builder(run);
        Matcher directive = DIRECTIVE.matcher(format.toString());
        int at = 0;
        while (directive.find()) {
            out.append(format, at, directive.start());
            at = directive.end();
            if (directive.group(5).equals("%")) {
                out.append("%");
                continue;
            }
            int width = size(directive.group(3), arguments);
            int precision = directive.group(4) == null ? -1 : size(directive.group(4), arguments);
            Object value = directive.group(1) == null
                    ? next(arguments)
                    : JinjaOperators.lookup(run, mapping(values), directive.group(1), false);
            out.append(directive(run, directive, width, precision, value));
        }
        // Python accepts unused arguments that can be accessed by name
        boolean named = !tuple && (values instanceof Map || values instanceof JinjaValue.Undefined
                || values instanceof List);
        if (arguments.hasNext() && !named) {
            throw new JinjaError("not all arguments converted during string formatting");
        }
        return out.append(format, at, format.length()).build();
    }

    private static Object next(Iterator<?> arguments) {
        if (!arguments.hasNext()) { throw new JinjaError("not enough arguments for format string"); }
        return arguments.next();
    }

    private static Object mapping(Object values) {
        if (values instanceof Map) { return values; }
        throw new JinjaError("format requires a mapping");
    }

    private static int size(@org.jspecify.annotations.Nullable String digits, Iterator<?> arguments) {
        if (digits == null || digits.isEmpty()) { return 0; }
        return width(digits.equals("*") ? JinjaNumbers.integer(next(arguments)) : Long.parseLong(digits));
    }

    private static int width(long width) {
        if (Math.abs(width) > MAX_WIDTH) {
            throw new JinjaError("a width or precision of " + width + " is too large: at most " + MAX_WIDTH);
        }
        return (int) width;
    }

    private static CharSequence directive(JinjaRun run, Matcher directive, int width, int precision, Object value) {
        String flags = directive.group(2);
        String type = directive.group(5);
        boolean left = flags.contains("-") || width < 0;
        boolean text = type.equals("s") || type.equals("r") || type.equals("a") || type.equals("c");
        char sign = flags.contains("+") ? '+' : flags.contains(" ") ? ' ' : '-';
        boolean zeros = flags.contains("0") && !left && !text;
        Form form = new Form(zeros ? "0" : " ", left ? '<' : zeros ? '=' : '>', sign, flags.contains("#"),
                Math.abs(width), "", precision, type.isEmpty() ? ' ' : type.charAt(0));
        return switch (type) {
            case "s" -> text(run, JinjaWriter.print(run, value), form);
            case "r", "a" -> text(run, JinjaWriter.repr(run, value, type.equals("a")), form);
            case "c" -> text(run, value instanceof CharSequence c && JinjaText.length(c) == 1
                    ? c
                    : Character.toString((int) JinjaNumbers.integer(value)), form);
            case "d", "i", "u" -> {
                if (!JinjaNumbers.isNumber(value)) {
                    throw new JinjaError("%" + type + " format: a real number is required, not "
                            + JinjaValue.type(value));
                }
                yield whole(run, JinjaNumbers.truncate(value), form);
            }
            case "x", "X", "o" -> whole(run, JinjaNumbers.integer(value), form);
            case "e", "E", "f", "F", "g", "G" -> {
                if (!JinjaNumbers.isNumber(value)) {
                    throw new JinjaError("must be real number, not " + JinjaValue.type(value));
                }
                yield real(run, JinjaNumbers.real(value), form);
            }
            case "" -> throw new JinjaError("incomplete format");
            default -> throw new JinjaError("unsupported format character '" + type + "'");
        };
    }

    // format()

    static CharSequence format(JinjaCall call) { return fields(call, call.string(), new int[]{0}, 0); }

    private static CharSequence fields(JinjaCall call, CharSequence format, int[] next, int depth) {
        String text = format.toString();
        Builder out = new Builder(call.run());
        int at = 0;
        while (at < text.length()) {
            char c = text.charAt(at);
            if (c != '{' && c != '}') {
                int end = at;
                while (end < text.length() && "{}".indexOf(text.charAt(end)) < 0) { end++; }
                out.append(format, at, end);
                at = end;
            } else if (at + 1 < text.length() && text.charAt(at + 1) == c) {
                out.append(format, at, at + 1);
                at += 2;
            } else if (c == '}') {
                throw new JinjaError("Single '}' encountered in format string");
            } else {
                int end = close(text, at + 1);
                out.append(field(call, text.substring(at + 1, end), next, depth));
                at = end + 1;
            }
        }
        return out.build();
    }

    private static int close(String text, int from) {
        int open = 1;
        for (int at = from; at < text.length(); at++) {
            open += text.charAt(at) == '{' ? 1 : text.charAt(at) == '}' ? -1 : 0;
            if (open == 0) { return at; }
        }
        throw new JinjaError("expected '}' before end of string");
    }

    private static CharSequence field(JinjaCall call, String field, int[] next, int depth) {
        if (depth > 1) { throw new JinjaError("Max string recursion exceeded"); }
        int colon = field.indexOf(':');
        String head = colon < 0 ? field : field.substring(0, colon);
        int mark = head.lastIndexOf('!');
        String path = mark < 0 ? head : head.substring(0, mark);
        Object value = value(call, path, next);
        if (mark >= 0) {
            value = switch (head.substring(mark + 1)) {
                case "s" -> call.print(value);
                case "r" -> JinjaWriter.repr(call.run(), value, false);
                case "a" -> JinjaWriter.repr(call.run(), value, true);
                default -> throw new JinjaError("Unknown conversion specifier " + head.substring(mark + 1));
            };
        }
        String spec = colon < 0 ? "" : fields(call, field.substring(colon + 1), next, depth + 1).toString();
        return spec.isEmpty() ? call.print(value) : formatted(call.run(), value, spec);
    }

    private static Object value(JinjaCall call, String path, int[] next) {
        int end = 0;
        while (end < path.length() && ".[".indexOf(path.charAt(end)) < 0) { end++; }
        String first = path.substring(0, end);
        Object found;
        if (first.isEmpty() || first.chars().allMatch(Character::isDigit)) {
            int place = first.isEmpty() ? next[0]++ : Integer.parseInt(first);
            if (place >= call.positional().size()) {
                throw new JinjaError("Replacement index " + place + " out of range for positional args tuple");
            }
            found = call.positional().get(place);
        } else {
            found = call.value(first);
        }
        Matcher step = STEP.matcher(path);
        for (int at = end; at < path.length(); at = step.end()) {
            if (!step.find(at) || step.start() != at) {
                throw new JinjaError("the replacement field {" + path + "} cannot be read");
            }
            String key = step.group(1) != null ? step.group(1) : step.group(2);
            boolean index = step.group(1) == null && key.chars().allMatch(Character::isDigit);
            found = JinjaOperators.lookup(call.run(), found, index ? (Object) Long.valueOf(key) : key,
                    step.group(1) != null);
            JinjaOperators.requireDefined(found);
        }
        return found;
    }

    /** {@code format(value, spec)}. */
    private static CharSequence formatted(JinjaRun run, Object value, String spec) {
        Matcher parts = SPEC.matcher(spec);
        if (!parts.matches()) { throw new JinjaError("Invalid format specifier '" + spec + "'"); }
        boolean number = JinjaNumbers.isNumber(value) && !(value instanceof Boolean && parts.group(10).isEmpty());
        boolean zeros = !parts.group(6).isEmpty();
        String align = parts.group(2);
        Form form = new Form(parts.group(1) != null ? parts.group(1) : zeros ? "0" : " ",
                align != null ? align.charAt(0) : zeros && number ? '=' : number ? '>' : '<',
                parts.group(3).isEmpty() ? '-' : parts.group(3).charAt(0), !parts.group(5).isEmpty(),
                parts.group(7).isEmpty() ? 0 : width(Long.parseLong(parts.group(7))), parts.group(8),
                parts.group(9) == null ? -1 : width(Long.parseLong(parts.group(9))),
                parts.group(10).isEmpty() ? ' ' : parts.group(10).charAt(0));
        if (!number) {
            if (value instanceof CharSequence || value instanceof Boolean) {
                if (form.type() != 's' && form.type() != ' ') {
                    throw new JinjaError("Unknown format code '" + form.type() + "' for object of type 'str'");
                }
                return text(run, JinjaWriter.print(run, value), form);
            }
            throw new JinjaError("unsupported format string passed to " + JinjaValue.type(value) + ".__format__");
        }
        boolean real = value instanceof Double || "eEfFgG%".indexOf(form.type()) >= 0;
        if (!real && form.type() == 'c') {
            return text(run, Character.toString((int) JinjaNumbers.integer(value)), form);
        }
        return real ? real(run, JinjaNumbers.real(value), form) : whole(run, JinjaNumbers.integer(value), form);
    }

    // writing

    private static CharSequence text(JinjaRun run, CharSequence text, Form form) {
        CharSequence clipped = form.precision() >= 0 && JinjaText.length(text) > form.precision()
                ? JinjaString.part(text, 0, Character.offsetByCodePoints(text, 0, form.precision()))
                : text;
        if (form.align() != '^') {
            return JinjaText.fill(run, clipped, form.width(), form.fill(), form.align() != '<', form.align() == '<');
        }
        long missing = Math.max(0, form.width() - JinjaText.length(clipped));
        return new Builder(run).append(run.repeat(form.fill(), missing / 2)).append(clipped)
                .append(run.repeat(form.fill(), missing - missing / 2)).build();
    }

    private static CharSequence whole(JinjaRun run, long value, Form form) {
        int radix = switch (form.type()) {
            case 'x', 'X' -> 16;
            case 'o' -> 8;
            case 'b' -> 2;
            default -> 10;
        };
        String digits = new BigInteger(Long.toString(value)).abs().toString(radix);
        digits = "0".repeat(Math.max(0, form.precision() - digits.length())) + digits;
        String head = form.alternate() && radix != 10 ? "0" + form.type() : "";
        return number(run, value < 0, head, form.type() == 'X' ? JinjaText.upper(digits) : digits, "", form);
    }

    private static CharSequence real(JinjaRun run, double value, Form form) {
        boolean negative = value < 0 || 1 / value < 0;
        double size = Math.abs(value);
        if (!Double.isFinite(value)) {
            String word = Double.isNaN(value) ? "nan" : "inf";
            boolean upper = Character.isUpperCase(form.type());
            return number(run, negative, "", upper ? JinjaText.upper(word) : word, form.type() == '%' ? "%" : "", form);
        }
        int precision = form.precision() < 0 ? 6 : form.precision();
        BigDecimal exact = new BigDecimal(size);
        String digits = switch (form.type()) {
            case 'f', 'F' -> exact.setScale(precision, RoundingMode.HALF_EVEN).toPlainString();
            case '%' -> new BigDecimal(size * 100).setScale(precision, RoundingMode.HALF_EVEN).toPlainString();
            case 'e', 'E' -> scientific(exact, precision);
            case ' ' -> form.precision() < 0 ? JinjaNumbers.repr(size) : general(exact, Math.max(1, precision), true);
            default -> general(exact, Math.max(1, precision), false);
        };
        return number(run, negative, "", Character.isUpperCase(form.type()) ? JinjaText.upper(digits) : digits,
                form.type() == '%' ? "%" : "", form);
    }

    private static String scientific(BigDecimal value, int precision) {
        BigDecimal rounded = value.round(new MathContext(precision + 1, RoundingMode.HALF_EVEN));
        int exponent = value.signum() == 0 ? 0 : rounded.precision() - rounded.scale() - 1;
        String digits = value.signum() == 0 ? "0" : rounded.unscaledValue().toString();
        digits += "0".repeat(Math.max(0, precision + 1 - digits.length()));
        digits = digits.substring(0, precision + 1);
        return digits.charAt(0) + (precision > 0 ? "." + digits.substring(1) : "") + (exponent < 0 ? "e-" : "e+")
                + (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
    }

    /** At most {@code precision} digits, without trailing zeros, with an exponent if that is shorter. */
    private static String general(BigDecimal value, int precision, boolean point) {
        BigDecimal rounded = value.round(new MathContext(precision, RoundingMode.HALF_EVEN));
        int exponent = value.signum() == 0 ? 0 : rounded.precision() - rounded.scale() - 1;
        if (exponent < -4 || exponent >= precision) {
            return scientific(value, precision - 1).replaceFirst("\\.?0*e", "e");
        }
        String digits = value.signum() == 0 ? "0" : rounded.stripTrailingZeros().toPlainString();
        return point && !digits.contains(".") ? digits + ".0" : digits;
    }

    /** Sign, head and digits in groups, filled up to the width. */
    private static CharSequence number(JinjaRun run, boolean negative, String head, String digits, String end,
            Form form) {
        String sign = negative ? "-" : form.sign() == '-' ? "" : String.valueOf(form.sign());
        String grouped = form.grouping().isEmpty() ? digits : grouped(digits, form);
        String before = sign + head;
        if (form.align() != '=') { return text(run, before + grouped + end, withoutPrecision(form)); }
        int missing = form.width() - before.length() - grouped.length() - end.length();
        return before + run.repeat(form.fill(), missing) + grouped + end;
    }

    private static Form withoutPrecision(Form form) {
        return new Form(form.fill(), form.align(), form.sign(), false, form.width(), "", -1, form.type());
    }

    private static String grouped(String digits, Form form) {
        int end = digits.length();
        for (int i = 0; i < digits.length(); i++) {
            if (".e".indexOf(digits.charAt(i)) >= 0 && "xX".indexOf(form.type()) < 0) {
                end = i;
                break;
            }
        }
        int size = "xXob".indexOf(form.type()) >= 0 ? 4 : 3;
        StringBuilder result = new StringBuilder(digits);
        for (int at = end - size; at > 0; at -= size) { result.insert(at, form.grouping()); }
        return result.toString();
    }
}
