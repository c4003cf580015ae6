package dev.hone.model;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Crc;
import dev.hone.config.io.WholeFolder;
import dev.hone.hub.Hub;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * A model folder in the cache that is derived from a file. A hidden list in it has the checksums of its files, so that a
 * damaged folder is made again. If the cache is full or read-only, the folder is among the user's temporary files.
 */
public final class DerivedFolder {
    private static final String LIST = ".checksums";
    /** The files that this process has checked, with their sizes and dates. */
    private static final Set<String> CHECKED = ConcurrentHashMap.newKeySet();

    private final Path source;
    private final Path folder;

    private DerivedFolder(Path source, Path folder) {
        this.source = source;
        this.folder = folder;
    }

    /** Writes the model folder of a file. */
    interface Derivation {
        void write(Path file, Path folder) throws IOException;
    }

    /**
     * Returns the folder of a file, and writes it if necessary. Other processes never see a partial folder.
     *
     * @param kind the ending of the file without its dot, and the place in the cache
     * @param version of everything else that the content depends on
     */
    static Path of(Path path, String kind, String version, Derivation derivation) {
        Path file = path.toAbsolutePath().normalize();
        try {
            String state = version + " " + file + " " + Files.size(file) + " " + Files.getLastModifiedTime(file);
            Path name = Path.of(kind, path.getFileName().toString().replace("." + kind, "") + "-"
                    + UUID.nameUUIDFromBytes(state.getBytes(StandardCharsets.UTF_8)));
            try {
                return new DerivedFolder(file, Hub.made().resolve(name)).intact(derivation);
            } catch (IOException | RuntimeException unusable) {
                if (!isOfDisk(unusable)) { throw unusable; }
                return new DerivedFolder(file, ownSpare().resolve(name)).intact(derivation);
            }
        } catch (IOException e) {
            throw new ModelException("cannot create a cache folder for " + path + " (" + e + "). Free some space, or"
                    + " set HF_HOME to a writable folder", e);
        }
    }

    private static boolean isOfDisk(Throwable failure) {
        return failure instanceof IOException || failure.getCause() != null && isOfDisk(failure.getCause());
    }

    public static boolean isOne(Path folder) { return folder.startsWith(Hub.made()) || folder.startsWith(spare()); }

    /** The file of a folder among the temporary files. Others must not refer to such a folder, because it can vanish. */
    public static Optional<Path> temporarySource(Path folder) {
        Path list = folder.resolve(LIST);
        return isOne(folder) && !folder.startsWith(Hub.made()) && Files.isRegularFile(list)
                ? new String(AtomicFiles.read(list), StandardCharsets.UTF_8).lines().findFirst().map(Path::of)
                : Optional.empty();
    }

    private static Path spare() {
        return Path.of(System.getProperty("java.io.tmpdir"), "hone-models-" + System.getProperty("user.name"))
                .toAbsolutePath();
    }

    /** Creates the spare cache. Its name is predictable, so another user could have created it first. */
    private static Path ownSpare() throws IOException {
        Path own = Files.createTempDirectory(AtomicFiles.folderOf(spare()), "hone-models"); // only its owner can open it
        UserPrincipal user = Files.getOwner(own);
        try {
            Files.move(own, spare());
        } catch (FileSystemException exists) {
            Files.delete(own);
        }
        if (!user.equals(Files.getOwner(spare(), LinkOption.NOFOLLOW_LINKS))) {
            throw new AccessDeniedException(spare().toString(), null, "it belongs to another user");
        }
        return spare();
    }

    private Path intact(Derivation derivation) throws IOException {
        if (isIntact()) { return folder; }
        Path partial = Files.createTempDirectory(Files.createDirectories(AtomicFiles.folderOf(folder)), ".new-");
        WholeFolder whole = new WholeFolder(folder);
        try {
            derivation.write(source, partial);
            boolean exists = whole.exists();
            if (exists && meansTheSame(partial)) { // checkpoints know its bytes, so it stays
                AtomicFiles.replace(folder.resolve(LIST), checksums(folder));
                return folder;
            }
            Files.write(partial.resolve(LIST), checksums(partial));
            if (exists) { whole.delete(); }
            whole.install(partial);
        } catch (FileSystemException e) {
            if (!isIntact()) { throw e; } // else another process was faster
        } finally {
            HubFolder.remove(partial);
        }
        return folder;
    }

    /** Folders without a list can have the keys of their JSON files in any order. */
    private boolean meansTheSame(Path made) {
        try {
            for (String name : names(made)) {
                Path file = folder.resolve(name);
                if (Files.mismatch(file, made.resolve(name)) >= 0 && !(name.endsWith(".json")
                        && JsonMapper.shared().readTree(file)
                                .equals(JsonMapper.shared().readTree(made.resolve(name))))) {
                    return false;
                }
            }
            return names(folder).equals(names(made));
        } catch (IOException | JacksonException damaged) {
            return false;
        }
    }

    private static List<String> names(Path files) {
        return AtomicFiles.names(files).stream().filter(name -> !name.startsWith(".")).sorted().toList();
    }

    private boolean isIntact() {
        if (!new WholeFolder(folder).exists()) { return false; }
        try {
            String state = names(folder).stream().map(name -> folder.resolve(name).toFile())
                    .map(file -> file + " " + file.length() + " " + file.lastModified()).toList().toString();
            if (!CHECKED.contains(state)
                    && Arrays.equals(Files.readAllBytes(folder.resolve(LIST)), checksums(folder))) {
                CHECKED.add(state);
            }
            return CHECKED.contains(state);
        } catch (IOException | UncheckedIOException unreadable) {
            return false;
        }
    }

    /** The source, and then a line for each file. */
    private byte[] checksums(Path files) {
        StringJoiner lines = new StringJoiner("\n").add(source.toString());
        names(files).forEach(name -> lines.add(Long.toHexString(Crc.of(files.resolve(name)).value()) + " " + name));
        return lines.toString().getBytes(StandardCharsets.UTF_8);
    }
}
