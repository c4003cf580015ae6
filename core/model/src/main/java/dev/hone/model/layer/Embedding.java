package dev.hone.model.layer;

import module java.base;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Ops;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;

/**
 * A table of rows by id: tokens, positions or token types. An adapter can compute the rows instead, or replace the
 * table with a copy.
 */
public final class Embedding {
    private final ModuleWeight table;
    private Optional<Adapter> adapter = Optional.empty();

    /** @param table [V, D] */
    public Embedding(Parameter table) { this.table = new ModuleWeight(table); }

    public ModuleWeight held() { return table; }

    /** An adapter that computes the rows of a table while it is active. */
    public interface Adapter {
        /** Rows [T, D] by int64 ids [T]. */
        Tensor rows(Tape tape, Tensor ids);
    }

    public void adapter(Optional<Adapter> attached) { adapter = attached; }

    /** Rows [T, D] by int64 ids [T]. */
    public Tensor rows(Tape tape, Tensor ids) {
        return adapter.isPresent() ? adapter.get().rows(tape, ids) : Ops.embedding(tape, table.now(), ids);
    }
}
