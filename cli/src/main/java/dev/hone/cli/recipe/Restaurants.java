package dev.hone.cli.recipe;

import module java.base;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rlhf.Preferences;
import dev.hone.pipeline.rlhf.StageRows;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Row;

/**
 * The data of the recipe {@code restaurants}: descriptions of restaurants, and people's ratings of generated ones. The
 * columns about the raters are never written.
 */
final class Restaurants {
    private static final PublishedFile DESCRIPTIONS = PublishedFile.onGitHub(
            "tuetschek/e2e-dataset/ab0d967dd5729ce455ef14ba9ffafc456a335264/devset.csv",
            "fc26b78cdb849c80545f513b223d1e051138b43882eeb79e3eb153e689c864f9");
    private static final PublishedFile RATINGS = PublishedFile.onGitHub(
            "tuetschek/e2e-eval/412dcfd59a6152161228077b351ec8eeed2b439e/human_ratings/quality.csv",
            "677bf7e1580ff83959edcef5a04364fd2266843ddf9d536946b6eeea365f4fea");
    static final PublishedData DATA = data(Rows::writeForStages);
    /** The same rows, as inputs of {@code hone rlhf}. */
    static final PublishedData RATINGS_DATA = data(Rows::writeAsInputs);
    private static final int DEMONSTRATIONS = 600;
    private static final int PAIRS = 1000;
    private static final int HELD_OUT_PAIRS = 100;
    private static final int TEST_PROMPTS = 150;
    private static final int ANSWERS = 5;
    /** Raters could type any number. Only 78 of 14,895 ratings are above this one, but they reach 111,111. */
    private static final double HIGHEST_RATING = 100;
    /** Smaller differences are mostly noise. */
    private static final double LEAST_DIFFERENCE = 20;

    private Restaurants() {}

    private record Rows(RecipeRows draws, List<Sample> pairs, List<Sample> demonstrations) {
        void writeForStages() {
            StageRows rows = draws.forStages(pairs, HELD_OUT_PAIRS);
            rows.demonstrations(demonstrations, false);
            rows.preferences(new Preferences(pairs, pairs), Optional.empty());
        }

        void writeAsInputs() {
            draws.writeAll("preferences", pairs, pair -> Results.row("prompt", pair.prompt().text(), "chosen",
                    pair.answers().getFirst().text(), "rejected", pair.answers().getLast().text()));
            draws.writeAll("demonstrations", demonstrations,
                    row -> Results.row("prompt", row.prompt().text(), "completion", row.answers().getFirst().text()));
        }
    }

    private static PublishedData data(Consumer<Rows> writer) {
        return new PublishedData(List.of(DESCRIPTIONS, RATINGS),
                "E2E, by Novikova, Dušek and Rieser, arXiv 1706.09254; the ratings are from their arXiv 1901.07931",
                "CC BY-SA 4.0 for the descriptions. Cite the second paper if you use the ratings", Optional.empty(),
                (sources, folder) -> writer.accept(draw(sources, folder)));
    }

    /** Writes the test prompts, and returns rows with other prompts. */
    private static Rows draw(Path sources, Path folder) {
        RecipeRows draws = new RecipeRows(folder);
        Set<Sample> rated = new LinkedHashSet<>();
        RATINGS.read(sources, row -> rated.addAll(pairs(row)));
        List<Passage> prompts = rated.stream().map(Sample::prompt).distinct().toList();
        List<Passage> test = draws.sample(prompts, Math.min(TEST_PROMPTS, prompts.size() / 4));
        draws.writeAll("test", test,
                prompt -> Results.row("prompt", prompt.text(), "check", RestaurantCheck.of(prompt.text())));

        List<Sample> written = new ArrayList<>();
        DESCRIPTIONS.read(sources, row -> written
                .add(new Sample(prompt(row), List.of(Passage.assistant(row.text("ref").strip())), Map.of())));
        return new Rows(draws, draws.sample(without(rated, test), PAIRS),
                draws.sample(without(written, test), DEMONSTRATIONS));
    }

    private static List<Sample> without(Collection<Sample> rows, List<Passage> prompts) {
        Set<Passage> excluded = Set.copyOf(prompts);
        return rows.stream().filter(row -> !excluded.contains(row.prompt())).toList();
    }

    /** A line break separates the facts from their description. */
    private static Passage prompt(Row row) { return Passage.user(row.text("mr").strip() + "\n"); }

    /** The pairs among the answers that one person has rated side by side. */
    private static List<Sample> pairs(Row row) {
        List<Sample> pairs = new ArrayList<>();
        for (int better = 1; better <= ANSWERS; better++) {
            for (int worse = 1; worse <= ANSWERS; worse++) {
                String chosen = row.optionalText("ref" + better).strip();
                String rejected = row.optionalText("ref" + worse).strip();
                if (rating(row, better) - rating(row, worse) >= LEAST_DIFFERENCE && !chosen.equals(rejected)
                        && !chosen.isEmpty() && !rejected.isEmpty()) {
                    pairs.add(Sample.pair(prompt(row), Passage.assistant(chosen), Passage.assistant(rejected)));
                }
            }
        }
        return pairs;
    }

    private static double rating(Row row, int answer) {
        return row.optionalNumber("quality" + answer).stream().filter(rating -> rating <= HIGHEST_RATING).findAny()
                .orElse(Double.NaN);
    }
}
