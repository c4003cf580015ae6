package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.pipeline.rater.Rater;
import dev.hone.train.choice.TrainingChoice;

/** The command that improves the delivered model of a run with further ratings. */
public final class NextRound {
    private static final Pattern NUMBERED = Pattern.compile("(.*)-round-(\\d{1,6})");

    private NextRound() {}

    /**
     * The words after {@code hone}. If the run had only preferences, people now rate the model's own answers.
     *
     * @param stageFlags the user's flags for the stages
     * @param model the delivered one
     */
    public static List<String> command(RlhfSettings settings, List<String> stageFlags, Path model) {
        Map<String, Object> values = RlhfJob.values(settings);
        Stream.of("demonstrations", "prompt_field", "completion_field").forEach(values::remove);
        values.putAll(Map.of("model", model.toString(), "out", next(settings.out()).toString(), "skip",
                settings.preferences().isEmpty() ? "" : RlhfStages.SFT));
        values.put("previous", settings.out().toString());
        if (settings.needsPairs()) { values.put("rater", Rater.PEOPLE); }
        values.remove("skip", "");
        List<String> words = new ArrayList<>(List.of("rlhf"));
        words.addAll(TrainingChoice.flags(values));
        boolean kept = true;
        for (String word : stageFlags) {
            if (word.startsWith("--")) { kept = !word.startsWith("--sft.") && !word.startsWith("--demonstrations."); }
            if (kept) { words.add(word); }
        }
        return words;
    }

    private static Path next(Path out) {
        Path named = out.normalize().toString().matches("[./\\\\]*")
                ? out.toAbsolutePath().normalize()
                : out.normalize();
        Matcher name = NUMBERED.matcher(String.valueOf(named.getFileName()));
        return named.resolveSibling(name.matches()
                ? name.group(1) + "-round-" + (Integer.parseInt(name.group(2)) + 1)
                : named.getFileName() + "-round-2");
    }
}
