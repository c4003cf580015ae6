package dev.hone.serve.files;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.PrivateFolders;
import dev.hone.config.io.WholeFolder;
import dev.hone.serve.ApiException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stores uploaded files on disk. Each file has a folder named by its id, with the content and its description. Files
 * are created atomically, so a crash leaves no incomplete ones.
 */
public final class FileStore {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String CONTENT = "content";
    private static final String ABOUT = "file.json";
    /** Prefix of temporary folders for files that are being written. */
    private static final String ASIDE = ".aside-";

    private final Path folder;
    private final InstantSource clock;
    private final Map<String, StoredFile> files = new ConcurrentSkipListMap<>();

    /**
     * Opens a store and deletes incomplete files of a killed process.
     *
     * @param warnings receives messages about unreadable folders
     */
    public FileStore(Path folder, InstantSource clock, Consumer<String> warnings) {
        this.folder = folder;
        this.clock = clock;
        PrivateFolders.create(folder);
        WholeFolder.clearIncomplete(folder);
        for (String name : AtomicFiles.names(folder)) {
            if (name.startsWith(ASIDE)) {
                remove(folder.resolve(name));
            } else if (name.startsWith("file-") && new WholeFolder(folder.resolve(name)).exists()) {
                try {
                    StoredFile file = StoredFile.of(JSON.readTree(Files.readAllBytes(about(name))));
                    files.put(file.id(), file);
                    Ids.seen(file.id());
                } catch (IOException | JacksonException | NullPointerException damaged) {
                    warnings.accept("the uploaded file " + folder.resolve(name) + " is left out: its " + ABOUT
                            + " cannot be read (" + damaged + ")");
                }
            }
        }
    }

    /** Received content without an id. Closing this object deletes the content unless {@link #keep} was called. */
    public final class Incoming implements AutoCloseable {
        private final Path aside;
        private final long bytes;

        private Incoming(Path aside, long bytes) {
            this.aside = aside;
            this.bytes = bytes;
        }

        public long bytes() { return bytes; }

        /** Stores the content as a file with a new id. */
        public StoredFile keep(String filename, String purpose, OptionalLong lifetime) {
            if (purpose.equals(StoredFile.FINE_TUNE)) { JsonLines.require(aside.resolve(CONTENT)); }
            long now = clock.instant().getEpochSecond();
            StoredFile file = new StoredFile(Ids.next("file-"), filename, purpose, bytes, now,
                    lifetime.isPresent() ? OptionalLong.of(now + lifetime.getAsLong()) : OptionalLong.empty());
            AtomicFiles.writing(folder, () -> {
                AtomicFiles.replace(aside.resolve(ABOUT), JSON.writeValueAsBytes(file.json()));
                new WholeFolder(folder.resolve(file.id())).install(aside);
            });
            files.put(file.id(), file);
            return file;
        }

        @Override public void close() { remove(aside); }
    }

    /**
     * Writes content to disk.
     *
     * @param most maximum number of bytes
     */
    public Incoming receive(InputStream content, long most) {
        Path aside = folder.resolve(ASIDE + UUID.randomUUID());
        try {
            Files.createDirectory(aside);
            long bytes;
            try (FileOutputStream out = new FileOutputStream(aside.resolve(CONTENT).toFile())) {
                bytes = copy(content, out, most);
                out.getFD().sync();
            }
            return new Incoming(aside, bytes);
        } catch (IOException failure) {
            remove(aside);
            throw noRoom(failure);
        } catch (RuntimeException refused) {
            remove(aside);
            throw refused;
        }
    }

    static long copy(InputStream from, OutputStream to, long most) throws IOException {
        byte[] buffer = new byte[1 << 16];
        long bytes = 0;
        for (int read = from.read(buffer); read >= 0; read = from.read(buffer)) {
            bytes += read;
            if (bytes > most) {
                throw ApiException.of(413, String.format(Locale.ROOT,
                        "the file is larger than %,.0f MB, the limit of this endpoint", most / 1e6)).at("file")
                        .code("file_too_large");
            }
            to.write(buffer, 0, read);
        }
        return bytes;
    }

    /** Converts a write error. A full disk becomes status 507 for the client; other errors are passed on. */
    public static RuntimeException noRoom(IOException failure) {
        return String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT).contains("space")
                ? ApiException.of(507, "the server's disk is full: the file was not stored. Free some space there, then"
                        + " upload it again").code("disk_full").with("x-should-retry", "false")
                : new UncheckedIOException("the upload was interrupted or cannot be stored: " + failure.getMessage(),
                        failure);
    }

    /** Finds a file that exists and has not expired. */
    public Optional<StoredFile> find(String id) {
        expire();
        return Optional.ofNullable(files.get(id));
    }

    /** @throws ApiException with status 404 if the file does not exist */
    public StoredFile require(String id) { return find(id).orElseThrow(() -> unknown("file_id", "file", id)); }

    /** Creates an error with status 404 for an unknown id. */
    public static ApiException unknown(String param, String kind, String id) {
        return ApiException
                .notFound("there is no " + kind + " '" + id.replaceAll("\\p{Cntrl}", " ") + "' on this server")
                .at(param).code("not_found");
    }

    /** @param purpose empty for all files */
    public Page<StoredFile> list(Optional<String> purpose, Page.Request request) {
        expire();
        return Page.of(files.values().stream().filter(file -> purpose.isEmpty() || purpose.get().equals(file.purpose()))
                .toList(), StoredFile::id, request);
    }

    /** The path of a file's content. */
    public Path content(StoredFile file) { return folder.resolve(file.id()).resolve(CONTENT); }

    /** Links or copies the content for a job, so that it survives the deletion of the file. */
    public void copy(StoredFile file, Path target) {
        try {
            AtomicFiles.linkOrCopy(content(file), target);
        } catch (IOException failure) {
            throw noRoom(failure);
        }
    }

    public void delete(StoredFile file) {
        if (files.remove(file.id()) == null) { return; }
        AtomicFiles.writing(folder, new WholeFolder(folder.resolve(file.id()))::delete);
    }

    private void expire() {
        long now = clock.instant().getEpochSecond();
        files.values().stream().filter(file -> file.expiresAt().orElse(Long.MAX_VALUE) <= now).toList()
                .forEach(this::delete);
    }

    private Path about(String id) { return folder.resolve(id).resolve(ABOUT); }

    /** Deletes a folder. If this fails, the store deletes the rest when it is next opened. */
    public static void remove(Path tree) { var _ = AtomicFiles.tryDeleteTree(tree); }
}
