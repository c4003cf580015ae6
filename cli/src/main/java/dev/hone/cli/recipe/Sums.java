package dev.hone.cli.recipe;

import module java.base;
import dev.hone.config.io.AtomicFiles;

/** The data of the recipe {@code arithmetic}: sums and differences of two numbers from 10 to 49. */
final class Sums {
    private static final int HELD_OUT = 200;

    private Sums() {}

    /** Writes {@code train.jsonl} and {@code test.jsonl}. No two questions have the same numbers and operation. */
    static void write(Path folder) {
        List<String> rows = new ArrayList<>();
        for (int larger = 10; larger < 50; larger++) {
            for (int smaller = 10; smaller <= larger; smaller++) {
                rows.add(row(larger + " + " + smaller, larger + smaller));
                rows.add(row(larger + " - " + smaller, larger - smaller));
            }
        }
        Collections.shuffle(rows, new Random(0));
        write(folder.resolve("test.jsonl"), rows.subList(0, HELD_OUT));
        write(folder.resolve("train.jsonl"), rows.subList(HELD_OUT, rows.size()));
    }

    private static String row(String task, int result) {
        return "{\"prompt\": \"Question: What is " + task + "?\\nAnswer:\", \"answer\": \"" + result + "\"}\n";
    }

    private static void write(Path file, List<String> rows) {
        AtomicFiles.replace(file, String.join("", rows).getBytes(StandardCharsets.UTF_8));
    }
}
