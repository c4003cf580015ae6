package dev.hone.runtime;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.rollout.chat.LocalModel;
import org.jspecify.annotations.Nullable;

/**
 * Divides requests between the current version of a model and a candidate. It is thread-safe.
 *
 * <pre>{@code
 * ModelSplit.Side<LocalClassifier> side = routers.choose(customerId);
 * String id = recorder.recordClass(side.version(), text, side.model().answer(text));
 * }</pre>
 *
 * @param <T> any type of model
 */
public final class ModelSplit<T> {
    private static final int DIGITS = 13;
    private static final double RANGE = 0x1p52;

    private final List<Side<T>> sides;
    private final double share;

    /** A model, with the version for its records. */
    public record Side<T>(T model, ModelVersion version) {}

    private ModelSplit(List<Side<T>> sides, double share) {
        this.sides = sides;
        this.share = share;
    }

    /** One model that gets all requests. */
    public static <T> ModelSplit<T> of(T model, ModelVersion version) {
        return new ModelSplit<>(List.of(new Side<>(model, version)), 0);
    }

    /**
     * The current model of this split, and a candidate.
     *
     * @param version has the name of the current model, and another version
     * @param share of the requests or callers that the candidate gets, from 0 to 1
     * @throws IllegalArgumentException if the version or the share is not as described
     */
    public ModelSplit<T> withCandidate(T model, ModelVersion version, double share) {
        ModelVersion current = sides.getFirst().version;
        if (!version.name().equals(current.name()) || version.version().equals(current.version())) {
            throw new IllegalArgumentException("the candidate is " + version + ", expected the name " + current.name()
                    + " with another version than " + current.version()
                    + ": choose another model, or name its version");
        }
        return new ModelSplit<>(List.of(sides.getFirst(), new Side<>(model, version.asCandidate())),
                requireShare(share));
    }

    @Internal
    public static double requireShare(double share) {
        if (share >= 0 && share <= 1) { return share; }
        throw new IllegalArgumentException("the share is " + share + ", expected a number from 0 to 1, such as 0.1");
    }

    /** Draws a side at random. */
    public Side<T> choose() { return at(ThreadLocalRandom.current().nextDouble()); }

    /**
     * The side of a caller. A key gets the same side in every process, and a higher share only moves keys to the candidate.
     * Another candidate gets other callers. A {@link LocalModel} shares no cached prompts between keys.
     *
     * @param key such as the id of a user or a session; if it is null or blank, the side is drawn at random
     */
    public Side<T> choose(@Nullable String key) {
        if (key == null || key.isBlank()) { return choose(); }
        String hash = ModelVersion.hash(sides.getLast().version + "\n" + key, DIGITS);
        Side<T> side = at(HexFormat.fromHexDigitsToLong(hash) / RANGE);
        return new Side<>(ofCaller(side.model, key), side.version.forCaller(key));
    }

    @SuppressWarnings("unchecked") // the result has the same class
    private static <T> T ofCaller(T model, String key) {
        return model instanceof LocalModel local && local.getClass() == LocalModel.class
                ? (T) local.withCacheSalt(key)
                : model;
    }

    private Side<T> at(double draw) { return draw < share ? sides.getLast() : sides.getFirst(); }

    /** The current model, and the candidate if there is one. */
    public List<Side<T>> sides() { return sides; }

    /** The candidate's share of the requests; 0 without a candidate. */
    public double share() { return share; }

    /** The same split between other objects, such as clients of the models. Each key keeps its side. */
    public <R> ModelSplit<R> map(Function<Side<T>, R> converter) {
        return new ModelSplit<>(sides.stream().map(side -> new Side<>(converter.apply(side), side.version)).toList(),
                share);
    }
}
