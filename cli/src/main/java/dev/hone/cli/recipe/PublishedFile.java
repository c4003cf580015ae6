package dev.hone.cli.recipe;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Http;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Sha256;
import dev.hone.model.HubFolder;
import dev.hone.text.DataException;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import dev.hone.train.checkpoint.FileDigest;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** A small file that its authors have published, at an address that names a commit. */
record PublishedFile(URI address, String sha256) {
    private static final long MOST_BYTES = 64L << 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** @param path the owner, the repository, the commit and the file's path */
    static PublishedFile onGitHub(String path, String sha256) {
        return new PublishedFile(URI.create("https://raw.githubusercontent.com/" + path), sha256);
    }

    String name() { return address.getPath().substring(address.getPath().lastIndexOf('/') + 1); }

    /** Reads the rows of this file in a folder. */
    void read(Path folder, Consumer<Row> each) {
        try (RowReader rows = DataFiles.open(folder.resolve(name()), false)) {
            for (Optional<Row> row = rows.next(); row.isPresent(); row = rows.next()) { each.accept(row.get()); }
        }
    }

    /**
     * Lets a reader use a folder with some files. Fetched files are removed afterwards, because they may have columns
     * that nobody should keep.
     *
     * @param given the user's folder with the files
     * @param scratch a new folder for the fetched files
     */
    static void use(List<PublishedFile> files, Optional<Path> given, Path scratch, Consumer<String> notes,
            Consumer<Path> reader) {
        if (given.isPresent()) {
            files.forEach(file -> file.require(given.get(), files, notes));
            reader.accept(given.get());
            return;
        }
        try {
            AtomicFiles.createFolder(scratch);
            for (PublishedFile file : files) {
                notes.accept("fetching " + file.address());
                AtomicFiles.replace(scratch.resolve(file.name()), file.fetch(files));
            }
            reader.accept(scratch);
        } finally {
            HubFolder.remove(scratch);
        }
    }

    private void require(Path folder, List<PublishedFile> all, Consumer<String> notes) {
        Path file = folder.resolve(name());
        if (!Files.isRegularFile(file)) { throw new DataException("there is no file " + file + ". " + remedy(all)); }
        if (!FileDigest.of(file).sha256().equals(sha256)) {
            Notice.warning("data", file + " differs from " + address + ", so the results can differ too").sendTo(notes);
        }
    }

    private byte[] fetch(List<PublishedFile> all) {
        String problem;
        try (Http http = new Http()) {
            HttpResponse<byte[]> response = http.read(HttpRequest.newBuilder(address).build(), Http.Redirects.ANY_HOST,
                    MOST_BYTES, TIMEOUT);
            if (response.statusCode() == 200 && Sha256.hex(response.body()).equals(sha256)) { return response.body(); }
            problem = response.statusCode() == 200
                    ? "its checksum is not " + sha256
                    : "status " + response.statusCode();
        } catch (IOException failure) {
            problem = Objects.requireNonNullElse(failure.getMessage(), "no connection");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            problem = "interrupted";
        }
        throw new DataException(name() + " could not be fetched (" + problem + "). " + remedy(all));
    }

    private static String remedy(List<PublishedFile> files) {
        return "Save these files in one folder, and give it as --sources:"
                + files.stream().map(file -> "\n  " + file.name() + " from " + file.address())
                        .collect(Collectors.joining());
    }
}
