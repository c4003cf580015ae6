package dev.hone.cli.recipe;

import dev.hone.config.io.AtomicFiles;
import dev.hone.pipeline.io.Results;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The data of the recipe {@code guidelines}: requests to a shop. Those of the test have other wordings. */
final class ShopRequests {
    static final String SYSTEM = "You are the support agent of an online shop. Reply to the customer.";
    private static final List<String> TOPICS = List.of("late", "broken", "wrong", "return", "cancel", "bill");
    /** A sentence that asks for the order number. */
    private static final String ASKING = "(please|could you|can you|what is|do you have)[^.?!]*order number";

    private ShopRequests() {}

    /** Writes {@code prompts.jsonl}, {@code test.jsonl} and {@code guidelines.md}. */
    static void write(Path folder) {
        RecipeRows rows = new RecipeRows(folder);
        rows.writeAll("prompts", requests(rows, 1, 400), row -> row);
        rows.writeAll("test", requests(rows, 2, 300), row -> row);
        AtomicFiles.replace(folder.resolve("guidelines.md"),
                RecipeFile.resource("guidelines.md").getBytes(StandardCharsets.UTF_8));
    }

    private static List<Map<String, Object>> requests(RecipeRows rows, int column, int count) {
        Map<String, List<String>> parts = RecipeFile.resource("shop-requests.txt").lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" *\\| *"))
                .collect(Collectors.toMap(cells -> cells[0], cells -> List.of(cells[column].split(" */ *", -1))));
        UnaryOperator<String> pick = part -> rows.pick(Objects.requireNonNull(parts.get(part)));
        List<String> numbers = IntStream.range(1000, 10_000).mapToObj(String::valueOf).toList();
        return Stream.generate(() -> {
            String topic = rows.pick(TOPICS);
            String product = pick.apply("product");
            String text = (pick.apply("opening") + " " + pick.apply(topic).formatted(product)).strip();
            String order = rows.pick(numbers);
            return rows.pick(List.of(true, false))
                    ? Results.row("prompt", text + " " + pick.apply("order").formatted(order), "topic", topic,
                            "product", product, "order", order)
                    : Results.row("prompt", text, "topic", topic, "product", product, "asking", ASKING);
        }).distinct().limit(count).toList();
    }
}
