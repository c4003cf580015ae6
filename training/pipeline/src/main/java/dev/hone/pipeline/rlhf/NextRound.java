package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.ConfigWriter;
import dev.hone.config.UrlKeys;
import dev.hone.train.choice.TrainingChoice;

/** The command that improves the delivered model of a run with further ratings. */
public final class NextRound {
    private static final Pattern NUMBERED = Pattern.compile("(.*)-round-(\\d{1,6})");
    private static final Pattern OF_SFT = Pattern.compile("--(sft|demonstrations)\\..*");

    private NextRound() {}

    /**
     * Empty if the run has no rounds of ratings.
     *
     * @param stageFlags the user's flags for the stages
     * @param model the delivered one
     */
    public static Optional<List<String>> command(RlhfSettings settings, List<String> stageFlags, Path model) {
        if (settings.ratingRounds() == 0) { return Optional.empty(); }
        Map<String, Object> values = ConfigWriter.toMap(settings);
        RlhfSettings.OF_CALL.forEach(values::remove);
        Stream.of("demonstrations", "prompt_field", "completion_field").forEach(values::remove);
        values.putAll(Map.of("model", model.toString(), "out", next(settings.out()).toString(), "skip",
                settings.preferences().isEmpty() ? "" : RlhfStages.SFT));
        values.put("previous", settings.out().toString());
        values.values().removeAll(List.of("", List.of(), Map.of()));
        values.entrySet().removeIf(each -> each.getValue().equals(false) && !each.getKey().equals("imitate_rated"));
        List<String> words = new ArrayList<>(List.of("hone", "rlhf"));
        words.addAll(TrainingChoice.flags(values));
        boolean kept = true;
        for (String word : stageFlags) {
            if (word.startsWith("--")) { kept = !OF_SFT.matcher(word).matches(); }
            if (kept) { words.add(word); }
        }
        return Optional.of(words.stream().map(UrlKeys::masked).toList());
    }

    private static Path next(Path out) {
        Path named = out.normalize().toString().matches("[./\\\\]*") ? out.toAbsolutePath().normalize() : out.normalize();
        Matcher name = NUMBERED.matcher(String.valueOf(named.getFileName()));
        return named.resolveSibling(name.matches()
                ? name.group(1) + "-round-" + (Integer.parseInt(name.group(2)) + 1)
                : named.getFileName() + "-round-2");
    }
}
