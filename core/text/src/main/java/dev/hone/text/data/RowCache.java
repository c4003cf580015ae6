package dev.hone.text.data;

import module java.base;
import dev.hone.text.TokenRules;

/** Keeps the datasets that the start of a run reads, so that its task, its plan and its recipe share one reading. */
public final class RowCache {
    private static final ScopedValue<RowCache> CURRENT = ScopedValue.newInstance();
    private final Map<List<Object>, Dataset> datasets = new HashMap<>();

    /** Runs a task in which equal readings of the same files return the same dataset. */
    public <T> T during(Supplier<T> work) { return ScopedValue.where(CURRENT, this).call(work::get); }

    public void clear() { datasets.clear(); }

    static Dataset read(List<String> inputs, ReadOptions options, Supplier<Dataset> reader) {
        return CURRENT.isBound()
                ? CURRENT.get().datasets.computeIfAbsent(List.of(inputs, options, TokenRules.current()),
                        _ -> reader.get())
                : reader.get();
    }
}
