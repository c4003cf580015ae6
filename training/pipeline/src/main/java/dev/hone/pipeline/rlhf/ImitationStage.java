package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.YamlFile.Section;
import dev.hone.config.YamlFile.Staged;
import dev.hone.pipeline.plan.PipelineFile;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.reward.judge.label.RatingFolder;

/**
 * The SFT on the best answers of a round. Nobody knows in advance whether people will write answers, so this stage
 * joins the pipeline when their round ends.
 */
record ImitationStage(RlhfSettings settings, int round) {
    String name() { return RlhfStages.name(RlhfStages.IMITATE, round); }

    private String ratings() { return RlhfStages.name(RlhfStages.RATE, round); }

    private boolean isRequested() { return round == 1 && settings.imitates(); }

    boolean isPossible() {
        return isRequested()
                || settings.byPeople() && round <= settings.ratingRounds() && settings.imitateRated().orElse(true);
    }

    boolean isNeeded() {
        RatedRun run = new RatedRun(settings.out());
        return isRequested() || isPossible() && (run.awaitsImitation(ratings())
                || new RatingFolder(RatingFolder.ofStage(run.out().resolve(ratings()))).hasDemonstrations()
                        && run.hasStage(name()));
    }

    /** The stage that the pipeline's file needs now, and lacks. */
    static Optional<ImitationStage> missing(RlhfSettings settings) {
        return IntStream.rangeClosed(1, settings.ratingRounds()).mapToObj(round -> new ImitationStage(settings, round))
                .filter(each -> !each.isRequested() && each.isNeeded()
                        && !new RatedRun(settings.out()).hasStage(each.name()))
                .findFirst();
    }

    /** Takes this stage and the uses of its model from a new draft. The rest of the file keeps the user's edits. */
    PipelineFile.Content addTo(Path file, PipelineFile.Content draft) {
        Map<String, Map<String, Object>> drafted = draft.stages().stream()
                .collect(Collectors.toMap(ImitationStage::nameOf, section -> section));
        String model = PipelinePlan.reference(name());
        Staged staged = new PipelineFile(file).relative();
        List<Map<String, Object>> sections = new ArrayList<>();
        for (Section section : staged.sections()) {
            Map<String, Object> values = section.toMap();
            drafted.getOrDefault(nameOf(values), Map.of()).forEach((key, value) -> {
                if (value.equals(model)) { values.put(key, model); }
                if (value instanceof List<?> list && list.contains(model)) {
                    values.put(key, inserted(section.texts(key), model, list));
                }
            });
            sections.add(values);
            if (nameOf(values).equals(ratings())) { sections.add(Objects.requireNonNull(drafted.get(name()))); }
        }
        Map<String, Object> shared = staged.shared().toMap();
        if (draft.shared().get(PipelineFile.RESULT) instanceof List<?> results) {
            shared.computeIfPresent(PipelineFile.RESULT,
                    (key, _) -> inserted(staged.shared().texts(key), name(), results));
        }
        return new PipelineFile.Content(shared, sections, file.toString());
    }

    private static List<String> inserted(List<String> names, String added, List<?> drafted) {
        List<String> all = new ArrayList<>(names);
        all.add(Math.min(all.size(), drafted.indexOf(added)), added);
        return all;
    }

    private static String nameOf(Map<String, Object> section) {
        return section.getOrDefault("name", section.getOrDefault("command", "")).toString();
    }
}
