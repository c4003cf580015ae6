package dev.hone.hub;

import module java.base;
import module java.net.http;
import dev.hone.config.Described;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Internal;
import dev.hone.config.Setting;
import dev.hone.config.io.JsonNodes;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds models and data sets by their Hugging Face names: {@code org/name}, {@code org/name@revision},
 * {@code org/name:split}. The required files are fetched once, into the cache of the hub's Python client. The client's
 * variables apply ({@code HF_HOME}, {@code HF_TOKEN}, {@code HF_HUB_OFFLINE} …), also as system properties.
 */
public final class Hub {
    private static final String CONFIG = "config.json";
    private static final String README = "README.md";
    /** The number of chosen data files that a message names. */
    private static final int SHOWN = 4;
    private static final Pattern CACHED = Pattern.compile("(?<![^\\s\"'(=\\[])[^\\s\"'(=\\[]*?(?:models|datasets)--"
            + "([\\w.-]+?)--([\\w.-]+)[/\\\\]snapshots[/\\\\][0-9a-f]{40}");
    /** A name with options stores its files as one glob. */
    private static final Pattern SEVERAL = Pattern.compile("([^{]*)\\{(.*)}");
    private static final Map<String, Path> MODELS = new ConcurrentHashMap<>();

    private final Supplier<HubSettings> settings;
    private final Duration pause;
    private final Consumer<String> lines;
    private final Consumer<Path> usable;
    private final UnaryOperator<Path> opened;
    private final BiFunction<HubName, Listing, List<String>> dataChoice;

    /** @param settings are read at the first hub name, since most commands use local files */
    Hub(Supplier<HubSettings> settings, Duration pause, Consumer<String> lines) {
        this(settings, pause, lines, folder -> {}, UnaryOperator.identity(),
                (name, listing) -> Selection.of(Setting.Names.DATASET, name, listing));
    }

    private Hub(Supplier<HubSettings> settings, Duration pause, Consumer<String> lines, Consumer<Path> usable,
            UnaryOperator<Path> opened, BiFunction<HubName, Listing, List<String>> dataChoice) {
        this.settings = settings;
        this.pause = pause;
        this.lines = lines;
        this.usable = usable;
        this.opened = opened;
        this.dataChoice = dataChoice;
    }

    /**
     * Returns a hub that passes a model's folder to {@code first} as soon as {@code config.json} has arrived. By
     * throwing, {@code first} rejects a model before gigabytes of weights are fetched.
     */
    public Hub looking(Consumer<Path> first) { return new Hub(settings, pause, lines, first, opened, dataChoice); }

    /** Returns a hub that converts each existing model path to a folder with this function. */
    public Hub opening(UnaryOperator<Path> folder) {
        return new Hub(settings, pause, lines, usable, folder, dataChoice);
    }

    /**
     * Returns a hub that keeps the data files of a resumed run, as long as their data set has them.
     *
     * @param stored for each name in the run's command, the setting with its files as {@code org/name@commit:file}
     */
    @Internal
    public Hub resuming(Map<String, Object> stored) {
        return new Hub(settings, pause, lines, usable, opened, (name, listing) -> {
            List<String> files = stored.entrySet().stream()
                    .filter(each -> HubName.of(Described.of(each.getKey()).name()).equals(Optional.of(name))).limit(1)
                    .flatMap(each -> filesIn(each.getValue(), name)).toList();
            return !files.isEmpty() && listing.files().containsAll(files) ? files : dataChoice.apply(name, listing);
        });
    }

    private static Stream<String> filesIn(Object setting, HubName name) {
        return (setting instanceof List<?> many ? many.stream() : Stream.of(setting)).map(String::valueOf)
                .filter(text -> text.startsWith(name.repository() + "@"))
                .map(text -> Described.of(text.substring(text.indexOf(':') + 1)).name()).flatMap(part -> {
                    Matcher glob = SEVERAL.matcher(part);
                    return glob.matches()
                            ? Stream.of(glob.group(2).split(",")).map(glob.group(1)::concat)
                            : Stream.of(part);
                });
    }

    /**
     * Returns the hub that the environment of this process describes.
     *
     * @param lines receives messages about downloads
     */
    public static Hub here(Consumer<String> lines) {
        return new Hub(() -> HubSettings.here(false), Duration.ofSeconds(1),
                (Notices) notice -> (notice.isWarning() ? notice : Notice.info("hone: " + notice.text()))
                        .sendTo(lines));
    }

