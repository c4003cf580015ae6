package dev.hone.tensor.quantised;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.DeviceTables;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/**
 * A matrix of 4-bit or 8-bit codes with a scale for each group of columns in a row: w = (level − zero) · scale. The
 * formats FP8, MXFP4, NVFP4, AWQ, GPTQ and compressed-tensors differ only in their levels and in the order of their
 * bits.
 *
 * @param codes uint8 [rows, columns], or [rows, columns / 2] with the first code of a byte in its low nibble
 * @param group the columns that share a scale; the last group of a row may be shorter
 * @param scales [rows, groups] of a floating type
 * @param zeros uint8 [rows, groups]; empty if all are 0
 * @param groups int64 [columns], the group of each column if the groups are not adjacent columns
 */
public record GroupedMatrix(Levels levels, Tensor codes, int group, Tensor scales, Optional<Tensor> zeros,
        Optional<Tensor> groups) implements QuantisedMatrix {
    /** The values of the codes. */
    public enum Levels {
        UINT4(4, code -> code),
        /** The code minus 8. */
        OFFSET4(4, code -> code - 8),
        UINT8(8, code -> code),
        /** The code minus 128. */
        OFFSET8(8, code -> code - 128),
        INT8(8, code -> (byte) code),
        /** A sign, 2 exponent bits and 1 fraction bit. */
        E2M1(4, code -> minifloat(code, 2, 1)),
        /** A sign, 4 exponent bits and 3 fraction bits; the largest code of each sign is NaN. */
        E4M3(8, code -> (code & 127) == 127 ? Double.NaN : minifloat(code, 4, 3)),
        /** A power of two, for scales. */
        E8M0(8, code -> Math.scalb(1.0, code - 127)),
        NF4(4, code -> CodeBook.NF4.decode((byte) code)),
        /** The 4-bit floating-point numbers of bitsandbytes. */
        FP4(4, code -> (code < 8 ? 1 : -1) * new double[]{0, 0.0625, 8, 12, 4, 6, 2, 3}[code & 7] / 12);

        private final int bits;
        /** The levels that each byte encodes, [256, 8 / bits]. */
        @SuppressWarnings("ImmutableEnumChecker") // never written after the constructor
        private final float[] ofBytes;

        Levels(int bits, IntToDoubleFunction level) {
            this.bits = bits;
            int each = 8 / bits;
            this.ofBytes = new float[256 * each];
            for (int i = 0; i < ofBytes.length; i++) {
                ofBytes[i] = (float) level.applyAsDouble((i / each >> bits * (i % each)) & ((1 << bits) - 1));
            }
        }

        private static double minifloat(int code, int exponentBits, int fractionBits) {
            int exponent = (code >> fractionBits) & ((1 << exponentBits) - 1);
            double fraction = (double) (code & ((1 << fractionBits) - 1)) / (1 << fractionBits);
            int bias = (1 << (exponentBits - 1)) - 1;
            double size = Math.scalb(exponent == 0 ? fraction : 1 + fraction, Math.max(1, exponent) - bias);
            return code >> (exponentBits + fractionBits) == 0 ? size : -size;
        }

        float level(int code) { return ofBytes[code * perByte()]; }

        /** The number of codes in a byte. */
        public int perByte() { return 8 / bits; }

        /** The levels of uint8 codes [rows, bytes], float32 [rows, columns]. */
        public Tensor decode(Tensor bytes) {
            return DeviceTables.of(name() + " levels", bytes.device(), ofBytes::clone, 256, perByte())
                    .indexSelect(0, bytes.reshape(-1).to(DType.INT32)).view(bytes.size(0), -1);
        }
    }

    /** A copy with its own memory on a device. The caller owns it. */
    public GroupedMatrix copy(Device device) {
        UnaryOperator<Tensor> copy = tensor -> Scope.owned(() -> {
            Tensor copied = Tensors.empty(tensor.dtype(), device, tensor.shape());
            copied.copyFrom(tensor);
            return copied;
        });
        return new GroupedMatrix(levels, copy.apply(codes), group, copy.apply(scales), zeros.map(copy),
                groups.map(copy));
    }

    /** A new matrix with the rows of this one and of another one; empty if their forms differ. The caller owns it. */
    public Optional<GroupedMatrix> above(GroupedMatrix other) {
        if (levels != other.levels || group != other.group || zeros.isPresent() != other.zeros.isPresent()
                || groups.isPresent() || other.groups.isPresent()) {
            return Optional.empty();
        }
        BinaryOperator<Tensor> join = (first, second) -> Scope.owned(() -> Tensors.cat(List.of(first, second), 0));
        return Optional.of(new GroupedMatrix(levels, join.apply(codes, other.codes), group,
                join.apply(scales, other.scales), zeros.map(points -> join.apply(points, other.zeros.orElseThrow())),
                groups));
    }

    @Override public List<Tensor> tensors() {
        return Stream.of(Stream.of(codes, scales), zeros.stream(), groups.stream()).flatMap(each -> each).toList();
    }

    @Override public long rows() { return codes.size(0); }

    @Override public long columns() { return codes.size(1) * levels.perByte(); }

    @Override public Device device() { return codes.device(); }

    @Override public long bytes() {
        return tensors().stream().mapToLong(tensor -> tensor.count() * tensor.dtype().bytes()).sum();
    }

    @Override public int rowStep() { return 1; }

    /** Empty: {@link Packing} reads the codes themselves. */
    @Override public Optional<CodeReader> codeReader() { return Optional.empty(); }

    @Override public Tensor dense(long first, long count) {
        Tensor values = levels.decode(codes.narrow(0, first, count));
        zeros.ifPresent(points -> values.addInPlace(byColumn(points.narrow(0, first, count)), -1));
        values.mulInPlace(byColumn(scales.narrow(0, first, count)));
        return values;
    }

    /** [rows, groups] → float32 [rows, columns]. */
    private Tensor byColumn(Tensor byGroup) {
        Tensor wide = byGroup.to(DType.FLOAT32);
        return groups.map(indices -> wide.indexSelect(1, indices)).orElseGet(() -> wide.unsqueeze(2)
                .expand(wide.size(0), wide.size(1), group).reshape(wide.size(0), -1).narrow(1, 0, columns()));
    }

    @Override public void close() { tensors().forEach(Tensor::close); }
}
