package dev.hone.cli.recipe;

import module java.base;

import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.JarFiles;
import dev.hone.config.io.WholeFolder;

/**
 * A pipeline file that ships with Hone.
 *
 * @param time measured processor time of the laptop size; empty if it has not run yet
 * @param memory peak of the measured run; without one, an estimate
 * @param gpus devices of the paper size; empty if there is no such size
 */
record RecipeFile(String name, String summary, Optional<String> time, String memory, String gpus) {
    static final List<RecipeFile> LISTED = resource("recipes.txt").lines().filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" *\\| *", -1))
            .map(cells -> new RecipeFile(cells[0], cells[4], Optional.of(cells[1]).filter(time -> !time.isEmpty()),
                    cells[2], cells[3]))
            .toList();
    /** These two recipes have no file, because {@code hone rlhf} writes their pipeline. */
    static final RecipeFile RLHF = LISTED.getFirst();
    static final RecipeFile GUIDELINES = LISTED.get(1);
    /** The recipes with a file. */
    static final List<RecipeFile> ALL = LISTED.subList(2, LISTED.size());

    /** Recipes that make their own data. Each entry fills the folder {@code NAME-data}. */
    private static final Map<String, Consumer<Path>> DATA = Map.of("guidelines", ShopRequests::write, "arithmetic",
            Sums::write, "pictures",
            Shapes::write, "preferences", Reviews::write, "stack-llama", Reviews::write, "hh-rlhf", Advice::writePairs,
            "instruct-gpt", Advice::writeRankings, "safe-rlhf", Advice::writeComparisons);

    /** Recipes that make their data from published files. */
    private static final Map<String, PublishedData> SOURCES = Map.of("rlhf", Restaurants.RATINGS_DATA, "restaurants",
            Restaurants.DATA, "safety",
            XsTest.DATA, "harmless", HarmlessDialogues.DATA, "commongen", CommonGen.DATA, "chinese",
            PhoneComments.DATA);

    enum Size {
        LAPTOP, PAPER
    }

    String fileName(Size size) { return name + (size == Size.PAPER ? "-paper" : "") + ".yaml"; }

    boolean has(Size size) { return size == Size.LAPTOP || !gpus.isEmpty(); }

    boolean hasSources() { return SOURCES.containsKey(name); }

    Path dataFolder(Path parent) { return parent.resolve(name + "-data"); }

    /**
     * Writes the data that the laptop size makes itself into {@code parent}. An existing folder stays as it is.
     *
     * @param sources a folder with the published files; without one, they are fetched
     */
    void writeData(Path parent, Optional<Path> sources, Consumer<String> notes) {
        Path folder = dataFolder(parent);
        PublishedData published = SOURCES.get(name);
        if (published != null) { published.describe(notes); }
        Consumer<Path> writer = published == null
                ? DATA.get(name)
                : place -> PublishedFile.use(published.files(), sources,
                        parent.resolve(name + "-sources.tmp"), notes, files -> published.writer().accept(files, place));
        if (writer == null || new WholeFolder(folder).exists()) { return; }
        Path unfinished = parent.resolve(name + "-data.tmp");
        writer.accept(unfinished);
        AtomicFiles.writing(folder, () -> new WholeFolder(folder).install(unfinished));
        notes.accept("the data of the recipe are in " + folder);
    }

    String text(Size size) { return resource(fileName(size)); }

    static String resource(String file) { return JarFiles.text(RecipeFile.class, "/dev/hone/cli/recipes/" + file); }
}
