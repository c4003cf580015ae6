package dev.hone.tensor.safetensors;

import static dev.hone.tensor.safetensors.SafetensorsException.found;
import static dev.hone.tensor.safetensors.SafetensorsException.quoted;
import static dev.hone.tensor.safetensors.SafetensorsFile.INDEX;
import static dev.hone.tensor.safetensors.SafetensorsFile.JSON;
import static dev.hone.tensor.safetensors.SafetensorsFile.LENGTH_BYTES;
import static dev.hone.tensor.safetensors.SafetensorsFile.LONGEST_HEADER;
import static dev.hone.tensor.safetensors.SafetensorsFile.METADATA;
import static dev.hone.tensor.safetensors.SafetensorsFile.SINGLE;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Sha256;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes safetensors files. Tensors are written in the given order, and each is requested only when it is written. Data
 * goes to a temporary {@code .tmp} file in the same folder, which is synced to disk and then renamed. So the target is
 * always either the complete old file or the complete new one.
 *
 * <p>Format: huggingface.co/docs/safetensors.
 */
public final class SafetensorsWriter {
    /** The metadata that Hugging Face tools expect in a weights file. */
    public static final Map<String, String> PYTORCH = Map.of("format", "pt");
    /** Hugging Face's default size limit for a shard, in bytes of tensors. */
    public static final long DEFAULT_SHARD_BYTES = 5_000_000_000L;
    /** Limit that prevents an overflow when the header size is added. */
    private static final long MOST_BYTES = 1L << 62;

    private SafetensorsWriter() {}

    /**
     * A written file.
     *
     * @param file its path
     * @param bytes its size
     * @param sha256 SHA-256 of its contents, 64 lowercase hexadecimal digits
     */
    public record Written(Path file, long bytes, String sha256) {}

    /** Writes tensors with the metadata {@link #PYTORCH}; see {@link #write(Path, List, Map)}. */
    public static Written write(Path file, List<SafetensorsEntry> entries) { return write(file, entries, PYTORCH); }

    /**
     * Writes tensors to a file. Creates missing folders.
     *
     * @param file the target, replaced if it exists
     * @param entries the tensors, in file order
     * @param metadata entries of {@code __metadata__}, which is omitted if the map is empty
     * @throws SafetensorsException if a name occurs twice, an entry provides the wrong number of bytes, or the disk is
     *     full or read-only; an existing file is then unchanged and the temporary file is deleted
     */
    public static Written write(Path file, List<SafetensorsEntry> entries, Map<String, String> metadata) {
        try (Staged staged = stage(file, entries, metadata, true)) {
            staged.commit();
            return staged.written();
        }
    }

    /**
     * Writes the weights of a model in the Hugging Face layout: {@code model.safetensors} if they fit into one file,
     * otherwise {@code model-00001-of-00003.safetensors} etc. with {@code model.safetensors.index.json}. Only an older
     * index is removed.
     *
     * <p>All files are written to temporary files and synced before the first is renamed, so a full disk does not
     * damage an older model. The index is renamed last. Because several files cannot be renamed atomically, an older
     * index is deleted first: a crash in between leaves shards without an index, which readers reject, instead of a mix
     * of two models.
     *
     * @param folder the model folder, created if missing
     * @param entries the tensors, in file order
     * @param shardBytes maximum bytes of tensors per file; a larger tensor gets a separate file
     * @throws SafetensorsException as {@link #write(Path, List, Map)}, and if the folder contains a model in the other
     *     layout, which readers could load instead of the new one
     */
    public static void writeModel(Path folder, List<SafetensorsEntry> entries, long shardBytes) {
        if (shardBytes <= 0) {
            throw found("a shard size of " + shardBytes, "a positive number of bytes", folder,
                    "The usual size is " + DEFAULT_SHARD_BYTES + ".");
        }
        long total = checkedBytes(folder, entries);
        List<List<SafetensorsEntry>> shards = split(entries, shardBytes);
        String other = shards.size() == 1 ? INDEX : SINGLE;
        if (Files.exists(folder.resolve(other))) {
            throw found("an older " + other,
                    "a folder without one: the new model has "
                            + (shards.size() == 1 ? "one file" : shards.size() + " shards")
                            + ", and readers would load the older one",
                    folder, "Choose another folder, or remove the older model's weights.");
        }
        Staged.requireRoom(folder, total);
        if (shards.size() == 1) {
            try (Staged single = stage(folder.resolve(SINGLE), entries, PYTORCH, false)) {
                single.commit();
                return;
            }
        }
        List<Staged> staged = new ArrayList<>();
        try {
            Map<String, String> places = new LinkedHashMap<>();
            for (List<SafetensorsEntry> shard : shards) {
                String name = String.format(Locale.ROOT, "model-%05d-of-%05d.safetensors", staged.size() + 1,
                        shards.size());
                staged.add(stage(folder.resolve(name), shard, PYTORCH, false));
                shard.forEach(entry -> places.put(entry.name(), name));
            }
            byte[] index = index(places, total);
            Path file = folder.resolve(INDEX);
            staged.add(new Staged(file, index.length, false, out -> out.append(index)));
            removeOlder(file);
            staged.forEach(Staged::commit);
        } finally {
            staged.forEach(Staged::close);
        }
    }

