package dev.hone.model.layer;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.family.ExpertLayout;
import dev.hone.model.layer.DerivedTensors.Derived;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.quantised.GroupedMatrix;
import dev.hone.tensor.quantised.GroupedMatrix.Levels;
import dev.hone.tensor.quantised.Nf4Matrix;
import dev.hone.tensor.quantised.QuantisedMatrix;
import dev.hone.tensor.safetensors.TensorInfo;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the matrices of a quantised folder. Each appears under the name {@code MODULE.weight}, as its values or as a
 * {@link QuantisedMatrix}. Scales of activations are left out, because Hone does not quantise activations.
 */
final class QuantisedTensors {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Pattern ACTIVATIONS = Pattern
            .compile(".*\\.(activation_scale|input_(global_)?scale|input_zero_point|([qkv]|kv)_scale)");
    private static final Pattern BITSANDBYTES = Pattern
            .compile("(.*\\.weight)\\.quant_state\\.bitsandbytes__(nf4|fp4)");
    private static final Pattern MXFP4 = Pattern.compile("(.*\\.experts\\.)(gate_up_proj|down_proj)_blocks");
    /** The nibble of an AWQ word that holds each of its eight columns. */
    private static final int[] AWQ_ORDER = {0, 4, 1, 5, 2, 6, 3, 7};

    private final Path folder;
    private final StoredTensors stored;
    private final QuantisedFormat format;
    private final DerivedTensors all;

    QuantisedTensors(Path folder, StoredTensors stored, QuantisedFormat format) {
        this.folder = folder;
        this.stored = stored;
        this.format = format;
        this.all = new DerivedTensors(stored);
    }

    /** @throws ModelException if the tensors of a matrix are incomplete or disagree */
    StoredTensors derived() {
        for (String name : stored.names()) {
            String module = name.substring(0, name.lastIndexOf('.') + 1);
            String ending = name.substring(module.length());
            if (ACTIVATIONS.matcher(name).matches()) { all.hide(name); }
            switch (format.method()) {
                case BITSANDBYTES -> matching(BITSANDBYTES, name).ifPresent(this::bitsandbytes);
                case MXFP4 -> matching(MXFP4, name).ifPresent(this::mxfp4);
                case AWQ, GPTQ -> {
                    if (ending.equals("qweight")) { integers(module); }
                }
                case FP8, COMPRESSED_TENSORS -> {
                    if (ending.equals("weight_packed")) {
                        packed(module);
                    } else if (ending.equals("weight") && stored.info(name).dtype().bytes() == 1) { eightBits(module); }
                }
            }
        }
        return all;
    }

    private static Optional<Matcher> matching(Pattern pattern, String name) {
        return Optional.of(pattern.matcher(name)).filter(Matcher::matches);
    }

    /** @param matrix builds the matrix from views of the files, in the open scope */
    private void put(String name, long rows, long columns, Stream<String> sources, Supplier<GroupedMatrix> matrix) {
        all.put(name, new Derived(DType.FLOAT32, new long[]{rows, columns}, sources.filter(stored::contains).toList(),
                () -> checked(name, matrix.get()).dense(0, rows),
                device -> Optional.of(checked(name, matrix.get()).copy(device))));
    }

    private GroupedMatrix checked(String name, GroupedMatrix matrix) {
        Tensor scales = matrix.scales();
        long[] shape = {matrix.rows(), Math.ceilDiv(matrix.columns(), matrix.group())};
        if (!Arrays.equals(scales.shape(), shape) || !scales.dtype().floating() || scales.dtype() == DType.FLOAT64
                || matrix.zeros().filter(zeros -> !Arrays.equals(zeros.shape(), shape)).isPresent()) {
            throw damaged("the scales or zeros of " + name + " do not fit its codes");
        }
        if (!Double.isFinite(scales.abs().max().item())) { throw damaged("a scale of " + name + " is not finite"); }
        if (matrix.groups().filter(groups -> groups.count() != matrix.columns() || groups.min().item() < 0
                || groups.max().item() >= shape[1]).isPresent()) {
            throw damaged("the group indices of " + name + " do not fit its scales");
        }
        return matrix;
    }

    private ModelException damaged(String problem) {
        return new ModelException(problem + ", in " + folder + ": expected a model in the format " + format.method()
                + " that its config.json names. Download the model again");
    }

