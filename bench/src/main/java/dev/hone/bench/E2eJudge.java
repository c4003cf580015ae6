package dev.hone.bench;

import module java.base;
import dev.hone.cli.recipe.RestaurantCheck;
import dev.hone.pipeline.io.Results;
import tools.jackson.databind.JsonNode;

/**
 * Prints the share of good descriptions of restaurants, by the rule of {@code hone recipe rlhf}.
 *
 * <p>Usage: {@code bench/run E2eJudge PROMPTS.jsonl ANSWERS.jsonl [--each]}. The answers are from
 * {@code hone generate --out}. With {@code --each}, it prints true or false for each answer.
 */
public final class E2eJudge {
    private E2eJudge() {}

    public static void main(String[] args) {
        boolean each = args.length == 3 && args[2].equals("--each");
        if (args.length != 2 && !each) {
            throw new IllegalArgumentException("expected PROMPTS.jsonl ANSWERS.jsonl [--each]");
        }
        List<JsonNode> prompts = rows(args[0]);
        List<Boolean> marks = rows(args[1]).stream().map(answer -> {
            String facts = prompts.get(answer.required("row").asInt()).required("prompt").asString();
            return Pattern.compile(RestaurantCheck.of(facts), Pattern.DOTALL)
                    .matcher(answer.required("completion").asString()).find();
        }).toList();
        if (each) {
            marks.forEach(System.out::println);
        } else {
            System.out.printf(Locale.ROOT, "%.0f%% good%n", 100.0 * Collections.frequency(marks, true) / marks.size());
        }
    }

    private static List<JsonNode> rows(String file) {
        List<JsonNode> rows = Results.rows(Path.of(file), Integer.MAX_VALUE);
        if (rows.isEmpty()) { throw new IllegalArgumentException(file + " is missing or empty: expected JSON Lines"); }
        return rows;
    }
}
