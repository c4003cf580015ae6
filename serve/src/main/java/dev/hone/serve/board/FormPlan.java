package dev.hone.serve.board;

import module java.base;
import dev.hone.config.HoneException;
import dev.hone.config.io.Notice;
import dev.hone.objective.registry.Objectives;
import dev.hone.serve.ApiException;
import dev.hone.serve.Json;
import dev.hone.text.DataException;
import dev.hone.text.data.file.DataFiles;

/** The plan that the form shows before the start of a run. */
record FormPlan(Function<List<String>, List<Notice>> planner) {
    /** A plan reads all rows, so larger data gets none. */
    private static final long MOST_BYTES = 64L << 20;
    private static final String PREFIX = "plan: ";

    /**
     * Plans one run at a time, because a plan measures the speed of the machine.
     *
     * @param words a checked command line. Commands that train nothing have an empty plan.
     */
    synchronized Map<String, Object> of(List<String> words) {
        String command = words.getFirst();
        if (!command.matches("train|rlhf") && Objectives.find(command).isEmpty()) { return json(List.of()); }
        try {
            List<String> inputs = Stream.of("--data", "--preferences", "--prompts", "--demonstrations")
                    .filter(words::contains)
                    .flatMap(flag -> LocalFiles.inputs(words.get(words.indexOf(flag) + 1)).stream()).toList();
            return json(inputs.isEmpty() || bytes(inputs) > MOST_BYTES
                    ? List.of(Notice.info("A plan needs all rows, so the run prints it into its log when it starts."))
                    : planner.apply(words));
        } catch (DataException unusable) {
            throw LocalFiles.badData(unusable);
        } catch (HoneException refused) {
            throw ApiException.of(400, String.valueOf(refused.getMessage()));
        }
    }

    private static long bytes(List<String> inputs) {
        return DataFiles.find(inputs).stream().mapToLong(file -> DataFiles.onDisk(file).toFile().length()).sum();
    }

    private static Map<String, Object> json(List<Notice> notices) {
        return Json.object("plan", notices.stream().map(notice -> Json.object("warning", notice.isWarning(), "text",
                notice.text().substring(notice.text().startsWith(PREFIX) ? PREFIX.length() : 0))).toList());
    }
}
