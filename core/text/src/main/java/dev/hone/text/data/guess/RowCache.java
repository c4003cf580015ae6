package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.file.StoredSchemas;
import dev.hone.text.tokenizer.TokenStore;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.databind.node.MissingNode;

/**
 * Keeps the datasets that the start of a run reads, so that its task, its plan and its recipe share one reading. Their
 * schemas are kept for the whole run. A plan can replace the datasets by samples, and a run can store their tokens.
 */
public final class RowCache {
    /** Up to this many rows are encoded within seconds, so they are neither sampled nor stored. */
    public static final int LARGE = 5000;
    private static final ScopedValue<Scope> CURRENT = ScopedValue.newInstance();
    private final Map<List<Object>, Entry> datasets = new HashMap<>();

    private record Scope(Optional<RowCache> cache, StoredSchemas schemas, Optional<TokenStore> tokens,
            BiFunction<List<String>, Dataset, Dataset> selection) {
        <T> T during(Supplier<T> work) { return ScopedValue.where(CURRENT, this).call(work::get); }
    }

    private record Entry(Dataset rows, StoredSchemas schemas) {}

    private static Scope scope() {
        return CURRENT.orElse(new Scope(Optional.empty(), new StoredSchemas(MissingNode.getInstance()),
                Optional.empty(), (_, rows) -> rows));
    }

    /** Runs a task in which equal readings of the same files return the same dataset. */
    public <T> T during(Supplier<T> work) {
        return new Scope(Optional.of(this), schemas(), scope().tokens, scope().selection).during(work);
    }

    /** Runs a task whose readings use the schemas of a run, and add theirs. */
    public static <T> T withSchemas(StoredSchemas schemas, Supplier<T> work) {
        return new Scope(scope().cache, schemas, scope().tokens, scope().selection).during(work);
    }

    /** Runs a task whose readings for training return a selection. The function gets the inputs and all rows. */
    public static <T> T withSelection(BiFunction<List<String>, Dataset, Dataset> selection, Supplier<T> work) {
        return new Scope(scope().cache, schemas(), scope().tokens, selection).during(work);
    }

    /** Runs a task that keeps the tokens of large data in a folder. */
    public static <T> T withTokensIn(Path folder, Supplier<T> work) {
        try (TokenStore store = new TokenStore(folder)) {
            return new Scope(scope().cache, schemas(), Optional.of(store), scope().selection).during(work);
        }
    }

    /** The tokenizer of a model folder for encoding a dataset. It uses the run's stored tokens if the data is large. */
    public static Tokenizer tokenizer(Tokenizer tokenizer, Path model, Dataset rows) {
        return scope().tokens.filter(_ -> rows.size() > LARGE).map(store -> store.backing(tokenizer, model))
                .orElse(tokenizer);
    }

    static Dataset selected(List<String> inputs, Dataset rows) { return scope().selection.apply(inputs, rows); }

    static StoredSchemas schemas() { return scope().schemas; }

    public void clear() { datasets.clear(); }

    static Dataset read(List<String> inputs, ReadOptions options, Supplier<Dataset> reader) {
        Scope scope = scope();
        if (scope.cache.isEmpty()) { return reader.get(); }
        StoredSchemas own = new StoredSchemas(scope.schemas.earlier());
        Entry entry = scope.cache.get().datasets.computeIfAbsent(
                List.of(inputs, options, own.earlier()),
                _ -> new Entry(withSchemas(own, reader), own));
        scope.schemas.putAll(entry.schemas);
        return entry.rows;
    }
}
