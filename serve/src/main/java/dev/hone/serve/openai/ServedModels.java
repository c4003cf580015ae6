package dev.hone.serve.openai;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.vision.VisionFamilies;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.pick.BestOf;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.tensor.Device;
import dev.hone.text.Image;
import dev.hone.text.image.ImageTokenizer;
import tools.jackson.databind.node.ObjectNode;

/**
 * The models that clients can select by name. Adapters with the same base share its weights. Models from other sources,
 * such as finished fine-tuning jobs, are opened at the first request, and closed again if too many of them are open.
 */
public final class ServedModels implements AutoCloseable {
    /** Number of offered models with their own weights that stay open while nobody uses them. */
    private static final int KEPT = 3;

    private final Function<Path, LocalModel> opener;
    private final WeightFormat format;
    private final Offer offered;
    private final Optional<BestOf> bestOf;
    private final Map<String, Served> models = new ConcurrentSkipListMap<>();
    private final Set<LocalModel> opened = ConcurrentHashMap.newKeySet();
    private final Map<String, ScoringModel> scoring = new ConcurrentHashMap<>();
    /** The names from the start of the server, in their order. */
    private final List<String> initialNames = new CopyOnWriteArrayList<>();
    /** The time of the last request to each offered model. */
    private final Map<LocalModel, Instant> used = new ConcurrentHashMap<>();

    /**
     * A model with one of its names.
     *
     * @param adapter adapter to apply
     * @param created unix seconds
     */
    public record Served(String name, LocalModel model, Optional<String> adapter, Path folder, long created) {
        private Served with(LocalModel other) { return new Served(name, other, adapter, folder, created); }
    }

    /** A source of models that can change while the server runs. */
    public interface Offer {
        Offer NONE = Map::of;

        /** Returns the model folders by name. */
        Map<String, Path> models();

        /**
         * Deletes a model from disk.
         *
         * @return whether the model existed
         */
        default boolean delete(String name) { return false; }
    }

    /**
     * @param opener opens a model folder
     * @param format in which {@code opener} opens the weights
     * @param bestOf picks the answers of all models
     */
    public ServedModels(Function<Path, LocalModel> opener, WeightFormat format, Offer offered,
            Optional<BestOf> bestOf) {
        this.bestOf = bestOf;
        this.format = format;
        this.opener = opener;
        this.offered = offered;
    }

    /** Opens a model. A LoRA adapter is added to its base if that is already open, unless it needs a quantised one. */
    public synchronized Served add(String name, Path folder) {
        reserve(name);
        return open(name, folder);
    }

    /** Adds a model that scores texts. It is closed with this object. */
    public synchronized void add(String name, ScoringModel model) {
        scoring.put(name, model);
        reserve(name);
    }

    /** Adds an adapter to the first model, whatever base its configuration names. */
    synchronized Served addAdapter(String name, Path folder) {
        LocalModel model = first().model();
        model.addAdapterWeights(name, folder);
        Served served = new Served(name, model, Optional.of(name), folder, Instant.now().getEpochSecond());
        models.put(name, served);
        initialNames.add(name);
        return served;
    }

    synchronized void removeAdapter(String name) {
        initialNames.remove(name);
        Objects.requireNonNull(models.remove(name)).model().removeAdapter(name);
    }

    private void reserve(String name) {
        new Checks().require(!initialNames.contains(name), "served_model_name", name, "a name that no other model has")
                .done();
        initialNames.add(name);
    }

    /** Whether an adapter would open this base with the values that it already has. */
    private boolean sharesWeights(Path adapter, Path base) {
        return AdapterFolder.standsOn(adapter, base) && Adapter.spec(adapter) instanceof LoraSpec
                && WeightFormat.agree(format.of(adapter, Device.CPU), format.of(base, Device.CPU));
    }

    private Served open(String name, Path folder) {
        long created = Instant.now().getEpochSecond();
        Optional<LocalModel> base = opened.stream().filter(model -> !AdapterFolder.isAdapter(model.folder())
                && sharesWeights(folder, model.folder())).findFirst();
        Served served = base.map(model -> {
            model.addAdapter(name, folder);
            return new Served(name, model, Optional.of(name), folder, created);
        }).orElseGet(() -> {
            LocalModel model = opener.apply(folder);
            opened.add(model);
            return new Served(name, model, Optional.empty(), folder, created);
        });
        models.put(name, served);
        return served;
    }

    /**
     * The model for a request. A request without a name gets the only model.
     *
     * @throws ApiException with status 400 or 404 if there is no such model
     */
    Served requested(Fields body) {
        boolean named = body.has("model") || names().size() - scoring.size() > 1;
        return configured(named ? require(body.requiredText("model")) : first(), body);
    }

    /**
     * A model with the cache of a request's user, and with its {@code best_of}. A server with a reward model removes
     * {@code best_of} from the request, because the routes refuse fields that nobody has applied.
     */
    Served configured(Served served, Fields body) {
        if (Image.occursIn(body.json().toString())) { // the answer would tell whether another client has sent this image
            throw ApiException.badRequest("the request has the tag of an image, <image:…>: send the image itself");
        }
        LocalModel model = served.model.withCacheSalt(cacheSalt(body));
        if (bestOf.isEmpty()) { return served.with(model); }
        int most = bestOf.get().candidates();
        // In /v1/completions, best_of counts the candidates of all n choices, as at OpenAI.
        long choices = body.json().has("prompt") ? body.whole("n", 1, GenerationFields.MOST_SAMPLES).orElse(1L) : 1;
        int candidates = body.whole("best_of", choices, choices * most).map(all -> (int) (all / choices)).orElse(most);
        int replies = Math.max(1, GenerationFields.MOST_SAMPLES / candidates);
        if (body.whole("n", 1, GenerationFields.MOST_SAMPLES).orElse(1L) > replies) {
            throw body.wrong("n",
                    "at most " + replies + " with " + candidates + " candidates each: lower n or best_of");
        }
        ((ObjectNode) body.json()).remove("best_of");
        boolean onlyReads = body.whole("max_tokens", 0, Integer.MAX_VALUE).equals(Optional.of(0L));
        return served.with(onlyReads ? model : model.picking(bestOf.get().withCandidates(candidates)));
    }