    /**
     * Returns the folder of a local model or of a model on the hub. A name refers to the same commit until the process
     * ends, unless its folder is deleted.
     */
    public static Path model(String name) {
        return MODELS.compute(name, (same, known) -> known != null && Files.exists(known)
                ? known
                : Path.of(here(Log.NOTICES).places(Setting.Names.MODEL, same).getFirst()));
    }

    /** Returns the folder or the file of a model if the cache has it. It does not ask the hub. */
    @Internal
    public static Optional<Path> cached(String model) {
        return HubName.of(model).filter(name -> !name.isWord()).flatMap(name -> {
            CachedRepository cached = CachedRepository.of(HubSettings.here(false), Setting.Names.MODEL,
                    name.repository());
            return cached.kept(name.revision()).map(listing -> cached.snapshot(listing.commit()).resolve(name.part()));
        }).filter(Files::exists);
    }

    /** Returns the cache folder for the files of the hub. */
    public static Path cache() { return HubSettings.cacheFolder(); }

    /** Returns the cache folder for files that Hone derives from models, next to the cache of the hub's files. */
    public static Path made() { return cache().resolveSibling("hone"); }

    /** Returns the files of a data set, given as a path or as a name on the hub. */
    public static List<String> data(String name) { return here(Log.NOTICES).places(Setting.Names.DATASET, name); }

    /**
     * Returns the hub name of a cached folder or file: {@code org/name}, its commit as revision, and the file of a data
     * set. Empty for all other paths.
     */
    public static Optional<HubName> nameOf(Path path) { return CachedRepository.nameOf(path); }

    /**
     * Puts the files of a folder into a model's repository, as one commit. Creates the repository if it does not exist.
     *
     * @param name {@code org/name}, or {@code org/name@branch}
     * @param hidden whether the repository must be private. Otherwise a new one is public.
     * @return the address of the commit
     */
    public static String push(Path folder, String name, boolean hidden, String message, Consumer<String> lines) {
        HubSettings settings = HubSettings.here(true);
        HubName to = HubName.of(name).filter(given -> !given.isWord() && given.part().isEmpty())
                .orElseThrow(() -> new HubException(
                        ("\"%s\" is not a name on the hub, expected org/name: put the account or organisation before"
                                + " the name")
                                .formatted(name)));
        if (settings.offline() || settings.tokenFor(settings.endpoint()).isEmpty()) {
            throw new HubException(settings.offline()
                    ? "HF_HUB_OFFLINE is set, but this command needs the hub: unset it"
                    : ("there is no token for %s, expected one with write access (tokens are not sent over unencrypted"
                            + " connections): create one at %1$s/settings/tokens and set HF_TOKEN")
                            .formatted(settings.endpoint()));
        }
        HubClient client = new HubClient(settings, Duration.ofSeconds(1), lines);
        try (Stream<Path> all = Files.walk(folder)) {
            Map<String, Path> files = new TreeMap<>();
            all.filter(Files::isRegularFile).forEach(
                    file -> files.put(folder.relativize(file).toString().replace('\\', '/'), file));
            files.keySet().removeIf(file -> file.startsWith(".") || file.contains("/."));
            return new Upload(client, to, lines, Duration.ofSeconds(10)).push(files, hidden, message);
        } catch (IOException e) {
            throw new HubException(
                    "%s was not pushed to %s (%s): %s; large files that were already uploaded are not sent again"
                            .formatted(folder, to, HubClient.reason(e), client.advice(e)),
                    e);
        }
    }

    /** Whether a text has the form {@code org/name}. Ignores local files and folders. */
    public static boolean isName(String text) {
        return HubName.of(text).filter(name -> !name.isWord()).isPresent();
    }

    /**
     * Replaces a cache path by its hub name (see {@link #nameOf}), which is also valid on other machines. Returns other
     * paths unchanged.
     */
    public static String named(String path) {
        return path.contains("snapshots") ? nameOf(Path.of(path)).map(HubName::toString).orElse(path) : path;
    }

    /** Replaces the cache paths in a message by {@code org/name}, or by {@code org/name/FILE}. */
    public static String withNames(String text) {
        return text.contains("snapshots") ? CACHED.matcher(text).replaceAll("$1/$2") : text;
    }

    /** Replaces cache paths in these settings by hub names. */
    public static Map<String, Object> named(Map<String, Object> settings) {
        Map<String, Object> named = new LinkedHashMap<>(settings);
        UnaryOperator<Object> name = value -> value instanceof String text ? named(text) : value;
        named.replaceAll(
                (key, value) -> value instanceof List<?> many ? many.stream().map(name).toList() : name.apply(value));
        return named;
    }

