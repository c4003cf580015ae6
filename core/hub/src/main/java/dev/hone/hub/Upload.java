package dev.hone.hub;

import module java.base;
import module java.net.http;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Pushes the files of a folder to a model's repository as one commit. The hub decides which files are large; these are
 * sent separately before the commit refers to them. Files that the repository already has are skipped, so a push can be
 * repeated.
 */
final class Upload {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int SAMPLE = 512;
    private static final int PIECE = 1 << 20;
    /** Number of files in one request about upload modes. */
    private static final int MANY = 100;
    /** Commits of many or large files take minutes. */
    private static final Duration COMMIT_TIME = Duration.ofMinutes(20);
    /** Number of checks for a commit whose answer was lost. */
    private static final int LOOKS = 30;
    private static final String LFS = "application/vnd.git-lfs+json";

    private final HubClient client;
    private final HubName name;
    private final Consumer<String> lines;
    private final Duration look;
    private final String api;
    private final String revision;

    /** @param look time between two checks for a commit whose answer was lost */
    Upload(HubClient client, HubName name, Consumer<String> lines, Duration look) {
        this.client = client;
        this.name = name;
        this.lines = lines;
        this.look = look;
        this.api = "api/models/" + name.repository();
        this.revision = URLEncoder.encode(name.revision(), StandardCharsets.UTF_8);
    }

    /**
     * Pushes files.
     *
     * @param files by their names in the repository
     * @param hidden whether the repository must be private
     * @return the address of the commit
     */
    String push(Map<String, Path> files, boolean hidden, String message) throws IOException {
        findOrCreate(hidden);
        StringBuilder commit = new StringBuilder();
        for (Remote remote : remotes(files)) {
            Path file = Objects.requireNonNull(files.get(remote.path()), remote.path());
            String digest = remote.digest(file);
            if (remote.has(digest)) { continue; }
            ObjectNode value = JSON.createObjectNode().put("path", remote.path());
            if (remote.large()) {
                large(file, digest, Files.size(file));
                commit.append(line("lfsFile",
                        value.put("algo", "sha256").put("oid", digest).put("size", Files.size(file))));
            } else {
                commit.append(line("file", value.put("encoding", "base64").put("content",
                        Base64.getEncoder().encodeToString(Files.readAllBytes(file)))));
            }
        }
        if (commit.isEmpty()) {
            lines.accept(name + " already has all of these files");
            return head();
        }
        return commit(line("header", JSON.createObjectNode().put("summary", message)) + commit, files);
    }

    /**
     * Creates the repository if it does not exist. Checks first, since many tokens may write to a repository but not
     * create one.
     */
    private void findOrCreate(boolean hidden) throws IOException {
        Optional<JsonNode> repository = find(api);
        if (repository.isEmpty()) {
            String[] words = name.repository().split("/");
            ObjectNode asked = JSON.createObjectNode().put("type", "model").put("organization", words[0]).put("name",
                    words[1]).put("private", hidden);
            post("api/repos/create", asked);
        } else if (hidden && !repository.get().path("private").asBoolean(true)) {
            throw new HubException(
                    "%s exists and is public, expected a private repository: make it private in its settings at %s, or publish the files with --private=false"
                            .formatted(name.repository(), client.at(name.repository() + "/settings")));
        }
        if (!name.revision().equals(HubName.MAIN) && find(api + "/revision/" + revision).isEmpty()) {
            post(api + "/branch/" + revision, JSON.createObjectNode());
        }
    }

    private Optional<JsonNode> find(String path) throws IOException {
        HttpResponse<InputStream> answer = client
                .retried(() -> client.send(HubClient.request().GET(), client.at(path), false));
        if (answer.statusCode() == 404) {
            answer.body().close();
            return Optional.empty();
        }
        try (InputStream body = client.accepted(answer, name).body()) {
            return Optional.of(JSON.readTree(body.readAllBytes()));
        }
    }

