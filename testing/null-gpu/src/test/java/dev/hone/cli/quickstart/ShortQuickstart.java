package dev.hone.cli.quickstart;

import module java.base;
import dev.hone.config.ConfigReader;

/** The files of {@code hone quickstart --size 0.01}, with fewer rows. */
public final class ShortQuickstart {
    private ShortQuickstart() {}

    public static void prepare(Path out) throws IOException {
        new QuickstartFiles(out, ConfigReader.record(QuickstartCommand.Amounts.class, Map.of()))
                .write(7, () -> 0.01, false);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(out.resolve("data"))) {
            for (Path rows : files) {
                int kept = rows.getFileName().toString().startsWith("held-out") ? 16 : 160;
                Files.write(rows, Files.readAllLines(rows).subList(0, kept));
            }
        }
    }
}
