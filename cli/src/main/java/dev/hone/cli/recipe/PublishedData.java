package dev.hone.cli.recipe;

import module java.base;
import dev.hone.config.io.Notice;

/**
 * The data set of a recipe.
 *
 * @param offensive what kind of offensive text it has, if any
 * @param writer reads the folder with the files, and writes the rows of the stages into the second folder
 */
record PublishedData(List<PublishedFile> files, String credit, String licence, Optional<String> offensive,
        BiConsumer<Path, Path> writer) {
    void describe(Consumer<String> notes) {
        notes.accept("data: " + credit);
        notes.accept("licence: " + licence);
        offensive.ifPresent(kind -> Notice
                .warning("data", "this data has " + kind + ". The rows, the reports and the model can show them")
                .sendTo(notes));
    }
}