    /** The shape of a tensor that must exist, with one of the given types if there are any. */
    private long[] shape(String name, int rank, DType... types) {
        if (!stored.contains(name)) { throw damaged(name + " is missing"); }
        TensorInfo info = stored.info(name);
        if (rank >= 0 && info.shape().length != rank || LongStream.of(info.shape()).anyMatch(size -> size == 0)
                || types.length > 0 && !List.of(types).contains(info.dtype())) {
            throw damaged(name + " is " + info.dtype() + Arrays.toString(info.shape()));
        }
        return info.shape();
    }

    /** The bytes of each row of a tensor, as a view. */
    private static Tensor bytes(Tensor tensor) {
        Tensor plain = tensor.contiguous();
        return Tensors.view(plain.memory(), DType.UINT8, plain.size(0),
                plain.count() / plain.size(0) * plain.dtype().bytes());
    }

    /** The codes in int32 words, from the lowest bits on; float32 [rows, codes]. */
    private static Tensor unpacked(Tensor words, int bits) {
        return (bits == 4 ? Levels.UINT4 : Levels.UINT8).decode(bytes(words));
    }

    /** Codes [rows, columns] of 4 bits, two in a byte. */
    private static Tensor nibbles(Tensor codes) {
        Tensor pairs = codes.reshape(codes.size(0), -1, 2);
        return pairs.select(2, 1).mul(16).add(pairs.select(2, 0)).to(DType.UINT8);
    }

    private int group(long columns, long groups) {
        int named = format.group();
        return named > 0 && Math.ceilDiv(columns, named) == groups ? named : (int) Math.ceilDiv(columns, groups);
    }

    /** The group of each column; empty if it is missing or the groups are adjacent columns. */
    private Optional<Tensor> groups(String name, int group) {
        if (!stored.contains(name)) { return Optional.empty(); }
        long[] groups = stored.read(name).toLongs();
        return IntStream.range(0, groups.length).allMatch(column -> groups[column] == column / group)
                ? Optional.empty()
                : Optional.of(Tensors.of(groups));
    }

    /** FP8, and the 8-bit forms of compressed-tensors: a scale for the matrix, for each row, group or block. */
    private void eightBits(String module) {
        String weight = module + "weight";
        String scale = module + (stored.contains(module + "weight_scale") ? "weight_scale" : "weight_scale_inv");
        String zero = module + "weight_zero_point";
        long[] shape = shape(weight, 2, DType.UINT8, DType.INT8);
        shape(scale, -1);
        boolean integer = stored.info(weight).dtype() == DType.INT8;
        put(weight, shape[0], shape[1], Stream.of(weight, scale, zero), () -> {
            Tensor given = stored.read(scale);
            Tensor scales = given.reshape(given.rank() == 0 ? 1 : given.size(0), -1);
            if (scales.dtype() == DType.UINT8) { scales = Levels.E8M0.decode(scales); }
            if (stored.contains(zero) && stored.read(zero).to(DType.FLOAT32).abs().max().item() != 0) {
                throw damaged(zero + " is not 0, but only symmetric 8-bit weights are supported");
            }
            int[] block = format.block().filter(any -> given.count() > 1).orElse(new int[]{
                    (int) Math.ceilDiv(shape[0], scales.size(0)), group(shape[1], scales.size(1))});
            if (scales.size(0) != Math.ceilDiv(shape[0], block[0])) {
                throw damaged("the scales of " + weight + " do not fit its codes");
            }
            Tensor ofRows = Tensors.indices(IntStream.range(0, (int) shape[0]).map(row -> row / block[0]).toArray());
            return new GroupedMatrix(integer ? Levels.INT8 : Levels.E4M3, bytes(stored.read(weight)), block[1],
                    scales.indexSelect(0, ofRows), Optional.empty(), Optional.empty());
        });
    }

