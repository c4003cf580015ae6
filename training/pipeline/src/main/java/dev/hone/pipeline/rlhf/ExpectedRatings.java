package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rater.RatingStage;
import dev.hone.train.data.RowGroups;
import tools.jackson.databind.JsonNode;

/**
 * Writes stand-ins for the rows of the rating stages. The rules choose the settings of later stages from the number and
 * the length of these rows. No model learns them.
 *
 * @param tokens the limit of an answer
 */
record ExpectedRatings(StageRows rows, int answersPerRound, int tokens) {
    private static final int SENTENCE_TOKENS = 8;

    /** @param file one of {@link RatingStage#files} */
    Path standIn(String stage, String file) {
        int tests = answersPerRound / 2 / RatingStage.HELD_OUT_EVERY;
        return standIn(stage, file, file.equals(RatingStage.HELD_OUT) ? tests : answersPerRound / 2 - tests);
    }

    Path standIn(String stage, String file, int count) {
        boolean held = file.equals(RatingStage.HELD_OUT);
        String source = StageRows.file(held ? StageRows.heldOut(StageRows.PROMPTS) : StageRows.PROMPTS);
        List<JsonNode> prompts = Results.rows(rows.folder().resolve(source), count);
        Path written = rows.folder().resolve(stage + "-" + file);
        Results.replaceRows(written, IntStream.range(0, count).mapToObj(i -> {
            String good = answer("Answer " + i + " of " + stage + " is good.", tokens / 2);
            Map<String, Object> row = file.equals(RatingStage.PREFERRED)
                    ? Results.row("completion", good)
                    : Results.row("chosen", good, "rejected", answer("This other answer is a poor one.", tokens));
            JsonNode prompt = prompts.get(i % prompts.size());
            Stream.of("prompt", "tools", "images", RowGroups.COLUMN).filter(prompt::has)
                    .forEach(column -> row.put(column, prompt.get(column)));
            return row;
        }));
        return written;
    }

    private static String answer(String sentence, int length) {
        return String.join(" ", Collections.nCopies(Math.max(1, length / SENTENCE_TOKENS), sentence));
    }
}
