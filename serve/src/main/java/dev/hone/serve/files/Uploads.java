package dev.hone.serve.files;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.PrivateFolders;
import dev.hone.config.io.TryParse;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Receives large files in parts. Parts can arrive in parallel; completing an upload joins them into a file. */
public final class Uploads {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String ABOUT = "upload.json";
    private static final Duration LIFETIME = Duration.ofHours(1);
    private static final long LARGEST = 8_000_000_000L;
    private static final long LARGEST_PART = 64 << 20;

    private final Path folder;
    private final FileStore files;
    private final InstantSource clock;

    public Uploads(Path folder, FileStore files, InstantSource clock) {
        this.folder = folder;
        this.files = files;
        this.clock = clock;
        PrivateFolders.create(folder);
        expire();
    }

    /** Starts an upload from the fields {@code filename}, {@code purpose}, {@code bytes} and {@code mime_type}. */
    public ObjectNode create(Fields body) {
        expire();
        long bytes = body.whole("bytes", 1, LARGEST).orElseThrow(() -> body.missing("bytes"));
        String name = body.requiredText("filename");
        OptionalLong lifetime = body.object("expires_after")
                .map(after -> FileRequest.lifetime(after.node("seconds").map(JsonNode::asString).orElse("")))
                .orElse(OptionalLong.empty());
        long now = clock.instant().getEpochSecond();
        ObjectNode upload = JSON.createObjectNode().put("id", Ids.next("upload_")).put("object", "upload")
                .put("bytes", bytes).put("created_at", now).put("expires_at", now + LIFETIME.toSeconds())
                .put("filename", name).put("purpose", FileRequest.purpose(body.requiredText("purpose")))
                .put("status", "pending");
        upload.putNull("file");
        AtomicFiles.createFolder(place(upload));
        ObjectNode stored = upload.deepCopy();
        lifetime.ifPresent(seconds -> stored.put("lifetime", seconds));
        write(stored);
        return upload;
    }

    /** Stores a part. */
    public ObjectNode part(String id, InputStream data) {
        ObjectNode upload = pending(id);
        String part = Ids.next("part_");
        Path file = place(upload).resolve(part);
        try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
            FileStore.copy(data, out, LARGEST_PART);
        } catch (IOException failure) {
            FileStore.remove(file);
            throw FileStore.noRoom(failure);
        } catch (RuntimeException refused) {
            FileStore.remove(file);
            throw refused;
        }
        return JSON.createObjectNode().put("id", part).put("object", "upload.part")
                .put("created_at", clock.instant().getEpochSecond()).put("upload_id", id);
    }

    /** Joins the parts in the order of {@code part_ids}. */
    public synchronized ObjectNode complete(String id, Fields body) {
        ObjectNode upload = pending(id);
        List<Path> parts = new ArrayList<>();
        List<String> there = AtomicFiles.names(place(upload));
        for (String each : body.texts("part_ids")) {
            if (!each.startsWith("part_") || !there.contains(each)) {
                throw ApiException.badField("part_ids", "the upload has no part '" + each + "'");
            }
            parts.add(place(upload).resolve(each));
        }
        MessageDigest digest = md5();
        try (InputStream joined = new DigestInputStream(new SequenceInputStream(opened(parts)), digest);
                FileStore.Incoming incoming = files.receive(joined, LARGEST)) {
            if (incoming.bytes() != upload.path("bytes").longValue()) {
                throw ApiException.badField("part_ids", "the parts have " + incoming.bytes() + " bytes in total,"
                        + " expected the size declared when the upload was created: " + upload.path("bytes"));
            }
            String found = HexFormat.of().formatHex(digest.digest());
            String expected = body.text("md5").orElse("");
            if (!expected.isEmpty() && !expected.equalsIgnoreCase(found)) {
                throw ApiException.badField("md5", "the parts have the MD5 sum " + found + ", expected " + expected
                        + ": a part was damaged or the order is wrong");
            }
            JsonNode lifetime = upload.path("lifetime");
            upload.set("file", incoming.keep(upload.path("filename").stringValue(),
                    upload.path("purpose").stringValue(),
                    lifetime.isMissingNode() ? OptionalLong.empty() : OptionalLong.of(lifetime.asLong())).json());
        } catch (IOException failure) {
            throw FileStore.noRoom(failure);
        }
        return end(upload, "completed");
    }

    public synchronized ObjectNode cancel(String id) { return end(pending(id), "cancelled"); }

    private ObjectNode end(ObjectNode upload, String status) {
        upload.put("status", status);
        write(upload);
        // what remains is deleted with the folder when the upload expires
        AtomicFiles.childrenIfReadable(place(upload)).stream().filter(part -> !part.endsWith(ABOUT))
                .forEach(FileStore::remove);
        return upload.without("lifetime");
    }

    private static MessageDigest md5() {
        try {
            return MessageDigest.getInstance("MD5"); // clients send MD5 digests
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has MD5", impossible);
        }
    }

    private static Enumeration<InputStream> opened(List<Path> parts) {
        Iterator<Path> each = parts.iterator();
        return new Enumeration<>() {
            @Override public boolean hasMoreElements() { return each.hasNext(); }

            @Override public InputStream nextElement() {
                try {
                    return Files.newInputStream(each.next());
                } catch (IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            }
        };
    }

    private Path place(ObjectNode upload) { return folder.resolve(upload.path("id").stringValue()); }

    private void write(ObjectNode upload) {
        AtomicFiles.replace(place(upload).resolve(ABOUT), JSON.writeValueAsBytes(upload));
    }

    /** Returns an upload that accepts parts. The id is compared with existing folders and never used as a path. */
    private ObjectNode pending(String id) {
        expire();
        String known = AtomicFiles.names(folder).stream().filter(id::equals).findFirst()
                .orElseThrow(() -> FileStore.unknown("upload_id", "upload", id));
        ObjectNode upload = read(known).orElseThrow(() -> FileStore.unknown("upload_id", "upload", id));
        String status = upload.path("status").asString("");
        if (!status.equals("pending")) {
            throw ApiException.badField("upload_id", "the upload " + id + " is " + status + ", expected a pending one");
        }
        return upload;
    }

    private Optional<ObjectNode> read(String id) {
        return TryParse.json(JSON, folder.resolve(id).resolve(ABOUT)).filter(ObjectNode.class::isInstance)
                .map(ObjectNode.class::cast);
    }

    private void expire() {
        long now = clock.instant().getEpochSecond();
        for (String id : AtomicFiles.names(folder)) {
            if (read(id).map(upload -> upload.path("expires_at").asLong(0) <= now).orElse(false)) {
                FileStore.remove(folder.resolve(id));
            }
        }
    }
}
