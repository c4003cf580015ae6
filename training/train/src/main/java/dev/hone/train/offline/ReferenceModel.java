package dev.hone.train.offline;

import module java.base;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.backbone.Decoder;
import dev.hone.train.loop.FrozenModels;
import dev.hone.train.settings.ModelRole;

/**
 * The model that a policy is compared with: a separate one, or the policy without its adapter, which needs no second
 * copy of the weights.
 *
 * @param decoder the model; use it only inside {@link #reading}
 * @param owned whether to close the decoder with this
 * @param trained adapter that is off while the reference is read
 * @param initial adapter that is on instead
 */
public record ReferenceModel(Decoder decoder, boolean owned, Optional<Adapter> trained,
        Optional<Adapter> initial) implements FrozenModels {
    /** A separate model, which is closed with the reference. */
    public static ReferenceModel of(Decoder decoder) {
        return new ReferenceModel(decoder, true, Optional.empty(), Optional.empty());
    }

    /** The current policy. */
    public static ReferenceModel itself(Decoder policy) {
        return new ReferenceModel(policy, false, Optional.empty(), Optional.empty());
    }

    /**
     * The policy without its trained adapter.
     *
     * @param former the saved adapter that training continues; empty for a new one, whose reference is the base model
     */
    public static ReferenceModel within(Decoder policy, Optional<Path> former) {
        Adapter trained = Adapter.of(policy)
                .orElseThrow(() -> new IllegalArgumentException("a policy without adapter"));
        Optional<Adapter> initial = former.map(folder -> Adapter.load(policy, folder));
        trained.on();
        return new ReferenceModel(policy, false, Optional.of(trained), initial);
    }

    @Override public List<Backbone> backbones() { return List.of(decoder); }

    /** {@link ModelRole#POLICY} if the reference shares the weights of the policy. */
    @Override public ModelRole role() { return owned ? ModelRole.REFERENCE : ModelRole.POLICY; }

    /** Runs a computation with the weights of the reference. This affects every thread that uses the policy. */
    public <T> T reading(Supplier<T> body) {
        if (trained.isEmpty()) { return body.get(); }
        trained.get().off();
        initial.ifPresent(Adapter::on);
        try {
            return body.get();
        } finally {
            trained.get().on();
        }
    }

    @Override public void close() {
        initial.ifPresent(Adapter::close);
        if (owned) { decoder.close(); }
    }
}
