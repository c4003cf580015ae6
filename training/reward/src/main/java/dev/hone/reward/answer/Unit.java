package dev.hone.reward.answer;

import module java.base;

/**
 * The unit of a number in an answer. Units are compared, not converted.
 *
 * @param name the same for all its spellings, with its power
 * @param per the unit that it is divided by; can be empty
 */
record Unit(String name, String per) {
    /** The spellings of a unit are separated by bars. Words also have a plural with s. */
    private static final Map<String, String> NAMES = names(
            """
                    nm|nanometer μm|micrometer mm|millimeter|毫米|мм cm|centimeter|厘米|см dm|decimeter|分米 m|meter|米|м
                    km|kilometer|千米|公里|км in|inch|inches ft|foot|feet yd|yard mi|mile acre ha|hectare
                    mg|milligram|毫克|мг g|gram|克|г kg|kilogram|kilo|千克|公斤|кг ton|tonne|吨 oz|ounce lb|pound|£|gbp
                    ml|milliliter|毫升|мл cl|centiliter l|liter|升|л gal|gallon quart pint cup tsp|teaspoon tbsp|tablespoon
                    ms|millisecond s|sec|second|秒 min|minute|分钟|мин h|hr|hour|小时|ч day|天 week|周 month|个月 yr|year|年 am pm
                    $|usd|dollar|美元 €|eur|euro|欧元 ¥|yen|yuan|元 ₹|rupee ¢|cent °c|celsius °f|fahrenheit k|kelvin
                    °|deg|degree rad|radian n|newton kn j|joule kj|kilojoule w|watt kw|kilowatt mw kwh v|volt kv mv amp|ampere ma
                    ohm|ω hz|hertz khz mhz ghz pa|pascal kpa atm mol|mole bit byte kb|kilobyte mb|megabyte gb|gigabyte tb|terabyte""");
    private static final String WORD = "(°[cf]?(?!\\p{L})|\\p{L}++|[€£¢])(?: ?\\^? ?([23])\\b| (squared|cubed))?";
    private static final Pattern MEASURE = Pattern
            .compile("([$€£¥₹])? ?\\d(?:\\d|[.,/:^ ]{1,3}\\d)*+ ?(?:(?:thousand|[mb]illion) )?"
                    + "(?:(square|sq\\.?|cubic) )?(?:" + WORD + ")?(?: ?(?:/|per\\b) ?" + WORD + ")?");

    private static Map<String, String> names(String table) {
        Map<String, String> names = new HashMap<>();
        for (String unit : table.split("\\s+", -1)) {
            String[] spellings = unit.split("\\|", -1);
            for (String spelling : spellings) {
                names.put(spelling, spellings[0]);
                if (spelling.length() > 1) { names.putIfAbsent(spelling + "s", spellings[0]); }
            }
        }
        return Map.copyOf(names);
    }

    /** The unit of the first or the last number of a text; empty if it has none or an unknown one. */
    static Optional<Unit> of(String text, boolean first) {
        String plain = Normalizer.normalize(text, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT)
                .replaceAll("(?<!\\\\)\\$([^$\\n]*+)\\$(?!\\d)", "$1").replaceAll("\\^\\{?\\\\circ|degrees?\\b", "°")
                .replaceAll("\\\\(?:[a-z]++|[,;!()])|[\\\\{}*~]", " ").replaceAll("\\h+", " ")
                .replaceAll("° ?([cf])(?:elsius|ahrenheit)?\\b", "°$1").replaceAll("([ap])\\.m\\b", "$1m")
                .replaceAll("(me|li)tre", "$1ter").replace("mph", "mi/h").replace("kph", "km/h")
                .replaceAll(" in (?=\\w)", " , ");
        Stream<MatchResult> measures = MEASURE.matcher(plain).results();
        return (first ? measures.findFirst() : measures.reduce((earlier, later) -> later)).flatMap(Unit::of);
    }

    private static Optional<Unit> of(MatchResult measure) {
        String name = NAMES.get(group(measure, 1, 3));
        String per = NAMES.getOrDefault(group(measure, 6), "");
        return Optional.ofNullable(name)
                .map(known -> new Unit(known + power(group(measure, 2, 4, 5)), per + power(group(measure, 7, 8))));
    }

    private static String group(MatchResult measure, int... groups) {
        return IntStream.of(groups).mapToObj(measure::group).filter(Objects::nonNull).findFirst().orElse("");
    }

    private static String power(String word) {
        return word.startsWith("sq") ? "2" : word.startsWith("cub") ? "3" : word;
    }

    /** One side may omit the divisor or the temperature scale, as in "5 km per day" for "5 km". */
    boolean contradicts(Unit other) {
        boolean degrees = name.equals("°") && other.name.startsWith("°")
                || other.name.equals("°") && name.startsWith("°");
        return !name.equals(other.name) && !degrees || !per.isEmpty() && !other.per.isEmpty() && !per.equals(other.per);
    }
}