    /**
     * The state of a file in the repository.
     *
     * @param large whether its content is sent before the commit
     * @param there digest of the repository's current content; empty if the file is new
     */
    private record Remote(String path, boolean large, String there) {
        /** Computes the SHA-256 digest of a large file, or git's blob digest of another file. */
        String digest(Path file) throws IOException {
            return large
                    ? Download.digest(file, "SHA-256", "", new LongAdder())
                    : Download.digest(file, there.length() == 64 ? "SHA-256" : "SHA-1",
                            "blob " + Files.size(file) + "\0", new LongAdder());
        }

        boolean has(String digest) { return digest.equals(there); }
    }

    /** Requests the upload mode of each file. Skips files that the repository ignores. */
    private List<Remote> remotes(Map<String, Path> files) throws IOException {
        List<Remote> remotes = new ArrayList<>();
        List<String> names = List.copyOf(files.keySet());
        for (int from = 0; from < names.size(); from += MANY) {
            ObjectNode asked = JSON.createObjectNode();
            for (String each : names.subList(from, Math.min(names.size(), from + MANY))) {
                Path file = Objects.requireNonNull(files.get(each));
                asked.withArray("files").addObject().put("path", each).put("size", Files.size(file)).put("sample",
                        Base64.getEncoder().encodeToString(read(file, 0, SAMPLE)));
            }
            for (JsonNode file : post(api + "/preupload/" + revision, asked).path("files")) {
                String path = file.path("path").asString("");
                if (file.path("shouldIgnore").asBoolean(false) || !files.containsKey(path)) { continue; }
                boolean large = "lfs".equals(file.path("uploadMode").asString("")) // LFS accepts no empty files
                        && Files.size(Objects.requireNonNull(files.get(path))) > 0;
                remotes.add(new Remote(path, large, file.path("oid").asString("")));
            }
        }
        return remotes;
    }

    private static String line(String key, ObjectNode value) {
        return JSON.createObjectNode().put("key", key).set("value", value) + "\n";
    }

    /** Returns the address of the newest commit. */
    private String head() throws IOException {
        String commit = client.json(HubClient.request().GET(), client.at(api + "/revision/" + revision), name)
                .path("sha").asString("");
        return client.at(name.repository() + "/commit/" + commit).toString();
    }

    /**
     * Sends a commit once, since the hub would execute a repeated request twice. If the answer is lost, checks the
     * repository's files to see whether the commit succeeded.
     */
    private String commit(String commit, Map<String, Path> files) throws IOException {
        HttpRequest.Builder request = HubClient.request().timeout(COMMIT_TIME)
                .setHeader("Content-Type", "application/x-ndjson").POST(HttpRequest.BodyPublishers.ofString(commit));
        Optional<JsonNode> answer = client.retried(() -> {
            try {
                return Optional.of(client.jsonOnce(request, client.at(api + "/commit/" + revision), name));
            } catch (ConnectException | HttpConnectTimeoutException | InterruptedIOException notMade) {
                throw notMade;
            } catch (HubClient.RateLimitException limit) {
                if (limit.isRefusal()) { throw limit; }
                return Optional.empty();
            } catch (IOException lost) {
                return Optional.empty();
            }
        });
        if (answer.isPresent()) { return answer.get().path("commitUrl").asString(""); }
        lines.accept("the response to the commit was lost; checking whether the commit was made");
        for (Duration waited = Duration.ZERO; waited.compareTo(look.multipliedBy(LOOKS)) < 0; waited = waited
                .plus(look)) {
            if (isThere(files)) { return head(); }
            HubClient.sleep(look);
        }
        throw new HubException(
                ("the hub did not confirm the commit, and %s does not have all files yet: run the same command again"
                        + " to send the missing files")
                        .formatted(name));
    }

    private boolean isThere(Map<String, Path> files) throws IOException {
        for (Remote remote : remotes(files)) {
            if (!remote.has(remote.digest(Objects.requireNonNull(files.get(remote.path()))))) { return false; }
        }
        return true;
    }

    private JsonNode post(String path, ObjectNode body) throws IOException {
        return post(client.at(path), body, "application/json");
    }

