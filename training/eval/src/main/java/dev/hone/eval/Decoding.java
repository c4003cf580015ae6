package dev.hone.eval;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.Described;
import dev.hone.config.Problem;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.rollout.sampling.Sampling;

/** A way to sample answers that is compared with others in an evaluation. */
@SettingGroup("Decoding")
record Decoding(
        @Setting(value = "1", min = 0, doc = "0 = always the most probable token.")
        double temperature,
        @Setting(value = "0", min = 0, doc = "Number of most probable tokens to sample from; 0 = all.")
        int topK,
        @Setting(value = "1", above = 0, max = 1, doc = "Share of the probability to sample from.")
        double topP,
        @Setting(value = "0", min = 0, max = 1, doc = "Minimum probability relative to the best token.")
        double minP,
        @Setting(value = "1", above = 0, doc = "Penalty for tokens that occurred before; 1 = off.")
        double repetitionPenalty) {
    /**
     * Parses {@code warm(temperature=0.7, top_p=0.9)}, or a single {@code key=value}, which is also its name.
     *
     * @return decodings by name, in order
     * @throws ConfigException with the mistakes of all texts
     */
    static Map<String, Decoding> parse(List<String> texts) {
        Map<String, Decoding> all = new LinkedHashMap<>();
        List<Problem> problems = new ArrayList<>();
        for (String text : texts) {
            boolean bare = !text.contains("(");
            Described given = Described.of(bare ? "_(" + text + ")" : text);
            String name = bare ? text : given.name();
            if (given.options().isEmpty()) {
                problems.add(new Problem("decodings", text,
                        "key=value, or a name with options, such as warm(temperature=0.7,top_p=0.9)", "", ""));
            } else if (all.containsKey(name)) {
                problems.add(new Problem("decodings", name + " twice", "a different name for each", "", ""));
            }
            try {
                all.put(name, ConfigReader.of(Decoding.class).parse(given.flags()).get(Decoding.class));
            } catch (ConfigException wrong) {
                wrong.problems().forEach(each -> problems.add(
                        new Problem(each.key(), each.found(), each.expected(), "decoding " + name, each.advice())));
            }
        }
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
        return all;
    }

    Sampling sampling(long seed) { return new Sampling(temperature, topK, topP, minP, repetitionPenalty, seed); }
}
