package dev.hone.serve.openai;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;

/**
 * The models that clients can select by name. Adapters with the same base share its weights. Models from other sources,
 * such as finished fine-tuning jobs, are opened at the first request.
 */
public final class ServedModels implements AutoCloseable {
    private final Function<Path, LocalModel> opener;
    private final Offer offered;
    private final Map<String, Served> models = new ConcurrentSkipListMap<>();
    private final Set<LocalModel> opened = ConcurrentHashMap.newKeySet();

    /**
     * A model with one of its names.
     *
     * @param adapter adapter to apply
     * @param created unix seconds
     */
    public record Served(String name, LocalModel model, Optional<String> adapter, Path folder, long created) {}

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

    /** @param opener opens a model folder */
    public ServedModels(Function<Path, LocalModel> opener, Offer offered) {
        this.opener = opener;
        this.offered = offered;
    }

    /** Opens a model. An adapter is added to its base if that is already open. */
    public synchronized Served add(String name, Path folder) {
        long created = Instant.now().getEpochSecond();
        Optional<LocalModel> base = opened.stream().filter(model -> !AdapterFolder.isAdapter(model.folder())
                && AdapterFolder.standsOn(folder, model.folder())).findFirst();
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
        SortedSet<String> names = names();
        return require(body.has("model") || names.size() != 1 ? body.requiredText("model") : names.first());
    }

    /** @throws ApiException with status 404 for an unknown name */
    public Served require(String name) {
        Served known = models.get(name);
        if (known != null) { return known; }
        Path folder = offered.models().get(name);
        if (folder == null) {
            throw ApiException.notFound("there is no model " + name + ", expected one of "
                    + String.join(", ", names())).at("model").code("model_not_found");
        }
        synchronized (this) {
            Served now = models.get(name);
            return now == null ? add(name, folder) : now;
        }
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
            opened.remove(former.model());
            former.model().close();
        }
    }

    public SortedSet<String> names() {
        SortedSet<String> names = new TreeSet<>(models.keySet());
        names.addAll(offered.models().keySet());
        return names;
    }

    public Collection<Served> open() { return models.values(); }

    @Override public void close() { opened.forEach(LocalModel::close); }
}
