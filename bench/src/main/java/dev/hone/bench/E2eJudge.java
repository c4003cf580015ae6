package dev.hone.bench;

import module java.base;
import dev.hone.cli.recipe.RestaurantCheck;
import dev.hone.pipeline.io.Results;
import tools.jackson.databind.JsonNode;

/**
 * Prints the share of good descriptions of restaurants, by the rule of {@code hone recipe rlhf}.
 *
 * <p>Usage: {@code bench/run E2eJudge PROMPTS.jsonl ANSWERS.jsonl}. The answers are from {@code hone generate --out}.
 */
public final class E2eJudge {
    private E2eJudge() {}

    public static void main(String[] args) {
        if (args.length != 2) { throw new IllegalArgumentException("expected PROMPTS.jsonl ANSWERS.jsonl"); }
        List<JsonNode> prompts = rows(args[0]);
        List<JsonNode> answers = rows(args[1]);
        long good = answers.stream().filter(answer -> {
            String facts = prompts.get(answer.required("row").asInt()).required("prompt").asString();
            return Pattern.compile(RestaurantCheck.of(facts), Pattern.DOTALL)
                    .matcher(answer.required("completion").asString()).find();
        }).count();
        System.out.printf(Locale.ROOT, "%.0f%% good%n", 100.0 * good / answers.size());
    }

    private static List<JsonNode> rows(String file) {
        List<JsonNode> rows = Results.rows(Path.of(file), Integer.MAX_VALUE);
        if (rows.isEmpty()) { throw new IllegalArgumentException(file + " is missing or empty: expected JSON Lines"); }
        return rows;
    }
}
