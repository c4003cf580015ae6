package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.Problem;
import dev.hone.config.YamlFile.Section;
import dev.hone.pipeline.rank.RankProcesses;

/** The ranks of a training on one host, as for {@code hone launch}. The pipeline reads these keys, not the command. */
public record StageRanks(int devices, int maxRestarts) {
    private static final String DEVICES = "devices";
    private static final String RESTARTS = "max_restarts";
    public static final List<String> KEYS = List.of(DEVICES, RESTARTS);
    static final StageRanks ONE = new StageRanks(1, 2);

    /** @param sections the first one that has a key gives its value */
    public static StageRanks of(List<Section> sections, Consumer<Problem> problems) {
        return new StageRanks(
                text(sections, DEVICES, "all|[1-9]\\d{0,3}", "a whole number of at least 1, or all", problems)
                        .map(count -> count.equals("all") ? RankProcesses.allDevices() : Integer.parseInt(count))
                        .orElse(ONE.devices),
                text(sections, RESTARTS, "\\d{1,4}", "a whole number", problems).map(Integer::parseInt)
                        .orElse(ONE.maxRestarts));
    }

    private static Optional<String> text(List<Section> sections, String key, String form, String expected,
            Consumer<Problem> problems) {
        return sections.stream().filter(section -> section.text(key).isPresent()).findFirst().flatMap(section -> {
            Optional<String> valid = section.text(key).filter(text -> text.matches(form));
            if (valid.isEmpty()) { problems.accept(section.problem(key, expected, "")); }
            return valid;
        });
    }

    /** The keys that remain for the stage's command. */
    public static Section removeFrom(Section section) { return section.without(DEVICES, RESTARTS); }
}
