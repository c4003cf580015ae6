package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Results;

/** Draws and writes the rows of a recipe. The seed is fixed, so every user gets the same files. */
final class RecipeRows {
    private final Path folder;
    private final Random random = new Random(0);

    RecipeRows(Path folder) { this.folder = folder; }

    <T> T pick(List<T> choices) { return choices.get(random.nextInt(choices.size())); }

    /** Writes {@code NAME.jsonl} with one row each for a random sample of {@code count} items. */
    <T> void write(String name, List<T> items, int count, Function<T, Map<String, Object>> row) {
        List<T> shuffled = new ArrayList<>(items);
        Collections.shuffle(shuffled, random);
        try (Results results = new Results(Optional.of(folder.resolve(name + ".jsonl")), _ -> {})) {
            for (T item : shuffled.subList(0, count)) { results.write(row.apply(item)); }
            results.complete();
        }
    }
}
