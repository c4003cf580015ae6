package dev.hone.cli.recipe;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rlhf.StageRows;
import dev.hone.text.data.Sample;
import dev.hone.train.data.HeldOutPrompts;
import dev.hone.train.data.RowGroups;
import dev.hone.train.settings.DataSettings;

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

    /** Writes {@code NAME.jsonl} with one row for each item, in a random order. */
    <T> void writeAll(String name, List<T> items, Function<T, Map<String, Object>> row) {
        write(name, items, items.size(), row);
    }

    /** Writes the files of {@code hone rlhf}. They hold out the prompts of some of these rows, at most a fifth. */
    StageRows forStages(List<Sample> rows, int heldOut) {
        DataSettings split = ConfigReader.record(DataSettings.class,
                Map.of("data", List.of(folder), "eval_split", Math.min(heldOut, rows.size() / 5)));
        return new StageRows(folder, RowGroups.NONE, new HeldOutPrompts(rows, split));
    }

    /** Writes {@code NAME.jsonl} with one row each for a random sample of {@code count} items. */
    <T> void write(String name, List<T> items, int count, Function<T, Map<String, Object>> row) {
        Objects.checkFromIndexSize(0, count, items.size());
        Results.replaceRows(folder.resolve(name + ".jsonl"), sample(items, count).stream().map(row));
    }
}