    /** The packed forms of compressed-tensors: integers in words, or 4-bit floating-point numbers in bytes. */
    private void packed(String module) {
        String codes = module + "weight_packed";
        String scale = module + "weight_scale";
        String global = module + "weight_global_scale";
        long[] shape = shape(codes, 2, DType.INT32, DType.UINT8);
        long groups = shape(scale, 2)[1];
        Stream<String> sources = Stream.of("packed", "scale", "global_scale", "shape", "zero_point", "g_idx")
                .map(ending -> module + "weight_" + ending);
        if (stored.info(codes).dtype() == DType.UINT8) {
            put(module + "weight", shape[0], 2 * shape[1], sources, () -> new GroupedMatrix(Levels.E2M1,
                    stored.read(codes), group(2 * shape[1], groups), stored.contains(global)
                            ? Levels.E4M3.decode(stored.read(scale)).div(stored.read(global).item())
                            : Levels.E8M0.decode(stored.read(scale)).to(DType.BFLOAT16),
                    Optional.empty(), Optional.empty()));
            return;
        }
        long columns;
        shape(module + "weight_shape", 1);
        try (Scope scope = Scope.open()) {
            long[] dense = stored.read(module + "weight_shape").toLongs();
            columns = dense[dense.length - 1];
        }
        int bits = Math.ceilDiv(columns, 8) == shape[1] ? 4 : 8;
        if (Math.ceilDiv(columns * bits, 32) != shape[1] || columns * bits % 8 != 0) {
            throw damaged(codes + " does not hold " + columns + " codes of 4 or 8 bits in a row");
        }
        int group = group(columns, groups);
        put(module + "weight", shape[0], columns, sources, () -> {
            Optional<Tensor> zeros = Optional.of(module + "weight_zero_point").filter(stored::contains)
                    .map(name -> unpacked(stored.read(name).t(), bits).t().narrow(0, 0, shape[0]).to(DType.UINT8));
            Levels levels = zeros.isPresent()
                    ? bits == 4 ? Levels.UINT4 : Levels.UINT8
                    : bits == 4 ? Levels.OFFSET4 : Levels.OFFSET8;
            return new GroupedMatrix(levels, bytes(stored.read(codes)).narrow(1, 0, columns * bits / 8), group,
                    stored.read(scale), zeros, groups(module + "weight_g_idx", group));
        });
    }

    /** AWQ packs the outputs of each input into words, and GPTQ the inputs of each output. */
    private void integers(String module) {
        boolean awq = format.method() == QuantisedFormat.Method.AWQ;
        long[] words = shape(module + "qweight", 2, DType.INT32);
        long groups = shape(module + "scales", 2)[0];
        long rows = awq ? words[1] * 8 : words[1];
        int bits = bits(module, rows);
        long columns = awq ? words[0] : words[0] * 32 / bits;
        int group = group(columns, groups);
        put(module + "weight", rows, columns, Stream.of("qweight", "qzeros", "scales", "g_idx").map(module::concat),
                () -> {
                    Tensor weights = stored.read(module + "qweight");
                    Tensor zeros = unpacked(stored.read(module + "qzeros"), bits);
                    if (awq) {
                        zeros = inColumnOrder(zeros);
                    } else if (format
                            .lowersZeros()) { zeros = zeros.add(1).maskedFill(zeros.eq((1 << bits) - 1.0), 0); }
                    return new GroupedMatrix(bits == 4 ? Levels.UINT4 : Levels.UINT8,
                            awq ? nibbles(inColumnOrder(unpacked(weights, bits)).t()) : bytes(weights.t()), group,
                            stored.read(module + "scales").t(), Optional.of(zeros.t().to(DType.UINT8)),
                            groups(module + "g_idx", group));
                });
    }

    /** The bits of a module's codes, by the words of its zeros. GPTQ's {@code dynamic} sets them for single modules. */
    private int bits(String module, long rows) {
        long all = shape(module + "qzeros", 2, DType.INT32)[1] * Integer.SIZE;
        if (format.method() == QuantisedFormat.Method.AWQ || all % rows != 0) { return format.bits(); }
        if (all / rows != 4 && all / rows != 8) {
            throw new ModelException(
                    module + "qweight in " + folder + " has codes of " + all / rows + " bits: expected 4 or 8."
                            + " Use another release of the model");
        }
        return (int) (all / rows);
    }

    private static Tensor inColumnOrder(Tensor codes) {
        return codes.view(-1, 8).indexSelect(1, Tensors.indices(AWQ_ORDER)).view(codes.shape());
    }

