package dev.hone.cli.recipe;

import module java.base;
import dev.hone.pipeline.io.Results;

/** Draws and writes the rows of a recipe. The seed is fixed, so every user gets the same files. */
final class RecipeRows {
    private final Path folder;
    private final Random random = new Random(0);

    RecipeRows(Path folder) { this.folder = folder; }

    <T> T pick(List<T> choices) { return choices.get(random.nextInt(choices.size())); }

    /** At most this number of items, in a random order. */
    <T> List<T> sample(List<T> items, int count) {
        List<T> shuffled = new ArrayList<>(items);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, Math.min(count, shuffled.size()));
    }

    /** Writes {@code NAME.jsonl} with one row each for a random sample of {@code count} items. */
    <T> void write(String name, List<T> items, int count, Function<T, Map<String, Object>> row) {
        Objects.checkFromIndexSize(0, count, items.size());
        Results.replaceRows(folder.resolve(name + ".jsonl"), sample(items, count).stream().map(row));
    }
}