    /** All fields that name a request's user; empty if it has none. */
    private static String cacheSalt(Fields body) {
        body.text("cache_salt"); // refuses other types
        return Stream.of("/cache_salt", "/user", "/safety_identifier", "/metadata/user_id", "/prompt_cache_key")
                .map(body.json()::at).filter(value -> !value.isMissingNode() && !value.isNull())
                .map(Object::toString).collect(Collectors.joining("\n"));
    }

    /** The first model that writes text. */
    Served first() {
        return require(
                names().stream().filter(name -> !scores(name)).findFirst().or(() -> initialNames.stream().findFirst())
                        .orElse("for text"));
    }

    /** Whether a model scores texts instead of writing them. */
    boolean scores(String name) { return scoring.containsKey(name); }

    /** Describes models as {@code /v1/models} does, without opening them. */
    List<Map<String, Object>> describe(Collection<String> names) {
        Map<String, Path> folders = offered.models();
        List<Map<String, Object>> all = new ArrayList<>();
        for (String name : names) {
            long created = open().stream().filter(served -> served.name().equals(name)).findFirst()
                    .map(Served::created).orElse(0L);
            all.add(Json.object("id", name, "object", "model", "created", created, "owned_by", "hone", "task",
                    scores(name) ? "score" : "generate", "images", seesImages(name, folders), "best_of",
                    bestOf.map(BestOf::candidates).orElse(1)));
        }
        return all;
    }

    private boolean seesImages(String name, Map<String, Path> folders) {
        Served open = models.get(name);
        if (open != null) { return ImageTokenizer.of(open.model().tokenizer()).isPresent(); }
        Path folder = folders.get(name);
        try {
            return folder != null && VisionFamilies.sees(HubConfig.read(AdapterFolder.weights(folder)));
        } catch (ModelException unknown) {
            return false;
        }
    }

    /** A model that scores texts, with its name. A request without a name gets the only one. */
    Map.Entry<String, ScoringModel> scoring(Optional<String> name) {
        List<String> all = initialNames.stream().filter(this::scores).toList();
        String chosen = name.orElse(all.size() == 1 ? all.getFirst() : "");
        ScoringModel model = scoring.get(chosen);
        if (model != null) { return Map.entry(chosen, model); }
        throw ApiException.of(name.isEmpty() || names().contains(chosen) ? 400 : 404, all.isEmpty()
                ? "this server has no reward model or classifier: start it with one as --model or in --models"
                : "model is " + name.orElse("missing") + ", expected a reward model or classifier: "
                        + String.join(", ", all))
                .at("model").code("model_not_found");
    }

    /** @throws ApiException with status 404 for an unknown name */
    public Served require(String name) {
        Served known = models.get(name);
        if (known != null) {
            used.replace(known.model, Instant.now());
            return known;
        }
        if (scores(name)) {
            throw ApiException.badField("model",
                    name + " scores texts and cannot write them: use /v1/score, /classify or /v1/rerank");
        }
        Path folder = offered.models().get(name);
        if (folder == null) {
            throw ApiException.notFound("there is no model " + name + ", expected one of "
                    + String.join(", ", names())).at("model").code("model_not_found");
        }
        synchronized (this) {
            Served now = models.get(name);
            if (now != null) { return now; }
            makeRoom();
            Served served = Answering.begun(() -> open(name, folder));
            if (served.adapter.isEmpty()) { used.put(served.model, Instant.now()); }
            return served;
        }
    }

    /** Closes the idle offered models that were not used for the longest time. */
    private void makeRoom() {
        Instant recently = Instant.now().minusSeconds(1); // such a model may be about to get its request
        Map.copyOf(used).entrySet().stream().filter(each -> each.getValue().isBefore(recently))
                .sorted(Map.Entry.comparingByValue()).map(Map.Entry::getKey)
                .filter(model -> model.load().running() + model.load().waiting() == 0)
                .limit(Math.max(0, used.size() + 1 - KEPT)).toList().forEach(this::close);
    }

    private void close(LocalModel model) {
        models.values().removeIf(served -> served.model == model);
        opened.remove(model);
        used.remove(model);
        model.close();
    }

    /**
     * Deletes a model from the additional source. Models from the start of the server cannot be deleted.
     *
     * @throws ApiException with status 404 if the model does not exist
     */
    synchronized void delete(String name) {
        if (!offered.delete(name)) {
            throw ApiException.notFound("there is no model " + name + " that can be deleted").at("model")
                    .code("model_not_found");
        }
        Served former = models.remove(name);
        if (former != null && models.values().stream().noneMatch(other -> other.model() == former.model())) {
            close(former.model());
        }
    }

    /** The names of all models. The server's own models come first, in their order. */
    public SequencedSet<String> names() {
        SequencedSet<String> names = new LinkedHashSet<>(initialNames);
        names.addAll(new TreeSet<>(offered.models().keySet()));
        return names;
    }

    public Collection<Served> open() { return models.values(); }

    @Override public void close() {
        opened.forEach(LocalModel::close);
        scoring.values().forEach(ScoringModel::close);
    }
}