    /** The experts of gpt-oss: [E, O, I / 32, 16], in which the rows of gate and up alternate. */
    private void mxfp4(Matcher blocks) {
        String codes = blocks.group();
        String scales = blocks.group(1) + blocks.group(2) + "_scales";
        long[] shape = shape(codes, 4, DType.UINT8);
        if (shape(scales, 3, DType.UINT8)[0] != shape[0]) { throw damaged(scales + " does not fit its codes"); }
        UnaryOperator<Tensor> order = blocks.group(2).equals(ExpertLayout.GATE_UP)
                ? ExpertLayout::gateFirst
                : UnaryOperator.identity();
        for (int expert = 0; expert < shape[0]; expert++) {
            int index = expert;
            put(blocks.group(1) + expert + "." + blocks.group(2) + ".weight", shape[1], 2 * shape[2] * shape[3],
                    Stream.of(codes, scales),
                    () -> new GroupedMatrix(Levels.E2M1, bytes(order.apply(stored.read(codes).select(0, index))),
                            (int) (2 * shape[3]),
                            Levels.E8M0.decode(order.apply(stored.read(scales).select(0, index))).to(DType.BFLOAT16),
                            Optional.empty(), Optional.empty()));
        }
    }

    /** The blocks of bitsandbytes run through the whole matrix, and the first code of a byte is its high nibble. */
    private void bitsandbytes(Matcher state) {
        String weight = state.group(1);
        JsonNode json;
        shape(state.group(), 1, DType.UINT8);
        try (Scope scope = Scope.open()) {
            json = JSON.readTree(stored.read(state.group()).memory().toArray(ValueLayout.JAVA_BYTE));
        } catch (JacksonException e) {
            throw damaged(state.group() + " is not JSON");
        }
        long rows = json.path("shape").path(0).asLong(0);
        long columns = json.path("shape").path(1).asLong(0);
        int block = json.path("blocksize").asInt(0);
        shape(weight, 2);
        if (block <= 0 || rows <= 0 || columns % 2 != 0 || stored.info(weight).bytes() != rows * columns / 2
                || shape(weight + ".absmax", 1)[0] != Math.ceilDiv(rows * columns, block)) {
            throw damaged("the codes and scales of " + weight + " do not fit " + json);
        }
        List<String> sources = Stream.concat(Stream.of(state.group()),
                Stream.of("", ".absmax", ".quant_map", ".nested_absmax", ".nested_quant_map").map(weight::concat))
                .filter(stored::contains).toList();
        Supplier<Tensor> codes = () -> bytes(stored.read(weight)).view(rows, columns / 2);
        if (state.group(2).equals("nf4") && block >= 32) { // the format of QLoRA, which has faster kernels
            Function<Device, Nf4Matrix> matrix = device -> new Nf4Matrix(rows, columns, block,
                    codes.get().view(-1).copy().to(device), blockScales(weight, json).copy().to(device),
                    Optional.empty());
            all.put(weight, new Derived(DType.FLOAT32, new long[]{rows, columns}, sources,
                    () -> matrix.apply(Device.CPU).dense(0, rows), device -> Optional.of(owned(matrix.apply(device)))));
            return;
        }
        int group = BigInteger.valueOf(columns).gcd(BigInteger.valueOf(block)).intValueExact();
        put(weight, rows, columns, sources.stream(), () -> new GroupedMatrix(
                state.group(2).equals("nf4") ? Levels.NF4 : Levels.FP4,
                nibbles(Levels.UINT4.decode(codes.get()).view(-1, 2).indexSelect(1, Tensors.indices(new int[]{1, 0}))
                        .view(rows, columns)),
                group, repeated(blockScales(weight, json), block / group, rows * columns / group).view(rows, -1),
                Optional.empty(), Optional.empty()));
    }

    private static QuantisedMatrix owned(QuantisedMatrix matrix) {
        matrix.tensors().forEach(Scope::release);
        return matrix;
    }

    /** The scale of each block, float32. Double quantisation stores them as codes. */
    private Tensor blockScales(String weight, JsonNode state) {
        Tensor scales = stored.read(weight + ".absmax");
        if (scales.dtype() != DType.UINT8) { return scales.to(DType.FLOAT32); }
        int block = Math.max(1, state.path("nested_blocksize").asInt(256));
        if (shape(weight + ".nested_quant_map", 1, DType.FLOAT32)[0] != 256
                || shape(weight + ".nested_absmax", 1, DType.FLOAT32)[0] != Math.ceilDiv(scales.count(), block)) {
            throw damaged("the nested scales of " + weight + " do not fit its blocks");
        }
        return stored.read(weight + ".nested_quant_map").indexSelect(0, scales.to(DType.INT64))
                .mul(repeated(stored.read(weight + ".nested_absmax"), block, scales.count()))
                .add(state.path("nested_offset").asDouble(0));
    }

    private static Tensor repeated(Tensor values, long times, long count) {
        return values.unsqueeze(1).expand(values.count(), times).reshape(-1).narrow(0, 0, count);
    }
}