    /** Total size of the tensors. Throws if two have the same name. */
    private static long checkedBytes(Path where, List<SafetensorsEntry> entries) {
        Set<String> seen = new HashSet<>();
        long total = 0;
        for (SafetensorsEntry entry : entries) {
            if (!seen.add(entry.name())) {
                throw found("two tensors to write with the name " + quoted(entry.name()), "every name once", where,
                        "Rename one of them, or leave out the copy of a tied weight.");
            }
            if (entry.bytes() > MOST_BYTES - total) {
                throw found("tensors of more than 2^62 bytes", "fewer", where,
                        "Check the shape of " + quoted(entry.name()) + ".");
            }
            total += entry.bytes();
        }
        return total;
    }

    private static List<List<SafetensorsEntry>> split(List<SafetensorsEntry> entries, long shardBytes) {
        List<List<SafetensorsEntry>> shards = new ArrayList<>(List.of(new ArrayList<>()));
        long size = 0;
        for (SafetensorsEntry entry : entries) {
            if (!shards.getLast().isEmpty() && entry.bytes() > shardBytes - size) {
                shards.add(new ArrayList<>());
                size = 0;
            }
            shards.getLast().add(entry);
            size += entry.bytes();
        }
        return shards;
    }

    /** Writes a complete temporary file that still has to be renamed. */
    private static Staged stage(Path file, List<SafetensorsEntry> entries, Map<String, String> metadata,
            boolean hashes) {
        long bytes = checkedBytes(file, entries);
        byte[] first = header(file, entries, metadata);
        return new Staged(file, first.length + bytes, hashes, staged -> {
            staged.append(first);
            entries.forEach(entry -> lend(entry, staged));
        });
    }

    private static void lend(SafetensorsEntry entry, Staged staged) {
        long end = staged.position + entry.bytes();
        entry.source().lend(piece -> {
            if (piece.byteSize() > end - staged.position) {
                throw disagreement(entry, "more than " + entry.bytes(), staged);
            }
            staged.append(piece);
        });
        if (staged.position != end) {
            throw disagreement(entry, "only " + (entry.bytes() - (end - staged.position)), staged);
        }
    }

    private static SafetensorsException disagreement(SafetensorsEntry entry, String lent, Staged staged) {
        return found(lent + " bytes supplied for tensor " + quoted(entry.name()), entry.bytes() + " bytes for its type"
                + " and shape", staged.file,
                "Pass a contiguous tensor of that type and shape.");
    }

    private static void removeOlder(Path index) {
        try {
            if (Files.deleteIfExists(index)) { AtomicFiles.syncFolder(Staged.folder(index)); }
        } catch (IOException e) {
            throw found("an older index that cannot be replaced (" + e + ")", "a folder to write to", index,
                    "Choose another folder.").because(e);
        }
    }

