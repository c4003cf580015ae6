package dev.hone.stored;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;

/** A quickstart of version 0.1 or older has other files with the same names. It is never changed. */
public final class StoredQuickstart {
    private StoredQuickstart() {}

    /**
     * The folder, or another one if it has such a quickstart.
     *
     * @param given whether the user has named the folder
     */
    public static Path free(Path out, boolean given, Consumer<String> notes) {
        if (!Files.isRegularFile(out.resolve("data/documents.jsonl")) || Files.exists(out.resolve("quickstart.yaml"))) {
            return out;
        }
        Path next = out.resolveSibling(out.getFileName() + "-2");
        if (given) {
            throw new ConfigException(new Problem("out", "the quickstart of an older version of Hone",
                    "an empty folder, or a quickstart of this version", out.toString(),
                    "It will not be changed: choose another folder, such as --out " + next + "."));
        }
        notes.accept(
                out + " has the quickstart of an older version of Hone, which is not changed; this one is written to "
                        + next);
        return next;
    }
}
