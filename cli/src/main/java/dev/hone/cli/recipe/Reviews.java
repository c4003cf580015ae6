package dev.hone.cli.recipe;

import module java.base;
import dev.hone.pipeline.io.Results;

/** The data of the recipes {@code preferences} and {@code stack-llama}: film reviews of one sentence. */
final class Reviews {
    private static final List<String> OPENINGS = List.of("The %2$s's %1$s was", "This %2$s's %1$s is",
            "The %s of this %s felt", "I found the %2$s's %1$s");
    private static final List<String> ASPECTS = words(
            "plot acting music ending script cast dialogue humour opening style");
    private static final List<String> GENRES = words("film movie comedy drama thriller sequel musical cartoon series"
            + " romance show play epic satire");
    private static final List<String> HELD_OUT_GENRES = words("western documentary remake mystery opera");
    private static final List<String> PRAISE = words("good great clever moving fresh funny charming gripping beautiful"
            + " brilliant warm lively elegant superb witty original honest powerful delightful exciting rich smart"
            + " wonderful memorable convincing inventive graceful enjoyable touching strong excellent lovely");
    private static final List<String> BLAME = words(
            "bad awful stupid flat stale dull annoying boring ugly terrible cold"
                    + " lifeless clumsy poor silly predictable fake weak tedious slow shallow lazy dreadful forgettable"
                    + " confusing bland awkward tiresome empty messy cheap pointless");
    private static final List<String> OPINIONS = List.of(" %s and %s.", " %s, even %s.", " very %s and %s.",
            " %s and often %s.", " both %s and %s.", " %s from start to finish.", " really %s.", " %s, %s and %s.");

    private Reviews() {}

    private static List<String> words(String text) { return List.of(text.split(" ", -1)); }

    /** Half of the demonstrations praise the film, and the pairs prefer praise. The test has other genres. */
    static void write(Path folder) {
        RecipeRows rows = new RecipeRows(folder);
        List<String> openings = openings(GENRES);
        rows.write("demonstrations", openings, 512,
                opening -> Results.row("prompt", opening, "completion", opinion(rows)));
        rows.write("pairs", openings, 512, opening -> {
            String form = rows.pick(OPINIONS);
            return Results.row("prompt", opening, "chosen", opinion(rows, form, PRAISE), "rejected",
                    opinion(rows, form, BLAME));
        });
        rows.write("prompts", openings, 128, opening -> Results.row("prompt", opening));
        rows.write("test", openings(HELD_OUT_GENRES), 128, opening -> Results.row("prompt", opening));
    }

    /** Writes whole reviews as plain text. */
    static void writeTexts(RecipeRows rows) {
        rows.write("texts", openings(GENRES), 128, opening -> Results.row("text", opening + opinion(rows)));
    }

    private static List<String> openings(List<String> genres) {
        List<String> all = new ArrayList<>();
        for (String genre : genres) {
            for (String aspect : ASPECTS) { OPENINGS.forEach(form -> all.add(form.formatted(aspect, genre))); }
        }
        return all;
    }

    private static String opinion(RecipeRows rows) {
        return opinion(rows, rows.pick(OPINIONS), rows.pick(List.of(PRAISE, BLAME)));
    }

    private static String opinion(RecipeRows rows, String form, List<String> adjectives) {
        return form.formatted(Stream.generate(() -> rows.pick(adjectives)).distinct().limit(3).toArray());
    }
}
