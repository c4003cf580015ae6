package dev.hone.hub;

import module java.base;
import module java.net.http;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.FileLocks;

/**
 * Fetches files of one commit into the cache, several at once. Interrupted files are resumed.
 *
 * @param folder of the commit's files on the hub
 * @param lines receives a progress line every few seconds
 * @param arrived number of bytes received
 * @param checked number of bytes read again to compute digests
 */
record Download(HubClient client, CachedRepository cached, HubName name, String folder, Path snapshot, boolean links,
        Consumer<String> lines, LongAdder arrived, LongAdder checked) {
    /** Downloads up to this number of bytes are too short for a summary line. */
    private static final long SMALL = 1_000_000;
    /** Larger files are not served over plain HTTP. */
    private static final long LARGEST = 50_000_000_000L;
    private static final int AT_ONCE = 4;
    private static final Duration BETWEEN_LINES = Duration.ofSeconds(5);
    private static final int SILENT_LINES = 12;
    private static final Map<Path, Object> UNDER_WAY = new ConcurrentHashMap<>();

    /**
     * A file as the hub describes it.
     *
     * @param digest SHA-256 of a large file's content, or git's digest of a small one
     * @param size {@link Long#MAX_VALUE} if the hub does not send it
     */
    private record Remote(String file, URI address, String digest, long size) {}

    void fetch(List<String> files) {
        List<Remote> remotes = parallel(files, this::describe);
        List<Remote> missing = remotes.stream()
                .filter(remote -> remote.size() < Long.MAX_VALUE && !Files.exists(cached.blob(remote.digest())))
                .toList();
        missing.stream().filter(remote -> remote.size() > LARGEST).findFirst().ifPresent(this::refuse);
        long bytes = missing.stream().mapToLong(remote -> Math.max(0, remote.size() - size(part(remote)))).sum();
        requireRoom(bytes);
        if (bytes > SMALL) {
            lines.accept("fetching %s (%s) into %s".formatted(name, megabytes(bytes), cached.root()));
        }
        long begun = System.nanoTime();
        Thread caller = Thread.currentThread();
        Thread progress = Thread.startVirtualThread(() -> report(bytes, caller));
        try {
            parallel(remotes, this::take);
        } finally {
            progress.interrupt();
        }
        if (bytes > SMALL) { // otherwise the last line would report a partial download
            long seconds = Math.ceilDiv(System.nanoTime() - begun, 1_000_000_000L);
            lines.accept("%s: all %s fetched and checked in %d s".formatted(name, megabytes(bytes), seconds));
        }
    }

    private void refuse(Remote remote) {
        boolean data = folder.startsWith("datasets/");
        throw new HubException(
                ("%s of %s has %s, and the hub sends files above %s only to its own client: run \"hf download %s%s %s"
                        + " --revision %s\", then repeat this command, which will find the file in the cache")
                        .formatted(remote.file(), name, megabytes(remote.size()), megabytes(LARGEST),
                                name.repository(), data ? " --repo-type dataset" : "", remote.file(),
                                name.revision()));
    }

    /**
     * Prints progress lines, which are also readable in a log file. Interrupts the caller when no more bytes arrive,
     * since the JDK's client would wait forever.
     */
    private void report(long bytes, Thread caller) {
        int silent = 0;
        while (silent < SILENT_LINES) {
            long before = arrived.sum();
            long moved = before + checked.sum();
            try {
                Thread.sleep(BETWEEN_LINES);
            } catch (InterruptedException over) {
                return;
            }
            silent = client.isWaiting() || arrived.sum() + checked.sum() > moved ? 0 : silent + 1;
            if (client.isWaiting()) { continue; }
            long speed = (arrived.sum() - before) / BETWEEN_LINES.toSeconds();
            lines.accept(
                    "%s: %s of %s, %s/s".formatted(name, megabytes(arrived.sum()), megabytes(bytes), megabytes(speed)));
        }
        caller.interrupt();
    }

    static String megabytes(long bytes) { return String.format(Locale.ROOT, "%,.1f MB", bytes / 1e6); }

    private void requireRoom(long bytes) {
        try {
            long free = Files.getFileStore(Files.createDirectories(cached.root().resolve("blobs"))).getUsableSpace();
            if (free < bytes) {
                throw new IOException("no space left: " + megabytes(free) + " free, " + megabytes(bytes)
                        + " still to download");
            }
        } catch (IOException e) {
            throw cached.unusable(e);
        }
    }

    /**
     * Runs the calls in parallel. The first failure cancels the others; their partial files remain and are resumed next
     * time.
     */
    private static <A, B> List<B> parallel(List<A> all, Function<A, B> each) {
        try (ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE, Thread.ofVirtual().factory())) {
            CompletionService<B> running = new ExecutorCompletionService<>(threads);
            List<Future<B>> futures = all.stream().map(one -> running.submit(() -> each.apply(one))).toList();
            try {
                for (int i = 0; i < futures.size(); i++) { running.take().get(); }
                return futures.stream().map(Future::resultNow).toList();
            } catch (ExecutionException failed) {
                if (failed.getCause() instanceof HubException hubFailure) { throw hubFailure; }
                throw new IllegalStateException(failed.getCause());
            } catch (InterruptedException stopped) {
                throw new HubException(
                        "the download from the hub stalled: run the same command again to resume it");
            } finally {
                threads.shutdownNow();
            }
        }
    }

    private Remote describe(String file) {
        URI address = client.at(
                folder + "/" + URLEncoder.encode(file, StandardCharsets.UTF_8).replace("+", "%20").replace("%2F", "/"));
        try {
            HttpHeaders headers = client.retried(() -> client.accepted(
                    client.send(HubClient.request().HEAD(), address, false), name)).headers();
            String digest = headers.firstValue("X-Linked-Etag").or(() -> headers.firstValue("ETag")).orElse("");
            String size = headers.firstValue("X-Linked-Size").isPresent() ? "X-Linked-Size" : "Content-Length";
            return new Remote(file, address, Listing.requireSafe(digest.replaceAll("^W/|\"", "")),
                    headers.firstValueAsLong(size).orElse(Long.MAX_VALUE));
        } catch (IOException e) {
            throw broken(file, e);
        }
    }

    private HubException broken(String file, IOException e) {
        return new HubException(
                "%s of %s could not be downloaded (%s): %s; downloaded data is kept"
                        .formatted(file, name, HubClient.reason(e), client.advice(e)),
                e);
    }

    /**
     * The partial file. Its name differs from the Python client's, which may fetch the same file at the same time and
     * ignores our lock.
     */
    private Path part(Remote remote) { return cached.blob(remote.digest() + ".hone.incomplete"); }

    private static long size(Path file) { return file.toFile().length(); }

    private Remote take(Remote remote) {
        Path blob = cached.blob(remote.digest());
        synchronized (UNDER_WAY.computeIfAbsent(blob, each -> new Object())) {
            try {
                if (!Files.exists(blob)) { arrive(remote, blob); }
                cached.show(blob, snapshot.resolve(remote.file()), links);
                return remote;
            } catch (IOException e) {
                throw cached.unusable(e);
            }
        }
    }

    /** Downloads a file under a lock. Another process that waited for the lock finds the finished file. */
    private void arrive(Remote remote, Path blob) throws IOException {
        Path file = part(remote);
        try (FileChannel part = open(file)) {
            if (lock(part)) {
                fill(remote, part, file, blob);
                return;
            }
        }
        Path own = cached.blob(UUID.randomUUID() + ".hone.incomplete"); // without locks, processes share no file
        try (FileChannel part = open(own)) {
            fill(remote, part, own, blob);
        } finally {
            Files.deleteIfExists(own);
            Files.deleteIfExists(file);
        }
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    /** Locks a file until it is closed; false if the file system has no locks. */
    private static boolean lock(FileChannel file) throws IOException {
        try {
            FileLocks.lock(file);
            return true;
        } catch (IOException failure) {
            if (!file.isOpen()) { throw failure; } // the thread was interrupted
            return false;
        }
    }

    private void fill(Remote remote, FileChannel part, Path file, Path blob) throws IOException {
        for (boolean resumed = part.size() > 0; !Files.exists(blob); resumed = false) {
            try {
                client.retried(() -> receive(remote, part));
            } catch (IOException e) {
                throw broken(remote.file(), e);
            }
            String found = digest(part, remote.digest());
            if (found.equals(remote.digest())) {
                AtomicFiles.rename(file, blob);
                return;
            }
            part.truncate(0);
            if (!resumed) { // after a resumed download, the old part may be wrong: start again
                throw new HubException(
                        ("%s of %s arrived with the digest %s, expected %s: the file was corrupted in transit and"
                                + " has been deleted. Run the same command again; if the error remains, check"
                                + " your proxy")
                                .formatted(remote.file(), name, found, remote.digest()));
            }
        }
        Files.deleteIfExists(file);
    }

    /**
     * Resumes the download of a file, up to the announced size.
     *
     * @throws IOException if the call should be repeated
     */
    private long receive(Remote remote, FileChannel part) throws IOException {
        boolean known = remote.size() < Long.MAX_VALUE;
        long had = known && part.size() <= remote.size() ? part.size() : 0;
        if (had == remote.size()) { return had; }
        HttpRequest.Builder request = HubClient.request().GET();
        if (had > 0) { request.setHeader("Range", "bytes=" + had + "-"); }
        HttpResponse<InputStream> answer = client.accepted(client.send(request, remote.address(), true), name);
        long there = answer.statusCode() == 206 ? had : 0;
        part.truncate(there).position(there);
        try (InputStream in = answer.body()) {
            byte[] buffer = new byte[1 << 17];
            while (there < remote.size()) {
                int n = in.read(buffer, 0, (int) Math.min(buffer.length, remote.size() - there));
                if (n < 0) { break; }
                write(part, ByteBuffer.wrap(buffer, 0, n));
                arrived.add(n);
                there += n;
            }
        }
        if (known && there < remote.size()) {
            throw new IOException("only " + there + " of " + remote.size() + " bytes were received");
        }
        return there;
    }

    private void write(FileChannel part, ByteBuffer bytes) {
        try {
            while (bytes.hasRemaining()) { part.write(bytes); }
        } catch (IOException disk) {
            throw cached.unusable(disk);
        }
    }

    /**
     * Computes the digest of a downloaded file in the hub's format: SHA-256 or SHA-1 of the content, or git's SHA-1
     * with the length in front. If the expected value is not a digest, as with some mirrors, the file is accepted
     * unchecked. It reads through the locked channel, because closing another one would release the lock.
     */
    private String digest(FileChannel file, String expected) throws IOException {
        if (!expected.matches("[0-9a-f]{40}|[0-9a-f]{64}")) { return expected; }
        String algorithm = expected.length() == 40 ? "SHA-1" : "SHA-256";
        String plain = digest(file, algorithm, "", checked);
        return plain.equals(expected) ? plain : digest(file, algorithm, "blob " + file.size() + "\0", checked);
    }

    /** @param before is hashed before the content; {@code read} counts the bytes read */
    static String digest(Path file, String algorithm, String before, LongAdder read) throws IOException {
        try (FileChannel content = FileChannel.open(file)) {
            return digest(content, algorithm, before, read);
        }
    }

    private static String digest(FileChannel file, String algorithm, String before, LongAdder read) throws IOException {
        try {
            MessageDigest digest = MessageDigest.getInstance(algorithm);
            digest.update(before.getBytes(StandardCharsets.UTF_8));
            ByteBuffer buffer = ByteBuffer.allocate(1 << 17);
            file.position(0);
            for (int n; (n = file.read(buffer.clear())) >= 0;) {
                digest.update(buffer.flip());
                read.add(n);
            }
            return HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
