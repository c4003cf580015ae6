package dev.hone.testkit;

import module java.base;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A hub on this machine that answers as huggingface.co does, for models and data sets: listings, files by revision, large
 * files on a host of their own, tokens with different rights, rate limits, uploads in one or several parts, commits. It
 * can fail on purpose. {@code testing/checks/hub} compares it with the hub's own Python client.
 */
public final class HubServer implements AutoCloseable {
    /** A token that reads and writes everything. */
    public static final String TOKEN = "hf_aTokenForTestsOnly";
    /** A fine-grained token: it writes to repositories that exist, and creates neither repositories nor branches. */
    public static final String FINE_GRAINED_TOKEN = "hf_aFineGrainedTokenForTestsOnly";
    /** A token that only reads. */
    public static final String READ_TOKEN = "hf_aReadTokenForTestsOnly";
    private static final JsonMapper JSON = new JsonMapper();
    private static final Pattern API = Pattern
            .compile("/api/(models|datasets)/(.+?)(?:/(revision|tree|preupload|commit|branch)/([^/]+))?");
    private static final Pattern FILE = Pattern.compile("/(datasets/)?(.+?)/resolve/([^/]+)/(.+)");
    private static final Pattern LARGE = Pattern.compile(".*\\.(safetensors|parquet|bin|gguf)");
    private static final String LFS = "application/vnd.git-lfs+json";
    /** Larger files are not served over plain HTTP. */
    private static final long LARGEST = 50_000_000_000L;

