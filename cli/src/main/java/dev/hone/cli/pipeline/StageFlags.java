package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.pipeline.plan.Overrides;

/** Separates the arguments of a command from the flags for its stages. */
public final class StageFlags {
    private StageFlags() {}

    public static Overrides parse(List<String> words, ConfigReader command) {
        List<String> flags = select(words, command, false);
        return new Overrides(ConfigReader.of(List.of()).given(flags, List.of()), flags);
    }

    /** @param ofCommand whether to return the command's arguments or the other flags */
    public static List<String> select(List<String> words, ConfigReader command, boolean ofCommand) {
        List<String> selected = new ArrayList<>();
        boolean known = true;
        for (String word : words) {
            if (word.startsWith("--")) {
                known = command.keys().contains(word.substring(2).replaceFirst("(?s)=.*", "").replace('-', '_'));
            }
            if (known == ofCommand) { selected.add(word); }
        }
        return selected;
    }
}
