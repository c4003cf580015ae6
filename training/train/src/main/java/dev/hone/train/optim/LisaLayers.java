package dev.hone.train.optim;

import module java.base;
import dev.hone.tensor.RandomKey;
import dev.hone.tensor.autograd.Parameter;

/**
 * LISA (arXiv 2403.17919): trains embeddings, heads and a few random layers, and selects new layers after each
 * interval. The selection depends only on the seed and the number of the interval, so a resumed run trains the same
 * layers. A layer that is selected twice in a row keeps its optimizer state; any other layer loses it, including its
 * master weights.
 */
public final class LisaLayers {
    private static final long LISA = 0x4C495341;
    private final List<List<Parameter>> layers;
    private final int active;
    private final long interval;
    private final long seed;

    LisaLayers(List<List<Parameter>> layers, int active, long interval, long seed) {
        this.layers = layers.stream().map(layer -> layer.stream().filter(Parameter::trainable).toList()).toList();
        this.active = active;
        this.interval = interval;
        this.seed = seed;
    }

    /** The layers that train in the step after {@code stepsDone} steps. */
    Set<Integer> drawn(long stepsDone) {
        RandomKey random = RandomKey.of(seed, LISA, stepsDone / interval);
        List<Integer> left = new ArrayList<>();
        for (int layer = 0; layer < layers.size(); layer++) { left.add(layer); }
        Set<Integer> drawn = new TreeSet<>();
        while (drawn.size() < active) { drawn.add(left.remove(Math.floorMod(random.nextSeed(), left.size()))); }
        return drawn;
    }

    /** Freezes and unfreezes layers for the step after {@code stepsDone} steps. */
    public void select(long stepsDone) {
        Set<Integer> drawn = drawn(stepsDone);
        for (int layer = 0; layer < layers.size(); layer++) {
            boolean trains = drawn.contains(layer);
            layers.get(layer).forEach(parameter -> parameter.trainable(trains));
        }
    }

    /** Calls {@link #select} at the start of an interval and updates the optimizer. */
    public void before(long stepsDone, Optimizer optimizer) {
        if (stepsDone % interval == 0) {
            select(stepsDone);
            optimizer.follow();
        }
    }

    /** Selects the layers of the last completed step, so that the optimizer can load the state saved after it. */
    public void after(long stepsDone, Optimizer optimizer) {
        select(Math.max(0, stepsDone - 1));
        optimizer.follow();
    }
}
