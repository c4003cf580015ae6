package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.pipeline.plan.PipelineFile.Content;

/**
 * The user's edits of a job's {@code pipeline.yaml}: whatever differs from the stages that the job gives.
 *
 * @param derived the stages of the job
 * @param flags those that the user has changed. They replace an edit even with the value that the job already had.
 */
record Edits(Content file, Content derived, Set<String> flags) {
    /** The stages of the changed job with these edits. A value that the job has changed replaces an edited one. */
    Content over(Content next) {
        List<Map<String, Object>> stages = new ArrayList<>(file.stages());
        int place = 0;
        for (Map<String, Object> stage : next.stages()) {
            String name = Content.name(stage);
            int found = stages.stream().map(Content::name).toList().indexOf(name);
            if (found >= 0) {
                Map<String, Object> values = over(stages.get(found), derived.stage(name), stage);
                stage.forEach((key, value) -> {
                    if (flags.contains(key) || flags.contains(name.replace('-', '_') + "." + key)) {
                        values.put(key, value);
                    }
                });
                stages.set(found, values);
                place = found + 1;
            } else if (derived.stage(name).isEmpty()) { stages.add(place++, stage); }
        }
        return new Content(over(file.shared(), derived.shared(), next.shared()), stages, file.origin());
    }

    private static Map<String, Object> over(Map<String, Object> edited, Map<String, Object> derived,
            Map<String, Object> next) {
        Map<String, Object> values = new LinkedHashMap<>(edited);
        for (String key : RlhfJob.differences(derived, next)) {
            if (derived.get(key) instanceof List<?> before && next.get(key) instanceof List<?> after
                    && after.size() > before.size() && after.containsAll(before)) {
                values.computeIfPresent(key, (_, value) -> extended(value, before, after));
            } else {
                values.compute(key, (_, _) -> next.get(key));
            }
        }
        return values;
    }

    /** An edited list gets only the new entries. */
    private static List<Object> extended(Object edited, List<?> before, List<?> after) {
        List<Object> all = new ArrayList<>(edited instanceof List<?> list ? list : List.of(edited));
        after.stream().filter(entry -> !before.contains(entry) && !all.contains(entry)).toList()
                .forEach(entry -> all.add(Math.min(all.size(), after.indexOf(entry)), entry));
        return all;
    }
}
