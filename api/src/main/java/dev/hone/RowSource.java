package dev.hone;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Sha256;
import dev.hone.text.DataException;
import dev.hone.text.data.RowImages;
import org.jspecify.annotations.Nullable;

/**
 * Rows of a program. They are written to a JSON Lines file in the run's folder, one at a time, so a run reads, checks
 * and resumes them like any other file. The name of the file contains a digest of its content, so other rows never
 * replace those of an existing run.
 */
final class RowSource<T> {
    private static final String FOLDER = "rows";
    private static final int DIGITS = 16;

    private final Supplier<? extends Stream<? extends T>> rows;
    /** Whether the rows can be read only once. */
    private final boolean once;
    private boolean consumed;
    private @Nullable Written<T> written;

    /** Converts an object to the columns of its row. */
    interface Format<T> {
        /** @param number of the row, from 1 */
        Map<String, ?> columns(T row, String key, long number);
    }

    /** @param objects the rows as the program gave them; empty if they were not kept */
    record Written<T>(Path file, Format<? super T> format, List<T> objects) {}

    private RowSource(Supplier<? extends Stream<? extends T>> rows, boolean once) {
        this.rows = rows;
        this.once = once;
    }

    static <T> RowSource<T> of(Collection<? extends T> rows) { return new RowSource<>(rows::stream, false); }

    static <T> RowSource<T> of(Stream<? extends T> rows) { return new RowSource<>(() -> rows, true); }

    static RowSource<Map<String, @Nullable Object>> of(Query query) { return new RowSource<>(query::rows, false); }

    /**
     * Writes the rows. A stream that an earlier run has consumed gives the rows of that run.
     *
     * @param key the setting that the file is for
     * @param keep whether to return the objects too
     * @throws DataException with the number of the row, if the rows throw an exception or contain a null
     */
    Written<T> write(Path out, String key, Format<? super T> format, boolean keep) {
        Path folder = out.resolve(FOLDER);
        AtomicFiles.createFolder(folder);
        try {
            Written<T> earlier = written;
            if (!once) { return write(rows.get(), folder, key, format, keep); }
            if (!consumed) {
                consumed = true;
                written = write(rows.get(), folder, key, format, keep);
                return written;
            }
            if (earlier != null && !earlier.objects().isEmpty()) {
                return write(earlier.objects().stream(), folder, key, format, keep);
            }
            if (earlier == null || keep || earlier.format() != format || !Files.exists(earlier.file())) {
                throw new IllegalStateException(key + ": an earlier run has consumed the stream. Give a new stream.");
            }
            Path copy = folder.resolve(earlier.file().getFileName());
            return new Written<>(Files.copy(earlier.file(), copy, StandardCopyOption.REPLACE_EXISTING), format,
                    List.of());
        } catch (IOException failure) {
            throw AtomicFiles.unwritable(folder, failure);
        }
    }

    private Written<T> write(Stream<? extends T> stream, Path folder, String key, Format<? super T> format,
            boolean keep) throws IOException {
        Path aside = folder.resolve(key + "-" + UUID.randomUUID() + ".tmp");
        MessageDigest digest = Sha256.newDigest();
        List<T> objects = new ArrayList<>();
        AtomicLong done = new AtomicLong();
        try {
            try (stream;
                    OutputStream file = new BufferedOutputStream(
                            new DigestOutputStream(Files.newOutputStream(aside), digest))) {
                stream.sequential().forEachOrdered(row -> {
                    line(file, format.columns(Values.present("the row", row), key, done.get() + 1));
                    if (keep) { objects.add(row); }
                    done.incrementAndGet();
                });
            } catch (WriteException full) {
                throw full.failure;
            } catch (ConfigException ofAllRows) {
                throw ofAllRows;
            } catch (RuntimeException failure) {
                throw new DataException(key + ", row " + (done.get() + 1) + ": "
                        + (failure instanceof DataException ? failure.getMessage() : failure.toString())
                        + ". Nothing was trained or evaluated; correct the row or leave it out.", failure);
            }
            if (done.get() == 0) { throw new DataException(key + " has no rows: expected at least one"); }
            Path file = folder.resolve(key + "-" + HexFormat.of().formatHex(digest.digest(), 0, DIGITS / 2) + ".jsonl");
            AtomicFiles.install(aside, file);
            return new Written<>(file, format, objects);
        } finally {
            Files.deleteIfExists(aside);
        }
    }

    private static void line(OutputStream file, Map<String, ?> columns) {
        try {
            file.write(RowImages.line(columns).getBytes(StandardCharsets.UTF_8));
            file.write('\n');
        } catch (IOException failure) {
            throw new WriteException(failure);
        }
    }

    /** Removes the files that earlier runs have written for the same setting. */
    static void removeEarlier(Path current) {
        String name = current.getFileName().toString();
        String pattern = name.substring(0, name.indexOf('-')) + "-[0-9a-f]{" + DIGITS + "}\\.jsonl";
        for (String other : AtomicFiles.names(AtomicFiles.folderOf(current))) {
            try {
                if (other.matches(pattern) && !other.equals(name)) { Files.delete(current.resolveSibling(other)); }
            } catch (IOException failure) {
                Log.notice(Notice.warning("unused_file",
                        current.resolveSibling(other) + " is unused but cannot be deleted: " + failure));
            }
        }
    }

    /** Tells a failure of the disk from an {@link UncheckedIOException} of the program's stream. */
    private static final class WriteException extends RuntimeException {
        private final IOException failure;

        WriteException(IOException failure) {
            super(failure);
            this.failure = failure;
        }
    }
}