    private JsonNode post(URI address, ObjectNode body, String type) throws IOException {
        return client.json(HubClient.request().setHeader("Content-Type", type).setHeader("Accept", type)
                .POST(HttpRequest.BodyPublishers.ofString(body.toString())), address, name);
    }

    /** Sends a file unless the hub already has its content. */
    private void large(Path file, String digest, long size) throws IOException {
        ObjectNode asked = JSON.createObjectNode().put("operation", "upload").put("hash_algo", "sha256");
        asked.putObject("ref").put("name", name.revision());
        asked.withArray("transfers").add("basic").add("multipart");
        asked.withArray("objects").addObject().put("oid", digest).put("size", size);
        JsonNode answer = post(client.at(name.repository() + ".git/info/lfs/objects/batch"), asked, LFS)
                .path("objects").path(0);
        JsonNode upload = answer.path("actions").path("upload");
        if (answer.has("error") || upload.isMissingNode() && answer.has("actions")) {
            throw refused(file, answer.path("error").path("message")
                    .asString("it asks for a transfer method other than basic or multipart"));
        } else if (upload.isMissingNode()) { return; }
        lines.accept("pushing " + file.getFileName() + ", " + Download.megabytes(size));
        URI address = client.mirrored(upload.path("href").asString(""));
        long part = upload.path("header").path("chunk_size").asLong(0);
        if (part == 0) {
            put(address, file, 0, size);
        } else {
            ObjectNode parts = JSON.createObjectNode().put("oid", digest);
            int number = 0;
            for (URI to : parts(upload.path("header"), file, Math.ceilDiv(size, part))) {
                parts.withArray("parts").addObject().put("partNumber", number + 1).put("etag",
                        put(to, file, number * part, Math.min(size, (number + 1) * part)));
                number++;
            }
            post(address, parts, LFS);
        }
        String verify = answer.path("actions").path("verify").path("href").asString("");
        if (!verify.isEmpty()) {
            post(client.mirrored(verify), JSON.createObjectNode().put("oid", digest).put("size", size),
                    "application/json");
        }
    }

    /** Returns the upload addresses of a file's parts in order. The answer numbers them as 00001, 00002 … */
    private static Collection<URI> parts(JsonNode header, Path file, long expected) {
        SortedMap<Integer, URI> parts = new TreeMap<>();
        header.propertyStream().filter(each -> each.getKey().matches("\\d{1,9}")).forEach(
                each -> parts.put(Integer.parseInt(each.getKey()), URI.create(each.getValue().asString(""))));
        if (parts.size() == expected) { return parts.values(); }
        throw refused(file, "it names " + parts.size() + " parts, expected " + expected);
    }

    private static HubException refused(Path file, String reason) {
        return new HubException(
                "the hub does not accept " + file + " (" + reason + "): push it with the hub's own client, hf upload");
    }

    /**
     * Sends a part of a file. The request has a fixed length, since the storage accepts no stream of unknown length.
     *
     * @return the tag that the storage returns
     */
    private String put(URI address, Path file, long from, long to) throws IOException {
        HttpRequest.BodyPublisher pieces = HttpRequest.BodyPublishers.ofByteArrays(() -> LongStream
                .iterate(from, at -> at < to, at -> at + PIECE)
                .mapToObj(at -> read(file, at, (int) Math.min(PIECE, to - at)))
                .iterator());
        HttpRequest.Builder request = HubClient.request().timeout(Duration.ofDays(1))
                .PUT(HttpRequest.BodyPublishers.fromPublisher(pieces, to - from));
        return client.retried(() -> {
            HttpResponse<InputStream> answer = client.accepted(client.send(request, address, true), name);
            answer.body().close();
            return answer.headers().firstValue("ETag").orElse("");
        });
    }

    private static byte[] read(Path file, long from, int most) {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(from);
            return in.readNBytes(most);
        } catch (IOException e) {
            throw new UncheckedIOException(file + " cannot be read (" + e + ")", e);
        }
    }
}
