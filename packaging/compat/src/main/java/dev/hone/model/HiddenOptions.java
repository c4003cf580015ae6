package dev.hone.model;

import dev.hone.model.backbone.ForwardOptions;

/** @deprecated Use {@link ForwardOptions}. */
@Deprecated
public final class HiddenOptions {
    public static final ForwardOptions PLAIN = ForwardOptions.PLAIN;

    private HiddenOptions() {}
}
