package dev.hone.model.gguf;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.ModelSpec;
import dev.hone.model.RopeSpec;

/** Compares the description of a model with the one that follows from its GGUF keys. */
final class SpecComparison {
    /** Parts of a specification that only matter for training and are not in GGUF files. */
    private static final Set<String> TRAINING = Set.of("dropout", "initialDeviation", "lossCoefficient");
    /** Tolerance for comparing numbers, because GGUF stores them in float32. */
    private static final double ROUNDING = 1e-5;

    private SpecComparison() {}

    /** Throws an exception if the file's keys do not describe the same computation as the model. */
    static void requireSame(ModelSpec spec, ModelSpec read) {
        difference("model", withLayerList(spec), withLayerList(read)).findFirst().ifPresent(difference -> {
            throw new ModelException(
                    "llama.cpp would give different results, because GGUF cannot express " + difference + ": expected"
                            + " the standard architecture of the model's family");
        });
    }

    /** A plain transformer equals a mixed stack of the same layers. */
    private static ModelSpec withLayerList(ModelSpec spec) {
        if (!(spec.architecture() instanceof ModelSpec.Architecture.Transformer)) { return spec; }
        return new ModelSpec(new ModelSpec.Architecture.Mixed(spec.layers(), false, Optional.empty(), Optional.empty()),
                spec.size(),
                spec.attention(), spec.feedForward(), spec.norm(), spec.embedding(), spec.multipliers(), spec.dropout(),
                spec.initialDeviation());
    }

    private static Stream<String> difference(String name, Object original, Object exported) {
        boolean same = switch (original) {
            case RopeSpec rope when exported instanceof RopeSpec read -> rope.adjacent() == read.adjacent()
                    && near(rope.length(), read.length()) && IntStream.of(1, 1 << 20).allMatch(
                            length -> near(rope.frequencies(length), read.frequencies(length)));
            case Double number when exported instanceof Double read -> near(number, read);
            default -> original.equals(exported);
        };
        if (same) { return Stream.empty(); }
        return switch (original) {
            case Optional<?> some when some.isPresent() && exported instanceof Optional<?> read && read.isPresent() ->
                difference(name, some.get(), read.get());
            case List<?> many when exported instanceof List<?> read && many.size() == read.size() ->
                IntStream.range(0, many.size()).boxed()
                        .flatMap(i -> difference(name + "[" + i + "]", many.get(i), read.get(i)));
            case Record record when !(record instanceof RopeSpec) && record.getClass() == exported.getClass() ->
                Stream.of(record.getClass().getRecordComponents()).filter(part -> !TRAINING.contains(part.getName()))
                        .flatMap(part -> difference(part.getName(), value(part, record), value(part, exported)));
            default -> Stream.of(name + " " + original + " (in the file it is " + exported + ")");
        };
    }

    private static boolean near(double[] some, double[] others) {
        return some.length == others.length
                && IntStream.range(0, some.length).allMatch(i -> near(some[i], others[i]));
    }

    private static boolean near(double one, double other) {
        return one == other || Double.isFinite(one) && Math.abs(one - other) <= ROUNDING * Math.abs(one);
    }

    private static Object value(RecordComponent part, Object of) {
        try {
            return part.getAccessor().invoke(of);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(part + " of a public record cannot be read", e);
        }
    }
}
