package dev.hone.model.layer;

import module java.base;
import dev.hone.tensor.autograd.Parameter;

/** The modules of a model by name, and the active adapter. */
public final class ModuleTree {
    private Body body;
    private final List<Linear> heads;
    private List<Parameter> parameters;
    private Optional<ActiveAdapter> active = Optional.empty();

    /** The active adapter, as the model sees it. */
    public interface ActiveAdapter extends AutoCloseable {
        /** The trainable parameters. */
        List<Parameter> parameters();

        void off();

        @Override void close();
    }

    /**
     * The modules of a backbone.
     *
     * @param routers the {@code linears} that only choose and weight experts
     */
    public record Body(List<Linear> linears, List<Embedding> embeddings, List<NormLayer> norms, List<Linear> routers) {}

    /** @param heads the projections of the head; {@link #output} returns the last one */
    public ModuleTree(Body body, List<Linear> heads, List<Parameter> parameters) {
        this.body = body;
        this.heads = heads;
        this.parameters = parameters;
    }

    /** Adds the modules of a further part of the model, such as a vision tower, which runs before the others. */
    public void include(Body more, List<Parameter> added) {
        body = new Body(Stream.concat(body.linears.stream(), more.linears.stream()).toList(), body.embeddings,
                Stream.concat(body.norms.stream(), more.norms.stream()).toList(), body.routers);
        parameters = Stream.concat(added.stream(), parameters.stream()).toList();
    }

    public List<Linear> linears() { return Stream.concat(body.linears.stream(), heads.stream()).toList(); }

    public List<Linear> routers() { return body.routers; }

    public List<Embedding> embeddings() { return body.embeddings; }

    public Optional<Linear> output() { return heads.isEmpty() ? Optional.empty() : Optional.of(heads.getLast()); }

    /** The language-model head, if it shares the embedding table. */
    public Optional<Linear> tied() {
        return output()
                .filter(head -> body.embeddings.stream()
                        .anyMatch(table -> table.held().parameter() == head.held().parameter()));
    }

    /** Every weight of every module. */
    public List<ModuleWeight> helds() {
        return Stream.of(body.embeddings.stream().map(Embedding::held), linears().stream().flatMap(Linear::weights),
                body.norms.stream().flatMap(NormLayer::helds)).flatMap(stream -> stream).toList();
    }

    public List<String> names() {
        return helds().stream().flatMap(held -> held.modules().stream()).distinct().toList();
    }

    /** The model's own parameters. */
    public List<Parameter> own() { return parameters; }

    /** The model's own parameters, followed by the active adapter's. */
    public List<Parameter> all() {
        return active.map(adapter -> Stream.concat(parameters.stream(), adapter.parameters().stream()).toList())
                .orElse(parameters);
    }

    public Optional<ActiveAdapter> active() { return active; }

    public void active(Optional<ActiveAdapter> other) { active = other; }

    /**
     * The parameters that modules currently use. These are their own parameters or the copies that replace them, and an
     * adapter's additional parameters.
     */
    public static Stream<Parameter> current(Stream<Linear> linears, Stream<NormLayer> norms) {
        return Stream.concat(linears.flatMap(linear -> Stream.concat(linear.weights().flatMap(ModuleWeight::current),
                linear.adapter().stream().flatMap(Linear.Adapter::parameters))),
                norms.flatMap(NormLayer::helds).flatMap(ModuleWeight::current));
    }

    /** Whether an adapter uses dropout in training. */
    public static boolean drops(Stream<Linear> linears) {
        return linears.anyMatch(linear -> linear.adapter().filter(adapter -> adapter.dropout() > 0).isPresent());
    }
}