    /** Fetches the models and data sets that the settings name, and replaces the names by local paths. */
    public Config resolve(Config config) { return config.map(this::resolve); }

    /** Like {@link #resolve(Config)}, but leaves the models as they are. */
    @Internal
    public Config resolveData(Config config) {
        return config.map(settings -> ConfigReader.renamed(settings,
                (kind, name) -> kind == Setting.Names.DATASET ? places(kind, name) : List.of(name)));
    }

    /** Whether a text can be a name on the hub, and is not a local file or folder. */
    @Internal
    public static boolean isRemote(String given) {
        return HubName.of(given.replace('\\', '/')).isPresent() && !new File(given).exists(); // Windows has no Path for name:split
    }

    public <R extends Record> R resolve(R settings) { return ConfigReader.renamed(settings, this::places); }

    /** The folder of a local model or of a model on the hub. */
    @Internal
    public Path folder(String model) { return Path.of(places(Setting.Names.MODEL, model).getFirst()); }

    private List<String> places(Setting.Names wanted, String given) {
        if (wanted == Setting.Names.DATASET && given.startsWith(BuiltInData.PREFIX)) {
            return List.of(
                    BuiltInData.file(given, settings.get().cache().resolveSibling("hone").resolve("data")).toString());
        }
        Optional<HubName> name = HubName.of(given.replace('\\', '/'));
        UnaryOperator<String> place = wanted == Setting.Names.DATASET
                ? UnaryOperator.identity()
                : path -> opened.apply(Path.of(path)).toString();
        if (name.isEmpty() || !isRemote(given)) { return List.of(place.apply(given)); }
        try {
            return fetch(wanted, name.get()).stream().map(path -> place.apply(path.toString())).toList();
        } catch (HubException none) {
            if (name.get().isWord() && none.isMissing()) { return List.of(given); } // the reader explains the format
            throw none;
        }
    }

    /** Fetches a model or data set. Returns the model's folder, the data set's files, or the requested GGUF file. */
    List<Path> fetch(Setting.Names wanted, HubName name) {
        boolean data = wanted == Setting.Names.DATASET;
        HubSettings settings = this.settings.get();
        HubClient client = new HubClient(settings, pause, lines);
        CachedRepository cached = CachedRepository.of(settings, wanted, name.repository());
        Listing listing = listing(settings, client, cached, name, data ? "datasets/" : "models/");
        Path snapshot = cached.snapshot(listing.commit());
        String folder = (data ? "datasets/" : "") + name.repository() + "/resolve/" + listing.commit();
        Download download = new Download(client, cached, name, folder, snapshot, settings.links(), lines,
                new LongAdder(), new LongAdder());
        if (data) { return dataFiles(listing, settings, download); }
        List<String> files = Selection.of(wanted, name, listing);
        if (wanted == Setting.Names.MODEL && files.contains(CONFIG) && !Files.exists(snapshot.resolve(CONFIG))) {
            fetch(Stream.of(CONFIG, "hf_quant_config.json").filter(files::contains).toList(), settings, download);
            usable.accept(snapshot);
        }
        Optional<String> index = files.stream().filter(file -> file.endsWith(Selection.INDEX)).findFirst();
        if (index.isPresent()) {
            fetch(List.of(index.get()), settings, download);
            files = Selection.withShards(files, name, listing, snapshot.resolve(index.get()));
        }
        fetchModel(files, settings, download);
        if (name.part().isEmpty()) { return List.of(snapshot); }
        // the first part of a split file represents all
        return files.stream().limit(wanted == Setting.Names.MODEL ? 1 : files.size()).map(snapshot::resolve).toList();
    }

    /** The files of sentence-transformers say how a model reads texts, so a cached copy without them is refused. */
    private void fetchModel(List<String> files, HubSettings settings, Download download) {
        boolean cached = files.stream()
                .allMatch(file -> Selection.isOfSentenceModel(file) || Files.exists(download.snapshot().resolve(file)));
        try {
            fetch(files, settings, download);
        } catch (HubException missing) {
            if (!cached) { throw missing; }
            throw new HubException(
                    missing.getMessage() + ". Without the files of sentence-transformers, the model can give"
                            + " wrong scores. To use it without them, give the folder " + download.snapshot(),
                    missing);
        }
    }

