package dev.hone.model.hub;

import module java.base;
import dev.hone.config.HoneException;
import dev.hone.model.AdapterFolder;
import dev.hone.model.family.StoredNames;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.safetensors.TensorInfo;

/** Measures the typical size of a model's weights from its files, without loading the model. */
public final class WeightScale {
    private static final Pattern IN_LAYER = Pattern.compile(".*\\.\\d+\\..*");
    /** The number of matrices that are read, and of the values from each. */
    private static final int MATRICES = 49;
    private static final int VALUES = 1 << 15;
    /** A quantised matrix is unpacked whole, so larger ones are skipped. */
    private static final long LARGEST = 1 << 26;

    private WeightScale() {}

    /**
     * The median root mean square of the matrices in the layers, to two digits. A vision tower does not count. For an
     * adapter, it is that of the base.
     *
     * @return empty if the weights cannot be read
     */
    public static OptionalDouble of(Path folder) {
        try (StoredTensors stored = StoredTensors.ofModel(AdapterFolder.weights(folder))) {
            // The order of digests mixes the layers and the kinds of matrices.
            double[] scales = stored.names().stream().filter(name -> isMatrix(name, stored.info(name)))
                    .sorted(Comparator.comparing(name -> UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8))))
                    .limit(MATRICES).mapToDouble(name -> rootMeanSquare(stored, name))
                    .filter(scale -> scale > 0 && Double.isFinite(scale)).sorted().toArray();
            return scales.length == 0
                    ? OptionalDouble.empty()
                    : OptionalDouble.of(new BigDecimal(scales[scales.length / 2], new MathContext(2)).doubleValue());
        } catch (HoneException unreadable) { // opening the model reports the cause
            return OptionalDouble.empty();
        }
    }

    private static boolean isMatrix(String name, TensorInfo info) {
        return IN_LAYER.matcher(name).matches() && !StoredNames.isOtherPart(name) && !name.endsWith("bias")
                && info.dtype().floating() && LongStream.of(info.shape()).reduce(1, Math::multiplyExact) <= LARGEST
                && LongStream.of(info.shape()).filter(size -> size > 1).count() > 1;
    }

    private static double rootMeanSquare(StoredTensors stored, String name) {
        try (Scope scope = Scope.open()) {
            Tensor all = stored.read(name).reshape(-1);
            double[] values = all.narrow(0, 0, Math.min(VALUES, all.count())).to(DType.FLOAT64).toDoubles();
            return Math.sqrt(DoubleStream.of(values).map(value -> value * value).average().orElse(0));
        } finally {
            stored.giveBack(name);
        }
    }
}
