package dev.hone.cli.sweep;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.Problem;
import dev.hone.config.YamlFile.Section;

/**
 * The values of a sweep: {@code 1e-5..1e-3:log} is a range on a log scale, {@code 8,16,32} a list.
 *
 * @param choices listed values by key
 * @param ranges by key, as functions from a position between 0 and 1 to a value
 */
record SweepSpace(Map<String, List<String>> choices, Map<String, DoubleFunction<String>> ranges) {
    private static final String NUMBER = "([-+]?\\d*\\.?\\d+(?:[eE][-+]?\\d+)?)";
    private static final Pattern RANGE = Pattern.compile(NUMBER + "\\.\\." + NUMBER + "(:log)?");
    private static final int SOME = 10;

    /** Finds keys with several values. */
    static SweepSpace of(Section given, ConfigReader reader) {
        SweepSpace space = new SweepSpace(new LinkedHashMap<>(), new LinkedHashMap<>());
        for (String key : given.keys()) {
            String text = String.join(",", given.texts(key));
            Matcher range = RANGE.matcher(text);
            if (!reader.knows(key) || text.isEmpty() || reader.takes(given, key)) { continue; }
            if (range.matches()) {
                space.ranges.put(key, range(given, key, range, reader));
            } else if (text.contains(",")) {
                space.choices.put(key, Arrays.stream(text.split(",")).map(String::strip).distinct().toList());
            }
        }
        if (space.keys().isEmpty()) {
            throw new ConfigException(
                    new Problem("sweep", "one value for each setting", "a setting with several values", "",
                            "For example --learning_rate 1e-5..1e-3:log or --lora_r 8,16,32."));
        }
        return space;
    }

    private static DoubleFunction<String> range(Section given, String key, Matcher range, ConfigReader reader) {
        double low = Double.parseDouble(range.group(1));
        double high = Double.parseDouble(range.group(2));
        boolean log = range.group(3) != null;
        if (low >= high || log && low <= 0) {
            throw new ConfigException(given.problem(key, "LOW..HIGH, or LOW..HIGH:log with LOW above 0", ""));
        }
        boolean whole = !reader.takes(given.with(key, Double.toString(Math.nextDown(high))), key);
        return place -> {
            double value = log ? low * Math.pow(high / low, place) : low + place * (high - low);
            return whole
                    ? Long.toString(Math.clamp(Math.round(value), (long) Math.ceil(low), (long) high))
                    : Double.toString(new BigDecimal(value).round(new MathContext(3)).doubleValue())
                            .replace(".0E", "E").toLowerCase(Locale.ROOT);
        };
    }

    List<String> keys() { return Stream.concat(choices.keySet().stream(), ranges.keySet().stream()).toList(); }

    /**
     * The settings of each trial. Ranges are covered evenly, even by few trials: each one is placed in the widest gap
     * between the earlier ones (additive recurrence of the generalised golden ratio).
     *
     * @param count 0 = the number of combinations, or 10
     */
    List<Map<String, String>> trials(int count, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Map<String, String>> trials = new ArrayList<>();
        if (ranges.isEmpty()) {
            trials.add(Map.of());
            choices.forEach((key, values) -> {
                List<Map<String, String>> before = List.copyOf(trials);
                trials.clear();
                before.forEach(trial -> values.forEach(value -> trials.add(with(trial, key, value))));
            });
            if (count == 0 || count >= trials.size()) { return trials; }
            Collections.shuffle(trials, Random.from(random));
            return trials.subList(0, count);
        }
        double ratio = 2;
        for (int i = 0; i < 50; i++) { ratio = Math.pow(1 + ratio, 1.0 / (keys().size() + 1)); }
        double[] starts = random.doubles(keys().size()).toArray();
        for (int trial = 0; trial < (count == 0 ? SOME : count); trial++) {
            Map<String, String> values = Map.of();
            for (int i = 0; i < starts.length; i++) {
                String key = keys().get(i);
                double place = (starts[i] + trial * Math.pow(ratio, -i - 1)) % 1;
                List<String> listed = choices.getOrDefault(key, List.of());
                values = with(values, key, listed.isEmpty()
                        ? ranges.getOrDefault(key, Double::toString).apply(place)
                        : listed.get((int) (place * listed.size())));
            }
            trials.add(values);
        }
        return trials.stream().distinct().toList();
    }

    private static Map<String, String> with(Map<String, String> values, String key, String value) {
        Map<String, String> all = new LinkedHashMap<>(values);
        all.put(key, value);
        return all;
    }
}