    private List<Path> dataFiles(Listing listing, HubSettings settings, Download download) {
        HubName name = download.name();
        boolean oneFile = listing.files().contains(name.part());
        Path readme = download.snapshot().resolve(README);
        // The hub sends the card with the list. Some mirrors and the caches of other clients have only the README.
        boolean readsCard = !oneFile && listing.card().isEmpty() && listing.files().contains(README)
                && (!settings.offline() || Files.exists(readme));
        if (readsCard) { fetch(List.of(README), settings, download); }
        List<String> files = dataChoice.apply(name, readsCard ? listing.withCard(readme) : listing);
        if (!oneFile) {
            lines.accept(name + " is " + files.stream().limit(SHOWN).collect(Collectors.joining(", "))
                    + (files.size() > SHOWN ? " and " + (files.size() - SHOWN) + " more files" : ""));
        }
        fetch(files, settings, download);
        return files.stream().map(download.snapshot()::resolve).toList();
    }

    /** Fetches the files that are missing in the cache. */
    private static void fetch(List<String> files, HubSettings settings, Download download) {
        List<String> missing = files.stream().filter(file -> !Files.exists(download.snapshot().resolve(file))).toList();
        if (!missing.isEmpty() && settings.offline()) {
            throw new HubException(
                    ("the cache %s lacks %s of %s, and HF_HUB_OFFLINE is set: unset it once to download the missing"
                            + " files")
                            .formatted(download.cached().root(), String.join(", ", missing), download.name()));
        } else if (!missing.isEmpty()) { download.fetch(missing); }
    }

    /**
     * Requests the file list from the hub, unless the revision is a cached commit. If the hub refuses or is
     * unreachable, returns the cached list.
     */
    private Listing listing(HubSettings settings, HubClient client, CachedRepository cached, HubName name,
            String kind) {
        Optional<Listing> kept = cached.kept(name.revision());
        if (settings.offline()) {
            return kept.orElseThrow(() -> new HubException(
                    ("there is no folder %s here and no copy in the cache %s, and HF_HUB_OFFLINE is set: unset it, or"
                            + " give a folder")
                            .formatted(name, cached.root()),
                    true));
        }
        if (kept.filter(listing -> listing.commit().equals(name.revision())).isPresent()) { return kept.get(); }
        String revision = name.revision().equals(HubName.MAIN)
                ? ""
                : "/revision/" + URLEncoder.encode(name.revision(), StandardCharsets.UTF_8);
        HttpRequest.Builder request = HubClient.request().GET();
        URI address = client.at("api/" + kind + name.repository() + revision);
        try {
            JsonNode answer = kept.isPresent()
                    ? client.jsonSoon(request, address, name)
                    : client.json(request, address, name);
            if (Listing.of(answer).mayLackFiles()) { complete(JsonNodes.object(answer), client, name, kind); }
            return cached.keep(name.revision(), answer);
        } catch (HubException refused) {
            kept.ifPresent(listing -> lines.accept(refused.getMessage() + ". Using the cached copy of " + name));
            return kept.orElseThrow(() -> refused);
        } catch (IOException unreachable) {
            String why = settings.endpoint().getHost() + " cannot be reached (" + HubClient.reason(unreachable) + ")";
            kept.ifPresent(listing -> lines.accept(why + "; using the cached copy of " + name));
            return kept.orElseThrow(() -> new HubException(
                    "there is no folder %s here, and %s: %s, or give a folder".formatted(name, why,
                            client.advice(unreachable)),
                    true));
        }
    }

    /** Replaces the files in the description of a repository by those of its tree. */
    private void complete(ObjectNode answer, HubClient client, HubName name, String kind) throws IOException {
        URI tree = client
                .at("api/" + kind + name.repository() + "/tree/" + Listing.of(answer).commit() + "?recursive=true");
        try {
            List<JsonNode> entries = client.pages(tree, name);
            ArrayNode files = answer.putArray("siblings");
            entries.stream().filter(entry -> entry.path("type").asString("").equals("file"))
                    .map(entry -> entry.path("path").asString("")).sorted()
                    .forEach(path -> files.addObject().put("rfilename", path));
        } catch (HubException refused) { // a mirror without this route
            // A model names the files that it needs, but nothing shows that rows are missing.
            if (!kind.startsWith("datasets")) { return; }
            throw new HubException("the list of files of " + name + " may be incomplete, and " + tree + " failed: "
                    + refused.getMessage() + ". Try again, or download the files and give their folder", refused);
        }
    }
}
