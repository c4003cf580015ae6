package dev.hone.cli;

import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.layer.Quantisation;

/** The format of the weights of a model for inference. */
@SettingGroup("Weights")
public record WeightSettings(
        @Setting(value = "none", doc = "Format of the layers' weights: none = not quantised, nf4 (4 bits, an"
                + " eighth of fp32's memory), int8, or stored (the blocks of a GGUF file; CPU only).")
        Codes quantisation) {
    /** Formats of matrices. */
    public enum Codes {
        NONE(Quantisation.NONE),
        NF4(new Quantisation(Quantisation.Kind.NF4, 64, true)),
        INT8(Quantisation.INT8),
        STORED(Quantisation.STORED);

        final Quantisation form;

        Codes(Quantisation form) { this.form = form; }
    }
}
