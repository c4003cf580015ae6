package dev.hone.hub;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.config.io.AtomicFiles;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A repository in the cache, in the layout that all hub clients share: {@code refs} maps revisions to commits,
 * {@code blobs} holds files by their digest, {@code snapshots/COMMIT} links to the files of a commit. Only Hone writes
 * {@code listings}, which holds the file list of each commit, so that Hone can detect missing files offline.
 */
record CachedRepository(Path root) {
    private static final Pattern SNAPSHOT = Pattern.compile(".*/(?:model|dataset)s--([^/]+)/snapshots/([^/]+)/?(.*)");

    static CachedRepository of(HubSettings settings, Setting.Names kind, String repository) {
        return new CachedRepository(settings.cache()
                .resolve((kind == Setting.Names.DATASET ? "datasets--" : "models--") + repository.replace("/", "--")));
    }

    /** Returns the hub name, with its commit, of a snapshot or a file in a snapshot; empty for any other path. */
    static Optional<HubName> nameOf(Path path) {
        Matcher place = SNAPSHOT.matcher(path.toAbsolutePath().normalize().toString().replace('\\', '/'));
        return place.matches()
                ? Optional.of(new HubName(place.group(1).replaceFirst("--", "/"), place.group(2), place.group(3)))
                : Optional.empty();
    }

    Path snapshot(String commit) { return root.resolve("snapshots").resolve(commit); }

    Path blob(String digest) { return root.resolve("blobs").resolve(digest); }

    private Path listing(String commit) { return root.resolve("listings").resolve(commit + ".json"); }

    /** Returns the stored file list of a revision, or the files in its snapshot if no list was stored. */
    Optional<Listing> kept(String revision) {
        try {
            Path ref = root.resolve("refs").resolve(revision);
            String commit = Files.isRegularFile(ref) ? Files.readString(ref).strip() : revision;
            if (Files.isRegularFile(listing(commit))) {
                return Optional.of(Listing.of(new JsonMapper().readTree(Files.readString(listing(commit)))));
            }
            Path snapshot = snapshot(commit);
            if (!Files.isDirectory(snapshot)) { return Optional.empty(); }
            try (Stream<Path> files = Files.walk(snapshot)) {
                return Optional.of(new Listing(commit, files.filter(Files::isRegularFile)
                        .map(file -> snapshot.relativize(file).toString().replace('\\', '/')).toList(),
                        JsonMapper.shared().missingNode()));
            }
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    /** Stores the hub's answer about a revision. */
    Listing keep(String revision, JsonNode answer) {
        Listing listing = Listing.of(answer);
        try {
            if (!revision.equals(listing.commit())) {
                replace(root.resolve("refs").resolve(revision), listing.commit());
            }
            if (!Files.exists(listing(listing.commit()))
                    || kept(listing.commit()).orElseThrow().files().size() < listing.files().size()) {
                replace(listing(listing.commit()), answer.toString());
            }
            return listing;
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    /**
     * Replaces the file atomically, since other processes may read it. An unchanged file is not written, so a read-only
     * cache works.
     */
    private static void replace(Path file, String text) throws IOException {
        if (Files.isRegularFile(file) && Files.readString(file).equals(text)) { return; }
        Files.createDirectories(file.getParent());
        Path whole = Files.writeString(file.resolveSibling(file.getFileName() + "." + UUID.randomUUID() + ".tmp"),
                text);
        AtomicFiles.rename(whole, file);
    }

    /** Links a blob into a snapshot: by a symbolic link, or by a hard link if symbolic links are disabled or fail. */
    void show(Path blob, Path file, boolean links) throws IOException {
        Path folder = Files.createDirectories(Objects.requireNonNull(file.getParent()));
        Files.deleteIfExists(file);
        try {
            if (links) {
                Files.createSymbolicLink(file, folder.relativize(blob));
                return;
            }
        } catch (UnsupportedOperationException | FileSystemException notAllowed) {
            // on Windows, few users may create symbolic links
        }
        Path whole = blob.resolveSibling(UUID.randomUUID() + ".hone.incomplete");
        try {
            AtomicFiles.linkOrCopy(blob, whole);
            AtomicFiles.rename(whole, file);
        } finally {
            Files.deleteIfExists(whole);
        }
    }

    HubException unusable(IOException e) {
        return new HubException(String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("space left")
                ? "the disk of the cache " + root + " is full (" + e.getMessage()
                        + "): free some space, or set HF_HOME to a folder on another disk; downloaded data is kept"
                : "the cache " + root + " cannot be used (" + e
                        + "): check its permissions, or set HF_HOME to another folder",
                e);
    }
}
