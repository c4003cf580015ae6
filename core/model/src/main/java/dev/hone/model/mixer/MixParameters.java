package dev.hone.model.mixer;

import module java.base;
import dev.hone.model.layer.ParameterSource;
import dev.hone.model.layer.ParameterSource.Part;
import dev.hone.model.layer.ParameterSource.Start;
import dev.hone.tensor.autograd.Parameter;

/**
 * The parameters of one half of a layer that are not projections, such as mixing shares and decays.
 *
 * @param place the relative position of the layer, from 0 for the first to 1 for the last
 * @param width D
 */
record MixParameters(ParameterSource source, String prefix, double place, int width, List<Parameter> all) {
    MixParameters(ParameterSource source, String prefix, double place, int width) {
        this(source, prefix, place, width, new ArrayList<>());
    }

    Parameter make(String name, Start start, long... shape) {
        Parameter made = source.make(List.of(new Part(prefix + name, shape)), start);
        all.add(made);
        return made;
    }

    /**
     * Creates the share of each column that comes from the token itself. It is larger in later columns and layers.
     *
     * @param power values below 1 increase the share
     * @param other whether to store the share of the previous token instead
     */
    Parameter share(String name, double power, boolean other) {
        return make(name, shares(power, other), 1, 1, width);
    }

    Start shares(double power, boolean other) {
        return Start.each(i -> {
            double share = Math.pow((double) i / width, power * (1 - place * 0.95));
            return other ? 1 - share : share;
        });
    }

    /** Initial values log(−log w) for the decay w of each column, from slow to fast. */
    Start decay(double slowest, double fastest) {
        return Start.each(i -> slowest
                + (fastest - slowest) * Math.pow(i / Math.max(1, width - 1.0), 0.7 + 1.3 * place));
    }
}