    /**
     * The header length and the JSON header for tensors stored consecutively, padded so that the data is aligned to 8
     * bytes.
     */
    static byte[] header(Path file, List<SafetensorsEntry> entries, Map<String, String> metadata) {
        ByteArrayOutputStream json = new ByteArrayOutputStream();
        try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), json)) {
            out.writeStartObject();
            if (!metadata.isEmpty()) {
                out.writeName(METADATA).writeStartObject();
                metadata.forEach(out::writeStringProperty);
                out.writeEndObject();
            }
            long begin = 0;
            for (SafetensorsEntry entry : entries) {
                out.writeName(entry.name()).writeStartObject();
                out.writeStringProperty("dtype", entry.dtype().safetensorsName());
                out.writeName("shape").writeArray(entry.shape(), 0, entry.shape().length);
                out.writeName("data_offsets").writeArray(new long[]{begin, begin + entry.bytes()}, 0, 2);
                out.writeEndObject();
                begin += entry.bytes();
            }
            out.writeEndObject();
        }
        int padded = Math.ceilDiv(json.size(), LENGTH_BYTES) * LENGTH_BYTES;
        if (padded > LONGEST_HEADER) {
            throw found("a header of " + padded + " bytes", "at most " + LONGEST_HEADER, file,
                    "Write fewer tensors or less metadata into one file.");
        }
        byte[] bytes = new byte[LENGTH_BYTES + padded];
        ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putLong(padded).put(json.toByteArray());
        Arrays.fill(bytes, LENGTH_BYTES + json.size(), bytes.length, (byte) ' ');
        return bytes;
    }

    /** The index in the Hugging Face format. */
    private static byte[] index(Map<String, String> shards, long totalBytes) {
        Map<String, Object> index = new LinkedHashMap<>();
        index.put("metadata", Map.of("total_size", totalBytes));
        index.put("weight_map", new TreeMap<>(shards));
        return (new JsonMapper().writerWithDefaultPrettyPrinter().writeValueAsString(index) + "\n")
                .getBytes(StandardCharsets.UTF_8);
    }

    /** A synced temporary file. {@link #commit} moves it to the target; closing it without commit deletes it. */
    private static final class Staged implements AutoCloseable {
        private static final int CHUNK = 1 << 20;

        private final Path file;
        private final Path temporary;
        private final long bytes;
        private final FileChannel channel;
        private final Optional<MessageDigest> digest;
        private final byte[] chunk;
        private final Optional<String> sha256;
        private long position;
        private boolean committed;

        /** @param body appends exactly {@code bytes} bytes */
        Staged(Path file, long bytes, boolean hashes, Consumer<Staged> body) {
            this.file = file;
            this.bytes = bytes;
            digest = hashes ? Optional.of(Sha256.newDigest()) : Optional.empty();
            chunk = new byte[(int) Math.min(CHUNK, bytes)];
            Path folder = folder(file);
            requireRoom(folder, bytes);
            // a unique name, so that two writers of the same target do not write into one temporary file
            temporary = folder.resolve(file.getFileName() + "." + UUID.randomUUID() + ".tmp");
            try {
                Files.createDirectories(folder);
                removeAbandoned(folder, file);
                if (Files.isDirectory(file)) {
                    throw found("a folder", "the name of a file to write", file, "Choose another name.");
                }
                channel = FileChannel.open(temporary, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            } catch (IOException e) {
                throw failure(e, Files.isDirectory(folder) ? file : folder, "a folder to write to");
            }
            try {
                body.accept(this);
                sha256 = digest.map(MessageDigest::digest).map(HexFormat.of()::formatHex);
                sync();
            } catch (RuntimeException | Error e) {
                close();
                throw e;
            }
        }

        /** Checks permissions and free space before writing starts. The folder may not exist yet. */
        static void requireRoom(Path folder, long bytes) {
            Path existing = folder.toAbsolutePath();
            while (existing.getParent() != null && !Files.exists(existing)) { existing = existing.getParent(); }
            if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
                throw found(Files.isDirectory(existing) ? "a folder that is not writable" : "a file",
                        "a folder to write to", existing, "Choose a folder that this user may write to.");
            }
            long free = free(existing);
            if (bytes > free) {
                throw found("a disk with " + free + " bytes free", "room for " + bytes + " bytes", folder,
                        "Free some space or choose a folder on another disk.");
            }
        }

        /** Free bytes in a folder; unlimited if the file system does not report them. */
        private static long free(Path folder) {
            try {
                long free = Files.getFileStore(folder).getUsableSpace();
                return free > 0 ? free : Long.MAX_VALUE;
            } catch (IOException e) {
                return Long.MAX_VALUE;
            }
        }

        /**
         * Deletes temporary files that a killed writer of the same target left behind. Files younger than a day may
         * still be in use.
         */
        private static void removeAbandoned(Path folder, Path file) {
            Pattern name = Pattern.compile(Pattern.quote(file.getFileName().toString()) + "\\.[0-9a-f-]{36}\\.tmp");
            Instant yesterday = Instant.now().minus(Duration.ofDays(1));
            try (DirectoryStream<Path> siblings = Files.newDirectoryStream(folder,
                    path -> name.matcher(path.getFileName().toString()).matches())) {
                for (Path sibling : siblings) {
                    if (Files.getLastModifiedTime(sibling).toInstant().isBefore(yesterday)) {
                        Files.deleteIfExists(sibling);
                    }
                }
            } catch (IOException | DirectoryIteratorException ignored) {
                // cleaning up is optional
            }
        }

        static Path folder(Path file) {
            Path parent = file.toAbsolutePath().getParent();
            if (parent == null) { throw found("no file name", "the name of a file to write", file, "Name a file."); }
            return parent;
        }

        void append(byte[] more) { append(MemorySegment.ofArray(more)); }

        /** Appends bytes from any kind of memory. They are copied through an array, which also updates the digest. */
        void append(MemorySegment more) {
            for (long offset = 0; offset < more.byteSize(); offset += chunk.length) {
                int length = (int) Math.min(chunk.length, more.byteSize() - offset);
                MemorySegment.copy(more, offset, MemorySegment.ofArray(chunk), 0, length);
                digest.ifPresent(each -> each.update(chunk, 0, length));
                ByteBuffer buffer = ByteBuffer.wrap(chunk, 0, length);
                try {
                    while (buffer.hasRemaining()) { position += channel.write(buffer); }
                } catch (IOException e) {
                    throw failure(e, file, "room for " + bytes + " bytes, of which " + position + " were written");
                }
            }
        }

        private void sync() {
            if (position != bytes) { throw found(position + " bytes written", bytes + " bytes", file, "Report this."); }
            try {
                channel.force(true);
                channel.close();
            } catch (IOException e) {
                throw failure(e, file, "the " + bytes + " bytes to reach the disk");
            }
        }

        /** Atomically moves the file to the target and replaces an existing one. */
        void commit() {
            try {
                AtomicFiles.rename(temporary, file);
            } catch (IOException e) {
                throw failure(e, file, "a file that can be moved to its final name");
            }
            committed = true;
            AtomicFiles.syncFolder(folder(file));
        }

        Written written() { return new Written(file, bytes, sha256.orElseThrow()); }

        @Override public void close() {
            if (committed) { return; }
            try {
                channel.close();
            } catch (IOException ignored) {
                // the file is deleted anyway
            }
            try {
                Files.deleteIfExists(temporary);
            } catch (IOException ignored) {
                // the original error is more important than a leftover file
            }
        }

        private static SafetensorsException failure(IOException e, Path where, String expected) {
            String message = e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
            String advice = "Free some space or choose another folder.";
            if (e instanceof ClosedByInterruptException) {
                message = "the thread was interrupted";
                advice = "Write it again.";
            } else if (e instanceof AccessDeniedException || e instanceof FileAlreadyExistsException
                    || message.toLowerCase(Locale.ROOT).contains("read-only")) {
                message = e instanceof AccessDeniedException ? "access denied" : message;
                advice = "Choose a folder that this user may write to.";
            }
            return found("a failure to write (" + message + ")", expected, where,
                    advice + " Existing files are unchanged.").because(e);
        }
    }
}
