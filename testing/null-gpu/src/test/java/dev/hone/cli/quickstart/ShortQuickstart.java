package dev.hone.cli.quickstart;

import module java.base;
import dev.hone.config.ConfigReader;

/** The files of {@code hone quickstart --size 0.01}, with fewer held-out questions. */
public final class ShortQuickstart {
    private ShortQuickstart() {}

    public static void prepare(Path out) throws IOException {
        new QuickstartFiles(out, ConfigReader.record(QuickstartCommand.Amounts.class, Map.of()))
                .write(7, () -> 0.01, false);
        for (String name : List.of("held-out.jsonl", "held-out-preferences.jsonl")) {
            Path rows = out.resolve("data").resolve(name);
            Files.write(rows, Files.readAllLines(rows).subList(0, 16));
        }
    }
}
