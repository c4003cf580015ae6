package dev.hone.train.memory;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.hub.ParameterCount;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.CheckpointSource;
import dev.hone.model.layer.Quantisation;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.tensor.kernel.KvCache;
import dev.hone.train.memory.Forecast.Moment;
import dev.hone.train.memory.Forecast.Part;
import dev.hone.train.settings.ModelSettings;

/**
 * The work of a model that only scores or answers, as in a gate or a verdict.
 *
 * @param tokens of a text or a prompt
 * @param newTokens the limit of an answer; 0 for a model that scores
 */
public record Inference(ModelSettings model, int rows, int tokens, int newTokens, WeightFormat format) {
    public static Inference scoring(ModelSettings model, int texts, int tokens) {
        return new Inference(model, texts, tokens, 0, WeightFormat.AUTO);
    }

    public static Inference generating(ModelSettings model, int prompts, int promptTokens, int newTokens) {
        return new Inference(model, prompts, promptTokens, newTokens, WeightFormat.AUTO);
    }

    /** The same work with the weights in another format than that of their training. */
    public Inference in(WeightFormat other) { return new Inference(model, rows, tokens, newTokens, other); }

    Inference withLeastRows(int least) {
        return new Inference(model, Math.max(rows, least), tokens, newTokens, format);
    }

    /** The memory of a device on which no other model is open. */
    public Moment memory(Hardware hardware) {
        return beside(List.of(new Part("weights", weights(size(), hardware))), hardware);
    }

    /** @param resident the memory that is in use already, with the weights of this model */
    Moment beside(List<Part> resident, Hardware hardware) {
        ModelSize size = size();
        int bytes = hardware.computed().bytes();
        EngineLimits limits = hardware.engineLimits(resident.stream().mapToDouble(Part::bytes).sum(), 0);
        StepMemory pass = new StepMemory(size.count().load(), StepMemory.Adapting.NONE, bytes,
                StepMemory.Sequences.on(hardware.device(), size.spec(), size.relative(), tokens, true, 0), 0);
        long together = newTokens == 0 ? rows : slots(size, hardware, limits);
        long read = Math.min(together * tokens, newTokens == 0 ? StepMemory.MOST_TOKENS : limits.readTokens());
        List<Part> parts = new ArrayList<>(resident);
        parts.add(new Part("work space of one layer", pass.reading(Math.max(tokens, read))));
        if (newTokens > 0) { parts.add(new Part("KV cache", together * cacheBytes(size, hardware))); }
        parts.add(new Part("process: Java, libraries, kernels", StepMemory.PROCESS));
        return new Moment(newTokens == 0 ? "while texts are scored" : "while questions are answered", parts);
    }

    /** The seconds on one device, without loading. Decoding is limited by reading the weights, if that is slower. */
    public double seconds(Hardware hardware) {
        ModelSize size = size();
        ForecastSpeed speed = hardware.speed().get();
        double weights = weights(size, hardware);
        double token = 2.0 * rows * size.count().worked() / speed.reached();
        long batches = Math.ceilDiv(rows, slots(size, hardware, hardware.engineLimits(weights, 0)));
        return tokens * token + newTokens * Math.max(token, batches * weights / speed.reading());
    }

    private ModelSize size() { return ModelSize.of(HubConfig.read(AdapterFolder.weights(model.model()))); }

    private double weights(ModelSize size, Hardware hardware) {
        ParameterCount count = newTokens == 0 ? size.count().scoring() : size.count();
        double dense = CheckpointSource.packsDense(hardware.computed(), hardware.device())
                ? Math.min(size.storedBytes(), hardware.computed().bytes())
                : hardware.computed().bytes();
        Quantisation codes = format.of(model.model(), hardware.device());
        return (count.parameters() - count.projected()) * dense + count.projected() * count
                .frozenBytes(codes.equals(Quantisation.NONE) ? dense : ModelMemory.codeBytes(codes, hardware.device()));
    }

    private double cacheBytes(ModelSize size, Hardware hardware) {
        return Forecast.cached(size.count(), KvCache.room(tokens + newTokens)) * hardware.computed().bytes();
    }

    private long slots(ModelSize size, Hardware hardware, EngineLimits limits) {
        return Math.clamp(Math.min(rows, (long) (limits.cacheBytes() / cacheBytes(size, hardware))), 1, limits.slots());
    }
}
