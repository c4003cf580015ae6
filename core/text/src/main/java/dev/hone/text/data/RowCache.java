package dev.hone.text.data;

import module java.base;
import dev.hone.text.TokenRules;
import dev.hone.text.data.file.StoredSchemas;
import tools.jackson.databind.node.MissingNode;

/**
 * Keeps the datasets that the start of a run reads, so that its task, its plan and its recipe share one reading. Their
 * schemas are kept for the whole run.
 */
public final class RowCache {
    private static final ScopedValue<Scope> CURRENT = ScopedValue.newInstance();
    private final Map<List<Object>, Entry> datasets = new HashMap<>();

    private record Scope(Optional<RowCache> cache, StoredSchemas schemas) {
        <T> T during(Supplier<T> work) { return ScopedValue.where(CURRENT, this).call(work::get); }
    }

    private record Entry(Dataset rows, StoredSchemas schemas) {}

    private static Scope scope() {
        return CURRENT.orElse(new Scope(Optional.empty(), new StoredSchemas(MissingNode.getInstance())));
    }

    /** Runs a task in which equal readings of the same files return the same dataset. */
    public <T> T during(Supplier<T> work) { return new Scope(Optional.of(this), schemas()).during(work); }

    /** Runs a task whose readings use the schemas of a run, and add theirs. */
    public static <T> T withSchemas(StoredSchemas schemas, Supplier<T> work) {
        return new Scope(scope().cache, schemas).during(work);
    }

    static StoredSchemas schemas() { return scope().schemas; }

    public void clear() { datasets.clear(); }

    static Dataset read(List<String> inputs, ReadOptions options, Supplier<Dataset> reader) {
        Scope scope = scope();
        if (scope.cache.isEmpty()) { return reader.get(); }
        StoredSchemas own = new StoredSchemas(scope.schemas.earlier());
        Entry entry = scope.cache.get().datasets.computeIfAbsent(
                List.of(inputs, options, TokenRules.current(), own.earlier()),
                _ -> new Entry(withSchemas(own, reader), own));
        scope.schemas.putAll(entry.schemas);
        return entry.rows;
    }
}
