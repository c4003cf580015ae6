package dev.hone.train.optim;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.model.backbone.Model;
import dev.hone.model.backbone.Vision;
import dev.hone.model.head.ActorCritic;
import dev.hone.tensor.autograd.Parameter;

/**
 * Selects the trainable parameters of a model and their learning rates. Everything below the trained layers is frozen,
 * and lower layers can have lower rates.
 */
public final class ParameterPlan {
    private final Model model;
    private final LearningSettings settings;
    private final Map<Parameter, Integer> layerOf = new IdentityHashMap<>();
    private final Set<Parameter> below = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Parameter> heads = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Parameter> critics = Collections.newSetFromMap(new IdentityHashMap<>());
    private final double criticRate;
    private final int layers;

    private ParameterPlan(Model model, LearningSettings settings, double criticRate) {
        this.model = model;
        this.settings = settings;
        this.criticRate = criticRate;
        if (model instanceof ActorCritic both) { both.critics().forEach(each -> critics.addAll(each.parameters())); }
        List<List<Parameter>> all = model.backbone().layers();
        layers = all.size();
        for (int layer = 0; layer < layers; layer++) {
            int index = layer;
            all.get(layer).forEach(parameter -> layerOf.put(parameter, index));
        }
        for (Parameter parameter : model.backbone().parameters()) {
            if (layerOf.containsKey(parameter)) { break; }
            below.add(parameter);
        }
        heads.addAll(model.heads());
        heads.removeAll(below); // a tied head is the embedding
    }

    /**
     * Freezes parameters according to the settings.
     *
     * @param criticRate peak learning rate of the model's critics; 0 = that of the policy
     * @throws dev.hone.config.ConfigException if a setting exceeds the model's number of layers; lists all errors
     */
    public static ParameterPlan of(Model model, LearningSettings settings, double criticRate) {
        ParameterPlan plan = new ParameterPlan(model, settings, criticRate);
        String expected = "at most " + plan.layers + ", the model's number of layers";
        new Checks().require(settings.numLayersUnfrozen() <= plan.layers, "num_layers_unfrozen",
                settings.numLayersUnfrozen(), expected)
                .require(settings.lisaActivatedLayers() <= plan.layers, "lisa_activated_layers",
                        settings.lisaActivatedLayers(), expected)
                .done();
        if (settings.numLayersUnfrozen() >= 0) { plan.freezeBelow(plan.layers - settings.numLayersUnfrozen()); }
        return plan;
    }

    private void freezeBelow(int lowest) {
        below.forEach(parameter -> parameter.trainable(false));
        layerOf.forEach((parameter, layer) -> { if (layer < lowest) { parameter.trainable(false); } });
    }

    /** Number of layers at the bottom that the backward pass never reaches. */
    public int frozenLayers() {
        if (settings.lisaActivatedLayers() > 0 || below.stream().anyMatch(Parameter::trainable)) { return 0; }
        if (Stream.of(Vision.Part.values()).anyMatch(model.backbone().vision()::includes)) { return 0; }
        boolean elsewhere = model.adapter().stream().flatMap(adapter -> adapter.parameters().stream())
                .anyMatch(parameter -> !layerOf.containsKey(parameter) && !heads.contains(parameter));
        if (elsewhere) {
            return 0; // the adapter may be on an embedding
        }
        return layerOf.entrySet().stream().filter(entry -> entry.getKey().trainable()).mapToInt(Map.Entry::getValue)
                .min().orElse(layers);
    }

    /** The parameters for the optimizer. */
    public ParameterGroups trainees(OptimizerMemory memory, Shards shards) {
        return new ParameterGroups(model.parameters(), this::rate, layerOf::containsKey, memory, shards);
    }

    /**
     * Factor for the learning rate: the layer-wise decay to the power of the distance from the heads. Embeddings count as
     * one layer below the lowest.
     */
    double rate(Parameter parameter) {
        if (heads.contains(parameter) && settings.headLearningRate() > 0) {
            return settings.headLearningRate() / settings.learningRate();
        }
        if (critics.contains(parameter) && criticRate > 0) { return criticRate / settings.learningRate(); }
        if (heads.contains(parameter)) { return 1; }
        int depth = below.contains(parameter)
                ? layers + 1
                : Optional.ofNullable(layerOf.get(parameter)).map(layer -> layers - layer).orElse(0);
        return Math.pow(settings.layerwiseLrDecay(), depth);
    }

    /** The LISA layer selection, if enabled. */
    public Optional<LisaLayers> draws(long seed) {
        return settings.lisaActivatedLayers() == 0
                ? Optional.empty()
                : Optional.of(new LisaLayers(model.backbone().layers(), settings.lisaActivatedLayers(),
                        settings.lisaIntervalSteps(), seed));
    }
}