    static { // else each answer waits 40 ms for the acknowledgement of its headers
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private final Map<String, Repository> repositories = new ConcurrentHashMap<>();
    private final HubStorage contents = new HubStorage();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger busy = new AtomicInteger();
    private final AtomicInteger cut = new AtomicInteger();
    private final AtomicInteger changed = new AtomicInteger();
    private final AtomicInteger unanswered = new AtomicInteger();
    private final HttpServer hub;
    private final HttpServer storage;
    private volatile int partSize;
    private volatile int pageSize = 1000;
    private volatile boolean trees = true;
    private volatile long claimed = -1;
    private volatile boolean privateByDefault;
    private volatile String overloaded = "";
    private volatile Duration commitTime = Duration.ZERO;
    private volatile Optional<RateLimit> limit = Optional.empty();

    /** Visibility of a repository. */
    public enum Access {
        ALL, OWNER, GATED
    }

    /** Permissions of a token. */
    private enum Right {
        NONE, READ, WRITE, CREATE;

        static Optional<Right> of(@Nullable String authorization) {
            return authorization == null
                    ? Optional.of(NONE)
                    : Optional.ofNullable(Map.of(TOKEN, CREATE, FINE_GRAINED_TOKEN, WRITE, READ_TOKEN, READ)
                            .get(authorization.replaceFirst("^Bearer ", "")));
        }

        boolean covers(Right needed) { return compareTo(needed) >= 0; }
    }

    /**
     * A repository.
     *
     * @param commits the files of each by their digests
     * @param refs names of commits
     */
    private record Repository(Access access, Map<String, SortedMap<String, String>> commits, Map<String, String> refs,
            JsonNode card) {
        Repository(Access access, JsonNode card) {
            this(access, Collections.synchronizedMap(new LinkedHashMap<>()), new ConcurrentHashMap<>(), card);
        }

        SortedMap<String, String> files(String revision) {
            return commits.getOrDefault(refs.getOrDefault(revision, revision), Collections.emptySortedMap());
        }

        String commit(String revision, Map<String, String> files) {
            SortedMap<String, String> all = new TreeMap<>(files(revision));
            all.putAll(files);
            String commit = HubStorage.hex("SHA-1", commits.size() + revision,
                    new ByteArrayInputStream(all.toString().getBytes(StandardCharsets.UTF_8)));
            commits.put(commit, all);
            refs.put(revision, commit);
            return commit;
        }
    }

    /**
     * After the given number of requests all others are refused for a while, which begins with the first that is
     * refused: so a slow machine does not get more requests through than a fast one.
     *
     * @param ends the time of {@link System#nanoTime} when requests are answered again; empty before one was refused
     */
    private record RateLimit(int requests, Duration window, AtomicReference<Optional<Long>> ends, AtomicInteger used) {
        RateLimit(int requests, Duration window) {
            this(requests, window, new AtomicReference<>(Optional.empty()), new AtomicInteger());
        }

        boolean isOver() { return ends.get().filter(end -> System.nanoTime() - end >= 0).isPresent(); }

        /** Counts a request and returns the remaining number; negative if this request is refused. */
        int use() {
            int left = requests - used.incrementAndGet();
            if (left < 0) { ends.compareAndSet(Optional.empty(), Optional.of(System.nanoTime() + window.toNanos())); }
            return left;
        }

        Map<String, String> headers(int left) {
            long seconds = Math.ceilDiv(ends.get().map(end -> end - System.nanoTime()).orElse(window.toNanos()),
                    1_000_000_000L);
            return Map.of("RateLimit", "\"api\";r=" + left + ";t=" + Math.max(0, seconds), "RateLimit-Policy",
                    "\"fixed window\";\"api\";q=" + requests + ";w=" + window.toSeconds());
        }
    }

    /** @param file the content, in place of {@code body} */
    private record Answer(int status, byte[] body, Optional<Path> file, Map<String, String> headers) {
        Answer(int status, Map<String, String> headers) { this(status, new byte[0], Optional.empty(), headers); }

        static Answer of(JsonNode json) { return of(200, json); }

        static Answer of(int status, JsonNode json) {
            return new Answer(status, JSON.writeValueAsBytes(json), Optional.empty(),
                    Map.of("Content-Type", "application/json"));
        }

        static Answer file(Path content, String tag, Map<String, String> more) {
            Map<String, String> headers = new HashMap<>(more);
            headers.put("ETag", tag);
            return new Answer(200, new byte[0], Optional.of(content), headers);
        }

        /** @param code empty for none */
        static Answer refused(int status, String code, String message) {
            Map<String, String> headers = new HashMap<>(
                    Map.of("X-Error-Message", message, "Content-Type", "application/json"));
            if (!code.isEmpty()) { headers.put("X-Error-Code", code); }
            return new Answer(status, JSON.writeValueAsBytes(JSON.createObjectNode().put("error", message)),
                    Optional.empty(), headers);
        }

        Answer with(Map<String, String> more) {
            Map<String, String> all = new HashMap<>(headers);
            all.putAll(more);
            return new Answer(status, body, file, all);
        }
    }

    private interface Route {
        Answer answer(HttpExchange exchange) throws IOException;
    }

    public HubServer() { this(0); }

    /** @param port on this machine; 0 = a free one */
    public HubServer(int port) {
        hub = server(port, "hub", this::limited);
        storage = server(0, "storage", this::storage);
    }

    /** {@code HubServer PORT FOLDER [PART_BYTES]}: serves the folder's files as the models org/model and org/gated until it is ended. */
    public static void main(String[] args) throws IOException {
        HubServer server = new HubServer(Integer.parseInt(args[0]));
        Runtime.getRuntime().addShutdownHook(new Thread(server::close));
        server.partSize(args.length > 2 ? Integer.parseInt(args[2]) : 0);
        Map<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(Path.of(args[1]))) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(file.getFileName().toString(), Files.readAllBytes(file));
            }
        }
        server.put("models/org/model", Access.ALL, files);
        server.put("models/org/gated", Access.GATED, files);
        System.out.println("ready at " + server.address());
    }

    private HttpServer server(int port, String name, Route route) {
        try {
            HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
            server.createContext("/", handler(name, route));
            server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
            server.start();
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public URI address() { return address(hub); }

    private static URI address(HttpServer server) {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    /** Adds a commit to {@code models/org/name} or {@code datasets/org/name}, which is created if it does not exist. */
    public String put(String repository, Access access, Map<String, byte[]> files) {
        return put(repository, access, files, "{}");
    }

    /** @param card the front matter of its README, as JSON */
    public String put(String repository, Access access, Map<String, byte[]> files, String card) {
        Map<String, String> digests = new TreeMap<>();
        files.forEach((name, content) -> digests.put(name, contents.put(content)));
        return repositories.computeIfAbsent(repository, name -> new Repository(access, JSON.readTree(card)))
                .commit("main", digests);
    }

    /** The most files in the description of a repository, and in a page of its tree. */
    public void pageSize(int files) { pageSize = files; }

    /** Whether the route for the tree of files exists. Some mirrors lack it. */
    public void trees(boolean exist) { trees = exist; }

    /** Deletes a repository. */
    public void remove(String repository) { repositories.remove(repository); }

    /** The newest files of a repository. */
    public Map<String, byte[]> files(String repository) { return files(repository, "main"); }

    public Map<String, byte[]> files(String repository, String revision) {
        Map<String, byte[]> files = new TreeMap<>();
        repository(repository).files(revision).forEach((name, digest) -> files.put(name, contents.read(digest)));
        return files;
    }

    /** How many commits a repository has. */
    public int commits(String repository) { return repository(repository).commits().size(); }

    public boolean isPrivate(String repository) { return repository(repository).access() == Access.OWNER; }

    private Repository repository(String name) { return Objects.requireNonNull(repositories.get(name), name); }

    /** Each request as {@code hub GET /path} or {@code storage GET /path}, with {@code +token} if it has one. */
    public List<String> requests() { return List.copyOf(requests); }

    /** The next requests are answered 503. */
    public void busy(int times) { busy.set(times); }

    /** The next request whose address has these words is answered 503. */
    public void busy(String address) { overloaded = address; }

    /** The next downloads are interrupted after half of their remaining bytes. */
    public void cut(int times) { cut.set(times); }

    /** The next files have one byte changed. */
    public void change(int times) { changed.set(times); }

    /** The size that it names for every large file from now on. */
    public void claim(long bytes) { claimed = bytes; }

    /** Files that are larger are uploaded in parts of this size; 0 = whole. */
    public void partSize(int bytes) { partSize = bytes; }

    /** Whether the organisation makes new repositories private by default. */
    public void privateByDefault(boolean yes) { privateByDefault = yes; }

    /** The next commits are made, but the response is lost: a gateway returns 504. */
    public void loseCommitAnswers(int times) { unanswered.set(times); }

    /** How long a commit takes. */
    public void commitTime(Duration time) { commitTime = time; }

    /** Answers so many requests, 429 to others for the time of a window, and so on. */
    public void limit(int requests, Duration window) { limit = Optional.of(new RateLimit(requests, window)); }

    private static boolean due(AtomicInteger times) { return times.getAndUpdate(left -> Math.max(0, left - 1)) > 0; }

    private HttpHandler handler(String name, Route route) {
        return exchange -> {
            try (exchange) {
                String token = exchange.getRequestHeaders().getFirst("Authorization");
                requests.add(name + " " + exchange.getRequestMethod() + " " + exchange.getRequestURI()
                        + (token == null ? "" : " +token"));
                boolean refused = due(busy) || !overloaded.isEmpty()
                        && exchange.getRequestURI().getPath().contains(overloaded);
                if (refused) { overloaded = ""; }
                send(exchange, refused ? new Answer(503, Map.of()) : route.answer(exchange));
            } catch (RuntimeException broken) {
                broken.printStackTrace();
                throw broken;
            }
        };
    }

    /** Sends an answer, or the part of it that is asked for, with the faults that are due. */
    private void send(HttpExchange exchange, Answer answer) throws IOException {
        answer.headers().forEach(exchange.getResponseHeaders()::set);
        long size = answer.file().isPresent() ? Files.size(answer.file().get()) : answer.body().length;
        if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.getResponseHeaders().set("Content-Length", Long.toString(size));
            exchange.sendResponseHeaders(answer.status(), -1);
            return;
        }
        boolean file = answer.file().isPresent();
        String range = exchange.getRequestHeaders().getFirst("Range");
        long from = file && range != null ? Long.parseLong(range.replaceAll("bytes=(\\d+)-.*", "$1")) : 0;
        if (from > 0) {
            exchange.getResponseHeaders().set("Content-Range", "bytes " + from + "-" + (size - 1) + "/" + size);
        }
        long left = size - from;
        exchange.sendResponseHeaders(from > 0 ? 206 : answer.status(), left == 0 ? -1 : left);
        boolean wrong = file && left > 0 && due(changed);
        boolean whole = !file || left < 2 || !due(cut);
        try (InputStream in = file
                ? Files.newInputStream(answer.file().get())
                : new ByteArrayInputStream(answer.body())) {
            in.skipNBytes(from);
            for (long open = whole ? left : left / 2; open > 0; wrong = false) {
                byte[] block = in.readNBytes((int) Math.min(open, 1 << 20));
                if (wrong) { block[block.length / 2] ^= 1; }
                exchange.getResponseBody().write(block);
                open -= block.length;
            }
        }
        exchange.getResponseBody().flush();
    }

    private Answer limited(HttpExchange exchange) throws IOException {
        Optional<RateLimit> now = limit.map(old -> old.isOver()
                ? new RateLimit(old.requests(), old.window())
                : old);
        limit = now;
        int left = now.map(RateLimit::use).orElse(0);
        Answer answer = left < 0 ? Answer.refused(429, "", "We had to rate limit your IP") : hub(exchange);
        return now.map(each -> answer.with(each.headers(Math.max(0, left)))).orElse(answer);
    }

    private Answer hub(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getRawPath();
        Optional<Right> given = Right.of(exchange.getRequestHeaders().getFirst("Authorization"));
        if (given.isEmpty()) { return Answer.refused(401, "", "Invalid credentials in Authorization header"); }
        Right right = given.get();
        Matcher api = API.matcher(path);
        Matcher file = FILE.matcher(path);
        if (exchange.getRequestMethod().equals("POST")) {
            return post(exchange, path, api, right);
        } else if (path.startsWith("/api/resolve-cache/")) {
            Matcher cached = Pattern.compile("/api/resolve-cache/(.+?)/([0-9a-f]{40})/(.+)").matcher(path);
            return cached.matches()
                    ? small(cached.group(1), cached.group(2), cached.group(3))
                    : Answer.refused(404, "", "Not found");
        } else if (api.matches()) {
            String name = api.group(1) + "/" + api.group(2);
            return visible(name, api.group(4), right, false, (repository, commit) -> "tree".equals(api.group(3))
                    ? tree(repository.files(commit), exchange.getRequestURI())
                    : about(api.group(2), repository, commit));
        } else if (file.matches()) {
            String name = (file.group(1) == null ? "models/" : "datasets/") + file.group(2);
            return visible(name, file.group(3), right, true,
                    (repository, commit) -> resolve(name, commit, repository.files(commit), file.group(4)));
        }
        return Answer.refused(404, "", "Not found");
    }

    private Answer visible(String name, String revision, Right right, boolean content,
            BiFunction<Repository, String, Answer> answer) {
        Repository repository = repositories.get(name);
        boolean known = right.covers(Right.READ);
        if (repository == null || repository.access() == Access.OWNER && !known) {
            return known
                    ? Answer.refused(404, "RepoNotFound", "Repository not found")
                    : Answer.refused(401, "RepoNotFound", "Invalid username or password.");
        } else if (repository.access() == Access.GATED && content && !known) {
            return Answer.refused(401, "GatedRepo", "Access to " + name + " is restricted. You must be authenticated");
        }
        String asked = revision == null ? "main" : URLDecoder.decode(revision, StandardCharsets.UTF_8);
        String commit = repository.refs().getOrDefault(asked, asked);
        return repository.commits().containsKey(commit)
                ? answer.apply(repository, commit)
                : Answer.refused(404, "RevisionNotFound", "Invalid rev id: " + asked);
    }

    private Answer about(String id, Repository repository, String commit) {
        ObjectNode about = JSON.createObjectNode().put("id", id).put("sha", commit)
                .put("private", repository.access() == Access.OWNER).put("downloads", 0).put("likes", 0);
        about.putArray("tags");
        about.set("cardData", repository.card());
        repository.files(commit).keySet().stream().limit(pageSize)
                .forEach(file -> about.withArray("siblings").addObject().put("rfilename", file));
        return Answer.of(about);
    }

    private Answer tree(Map<String, String> files, URI request) {
        if (!trees) { return Answer.refused(404, "", "no such route"); }
        var tree = JSON.createArrayNode();
        files.forEach((name, digest) -> {
            long size = contents.file(digest).toFile().length();
            ObjectNode file = tree.addObject().put("type", "file").put("path", name).put("size", size).put("oid",
                    contents.git(digest));
            if (LARGE.matcher(name).matches()) {
                file.putObject("lfs").put("oid", digest).put("size", size).put("pointerSize", 134);
            }
        });
        Matcher cursor = Pattern.compile("cursor=(\\d+)").matcher(request.toString());
        int first = cursor.find() ? Integer.parseInt(cursor.group(1)) : 0;
        String next = "<" + address() + request.getRawPath() + "?recursive=true&cursor=" + (first + pageSize)
                + ">; rel=\"next\"";
        return Answer.of(JSON.createArrayNode().addAll(tree.valueStream().skip(first).limit(pageSize).toList()))
                .with(first + pageSize < tree.size() ? Map.of("Link", next) : Map.of());
    }

    /** Small files come from the hub itself after one more step, large ones from the storage. */
    private Answer resolve(String name, String commit, Map<String, String> files, String file) {
        String digest = files.get(URLDecoder.decode(file, StandardCharsets.UTF_8));
        if (digest == null) {
            return Answer.refused(404, "EntryNotFound", "Entry not found").with(Map.of("X-Repo-Commit", commit));
        }
        if (!LARGE.matcher(file).matches()) {
            return new Answer(307, Map.of("Location", "/api/resolve-cache/" + name + "/" + commit + "/" + file));
        }
        long size = claimed < 0 ? contents.file(digest).toFile().length() : claimed;
        return new Answer(302, Map.of("Location", address(storage) + "/" + digest, "X-Repo-Commit", commit,
                "X-Linked-Etag", '"' + digest + '"', "X-Linked-Size", Long.toString(size)));
    }

    private Answer small(String name, String commit, String file) {
        String digest = Objects.requireNonNull(
                repository(name).files(commit).get(URLDecoder.decode(file, StandardCharsets.UTF_8)), file);
        return Answer.file(contents.file(digest), '"' + contents.git(digest) + '"', Map.of("X-Repo-Commit", commit));
    }

    private Answer storage(HttpExchange exchange) throws IOException {
        String digest = exchange.getRequestURI().getPath().substring(1);
        Optional<String> part = Optional.ofNullable(exchange.getRequestURI().getQuery());
        if (exchange.getRequestMethod().equals("PUT")) {
            Optional<String> tag = part.isPresent()
                    ? Optional.of(contents.take(digest, Integer.parseInt(part.get()), partSize,
                            exchange.getRequestBody()))
                    : contents.take(digest, exchange.getRequestBody());
            return tag.map(each -> new Answer(200, Map.of("ETag", each))).orElse(new Answer(400, Map.of()));
        } else if (claimed > LARGEST || !contents.has(digest)) {
            return new Answer(claimed > LARGEST ? 400 : 404, Map.of());
        }
        return Answer.file(contents.file(digest), '"' + digest.substring(32) + '"', Map.of());
    }

    /** An array of its JSON lines, so that one reader takes a single value and the lines of a commit. */
    private static JsonNode lines(HttpExchange exchange) throws IOException {
        return JSON.readTree(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8).lines()
                .filter(line -> !line.isBlank()).collect(Collectors.joining(",", "[", "]")));
    }

    private Answer post(HttpExchange exchange, String path, Matcher api, Right right) throws IOException {
        JsonNode lines = lines(exchange);
        JsonNode first = lines.path(0);
        if (path.startsWith("/complete/")) { // the address is a secret itself
            return complete(path.substring("/complete/".length()), first);
        } else if (right == Right.NONE) {
            return Answer.refused(401, "", "Invalid username or password.");
        } else if (path.equals("/api/repos/create")) {
            return create(first, right);
        } else if (path.equals("/api/validate-yaml")) {
            return Answer.of(JSON.createObjectNode());
        } else if (path.equals("/verify")) {
            return contents.has(first.path("oid").asString()) ? Answer.of(first) : Answer.refused(404, "", "Not found");
        }
        boolean batch = path.endsWith(".git/info/lfs/objects/batch");
        String name = batch
                ? (path.startsWith("/datasets/") ? "" : "models") + path.replaceFirst("\\.git/info/.*", "")
                : api.matches() ? api.group(1) + "/" + api.group(2) : "";
        Repository repository = repositories.get(name);
        if (repository == null) {
            return Answer.refused(404, "RepoNotFound", "Repository not found");
        } else if (!right.covers(Right.WRITE)) {
            return Answer.refused(403, "",
                    "Forbidden: pass `create_pr=1` as a query parameter to create a Pull Request");
        } else if (batch) {
            return LFS.equals(exchange.getRequestHeaders().getFirst("Content-Type"))
                    ? batch(first)
                    : Answer.refused(415, "", "Unsupported media type");
        }
        return switch (api.group(3)) {
            case "preupload" -> preupload(first, repository.files(revision(api)));
            case "branch" -> !right.covers(Right.CREATE)
                    ? Answer.refused(403, "", "You don't have the required permissions to create a branch")
                    : repository.refs().putIfAbsent(revision(api), repository.refs().getOrDefault("main", "")) == null
                            ? new Answer(201, Map.of())
                            : Answer.refused(409, "", "Reference already exists");
            default -> committed(repository, api, lines);
        };
    }

    private static String revision(Matcher api) { return URLDecoder.decode(api.group(4), StandardCharsets.UTF_8); }

    private Answer create(JsonNode asked, Right right) {
        String name = asked.path("organization").asString("") + "/" + asked.path("name").asString();
        if (!right.covers(Right.CREATE)) {
            return Answer.refused(403, "", "You don't have the rights to create a model under the namespace \""
                    + asked.path("organization").asString("") + "\"");
        }
        boolean hidden = asked.path("visibility").isMissingNode()
                ? asked.path("private").asBoolean(privateByDefault)
                : asked.path("visibility").asString("").equals("private");
        Repository made = new Repository(hidden ? Access.OWNER : Access.ALL, JSON.createObjectNode());
        made.commit("main", Map.of(".gitattributes", contents.put(new byte[0])));
        boolean isNew = repositories.putIfAbsent(asked.path("type").asString("model") + "s/" + name, made) == null;
        return Answer.of(isNew ? 200 : 409, JSON.createObjectNode().put("url", address() + "/" + name));
    }

    /** Which files are large, and the digests of those that the repository has already. */
    private Answer preupload(JsonNode asked, Map<String, String> there) {
        ObjectNode answer = JSON.createObjectNode();
        asked.path("files").forEach(file -> {
            String path = file.path("path").asString();
            boolean large = LARGE.matcher(path).matches();
            ObjectNode described = answer.withArray("files").addObject().put("path", path)
                    .put("uploadMode", large ? "lfs" : "regular").put("shouldIgnore", false);
            String digest = there.get(path);
            if (digest != null) { // empty files are never large
                boolean whole = large && contents.file(digest).toFile().length() > 0;
                described.put("oid", whole ? digest : contents.git(digest));
            }
        });
        return Answer.of(answer);
    }

    private Answer batch(JsonNode asked) {
        ObjectNode answer = JSON.createObjectNode().put("transfer", partSize > 0 ? "multipart" : "basic");
        asked.path("objects").forEach(object -> {
            String digest = object.path("oid").asString();
            long size = object.path("size").asLong();
            ObjectNode given = answer.withArray("objects").addObject().put("oid", digest).put("size", size);
            if (contents.has(digest)) { return; }
            boolean parts = partSize > 0 && size > partSize;
            ObjectNode actions = given.putObject("actions");
            ObjectNode upload = actions.putObject("upload").put("href",
                    parts ? address() + "/complete/" + digest : address(storage) + "/" + digest);
            ObjectNode header = upload.putObject("header");
            if (parts) { header.put("chunk_size", Integer.toString(partSize)); }
            for (int part = 1; parts && (part - 1L) * partSize < size; part++) {
                header.put("%05d".formatted(part), address(storage) + "/" + digest + "?" + part);
            }
            actions.putObject("verify").put("href", address() + "/verify");
        });
        return Answer.of(answer);
    }

    private Answer complete(String digest, JsonNode asked) throws IOException {
        Map<Integer, String> tags = new HashMap<>();
        asked.path("parts").forEach(part -> tags.put(part.path("partNumber").asInt(), part.path("etag").asString()));
        return contents.complete(digest, tags)
                ? Answer.of(JSON.createObjectNode())
                : Answer.refused(400, "", "One or more of the specified parts could not be found");
    }

    private Answer committed(Repository repository, Matcher api, JsonNode lines) {
        LockSupport.parkNanos(commitTime.toNanos());
        Map<String, String> files = new TreeMap<>();
        for (JsonNode line : lines) {
            JsonNode value = line.path("value");
            switch (line.path("key").asString()) {
                case "file" -> files.put(value.path("path").asString(),
                        contents.put(Base64.getDecoder().decode(value.path("content").asString())));
                case "lfsFile" -> {
                    String digest = value.path("oid").asString();
                    if (!contents.has(digest)) {
                        return Answer.refused(400, "", "LFS object " + digest + " is missing");
                    }
                    files.put(value.path("path").asString(), digest);
                }
                default -> {
                }
            }
        }
        String commit = repository.commit(revision(api), files);
        return due(unanswered)
                ? new Answer(504, Map.of())
                : Answer.of(JSON.createObjectNode().put("success", true).put("commitOid", commit).put("commitUrl",
                        address() + "/" + api.group(2) + "/commit/" + commit));
    }

    @Override public void close() {
        hub.stop(0);
        storage.stop(0);
        contents.close();
    }
}
