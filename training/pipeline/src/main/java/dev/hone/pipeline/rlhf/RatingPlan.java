package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.pipeline.plan.PipelineEstimate;
import dev.hone.pipeline.rater.RatingWork;
import dev.hone.train.task.Task;
import dev.hone.train.verdict.CheckBudget;
import tools.jackson.databind.JsonNode;

/**
 * The plan for a rater, with warnings if the prompts or the ratings are too few for a result.
 *
 * @param answerTokens the limit of an answer
 * @param comparisons the most prompts of the comparison
 * @param models in the comparison
 */
record RatingPlan(RlhfSettings settings, StageRows rows, int answerTokens, int comparisons, int models) {
    private static final double WORDS_PER_TOKEN = 0.75;
    private static final int MEASURED = 200;
    /** With fewer prompts, a model must win more than three of four for a decision. */
    private static final int FEW_PROMPTS = 20;
    private static final double LONG_SECONDS = 2 * 3600;

    private int heldOut() { return rows.count(StageRows.heldOut(StageRows.PROMPTS)); }

    private int compared() { return Math.min(comparisons, heldOut()); }

    private int pairs() {
        return settings.ratingRounds() == 0 ? 0 : settings.ratingRounds() * settings.answersPerRound() / 2;
    }

    List<Notice> notices() {
        List<Notice> notices = new ArrayList<>(settings.byPeople() ? work() : List.of());
        if (compared() < (settings.byPeople() ? FEW_PROMPTS : CheckBudget.LEAST_ROWS)) {
            notices.add(Notice.warning("data", "the comparison has only " + compared() + " held-out prompts, so "
                    + (compared() < CheckBudget.LEAST_ROWS ? "it cannot decide" : "it finds only a very large gain")
                    + (comparisons < heldOut() ? ". Raise --comparisons" : ". Give more --prompts, such as 100")));
        }
        int all = pairs() + rows.count(StageRows.PAIRS) + rows.count(StageRows.EARLIER);
        if (pairs() > 0 && all < Task.LEAST_PROMPTS) {
            notices.add(Notice.warning("data", all + " pairs are too few to train and test a reward model well. Raise"
                    + " --ratings to at least " + 2 * Task.LEAST_PROMPTS + "; the default is " + RlhfSettings.RATINGS));
        }
        return notices;
    }

    private List<Notice> work() {
        int raters = new RatingTeam(settings).rules().annotatorsPerRecord();
        double prompt = words(StageRows.PROMPTS, row -> RatedRun.prompt(row).text()).orElse(0);
        double limit = WORDS_PER_TOKEN * answerTokens;
        double answer = Stream.of(StageRows.EARLIER, StageRows.PAIRS)
                .flatMapToDouble(kind -> words(kind, row -> row.at("/chosen/0/content").asString("")).stream())
                .filter(words -> words > 0 && words < limit).findFirst().orElse(limit);
        RatingWork work = new RatingWork((long) raters * (pairs() + compared()),
                raters * (pairs() * (prompt + 2 * answer) + compared() * (prompt + models * answer)));
        List<String> lines = new ArrayList<>(List.of("people rate up to " + work.describe(),
                String.format(Locale.ROOT, "that assumes %,d pairs, %,d comparisons and answers of %,.0f words%s",
                        pairs(), compared(), answer, answer < limit ? "" : ", their limit")));
        if (work.seconds() > LONG_SECONDS) {
            lines.add("for less rating, lower " + (pairs() > 0 ? "--ratings" : "--comparisons")
                    + (raters > 1 ? " or --annotators_per_record" : "") + ", or ask for brevity in --system_prompt");
        }
        return lines.stream().map(line -> PipelineEstimate.summary("plan: " + line)).toList();
    }

    private OptionalDouble words(String kind, Function<JsonNode, String> text) {
        List<JsonNode> first = new ArrayList<>();
        RatedRun.read(rows.folder().resolve(StageRows.file(kind)),
                row -> { if (first.size() < MEASURED) { first.add(row); } });
        return first.stream().map(text).mapToLong(RatingWork::words).average();
    }
}
