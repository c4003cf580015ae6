package dev.hone.model;

import module java.base;
import dev.hone.model.backbone.TokenHead;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Parameter;
import dev.hone.tensor.Tape;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.kernel.FusedCrossEntropy;

/** @deprecated Use {@link dev.hone.model.hub.Models#decoder} and {@link dev.hone.model.backbone.Decoder}. */
@Deprecated
public record Decoder(
        dev.hone.model.backbone.Decoder current) implements Supplier<dev.hone.model.backbone.Decoder>, AutoCloseable {
    public static Decoder load(Path folder, DType dtype, Device device) {
        return new Decoder(dev.hone.model.backbone.Decoder.load(folder, dtype, device));
    }

    @Override public dev.hone.model.backbone.Decoder get() { return current; }

    public List<Parameter> parameters() { return Parameter.of(current.parameters()); }

    public int vocabulary() { return current.vocabulary(); }

    public Device device() { return current.device(); }

    public Tensor hidden(Tape tape, Rows rows) { return current.hidden(tape.current(), rows.current()); }

    public Head head() { return new Head(current.head()); }

    @Override public void close() { current.close(); }

    /** @deprecated Use {@link TokenHead}. */
    @Deprecated
    public record Head(TokenHead current) {
        public FusedCrossEntropy.Readings readings(Tape tape, Tensor hidden, Rows rows) {
            return current.readings(tape.current(), hidden, rows.current());
        }
    }
}
