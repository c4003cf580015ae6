package dev.hone.model.onnx;

import module java.base;
import dev.hone.tensor.safetensors.SafetensorsEntry;

/**
 * Collects the nodes and tensors of an ONNX model, and writes its file. Methods take and return the names of values.
 *
 * @see <a href="https://github.com/onnx/onnx/blob/main/onnx/onnx.proto">the numbers of the fields</a>
 */
public final class OnnxGraph {
    /** Protocol Buffers limit a file to 2 GiB. */
    public static final long MOST_INLINE_BYTES = 2_000_000_000L;
    /** Appended to the name of a model's file, for weights that do not fit into it. */
    public static final String DATA = "_data";

    private static final int IR_VERSION = 8;
    private static final int OPSET = 17;
    private static final int FLOAT = 1;
    private static final int INT64 = 7;
    // fields of GraphProto
    private static final int NODE = 1;
    private static final int INITIALIZER = 5;
    private static final int INPUT = 11;
    private static final int OUTPUT = 12;
    // fields of TensorProto
    private static final int RAW_DATA = 9;
    private static final int EXTERNAL_DATA = 13;
    private static final int DATA_LOCATION = 14;

    private final Proto graph = new Proto().text(2, "hone");
    private final Map<String, SafetensorsEntry> weights = new LinkedHashMap<>();
    private int values;

    OnnxGraph() {}

    /** [batch, tokens] int64. */
    String input(String name) {
        graph.message(INPUT, matrix(name, INT64, new Proto().text(2, "tokens")));
        return name;
    }

    /** [batch, columns] float32. */
    void output(String name, String value, int columns) {
        node("Identity", List.of(), name, value);
        graph.message(OUTPUT, matrix(name, FLOAT, new Proto().number(1, columns)));
    }

    private static Proto matrix(String name, int type, Proto columns) {
        Proto shape = new Proto().message(1, new Proto().text(2, "batch")).message(1, columns);
        Proto tensorType = new Proto().number(1, type).message(2, shape);
        return new Proto().text(1, name).message(2, new Proto().message(1, tensorType));
    }

    String op(String type, String... inputs) { return node(type, List.of(), name(type), inputs); }

    String op(String type, Proto attribute, String... inputs) {
        return node(type, List.of(attribute), name(type), inputs);
    }

    private String node(String type, List<Proto> attributes, String output, String... inputs) {
        Proto node = new Proto().text(2, output).text(3, output).text(4, type);
        Stream.of(inputs).forEach(input -> node.text(1, input));
        attributes.forEach(attribute -> node.message(5, attribute));
        graph.message(NODE, node);
        return output;
    }

    private String name(String kind) { return kind + "_" + values++; }

    static Proto attribute(String name, int value) { return new Proto().text(1, name).number(3, value).number(20, 2); }

    static Proto attribute(String name, float value) { return new Proto().text(1, name).real(2, value).number(20, 1); }

    static Proto listAttribute(String name, int... list) {
        Proto attribute = new Proto().text(1, name).number(20, 7);
        IntStream.of(list).forEach(value -> attribute.number(8, value));
        return attribute;
    }

    static Proto axis(int axis) { return attribute("axis", axis); }

    String toFloat(String x) { return op("Cast", attribute("to", FLOAT), x); }

    String transpose(String x, int... order) { return op("Transpose", listAttribute("perm", order), x); }

    String unsqueeze(String x, long... axes) { return op("Unsqueeze", x, indices(axes)); }

    /** A range of the last axis. */
    String columns(String x, long from, long to) { return op("Slice", x, indices(from), indices(to), indices(-1)); }

    String times(String x, double factor) { return op("Mul", x, number(factor)); }

    /** A float32 scalar. */
    String number(double value) { return floats(new double[]{value}); }

    /** A float32 vector. */
    String numbers(double[] vector) { return floats(vector, vector.length); }

    /** An int64 scalar. */
    String index(long value) { return longs(new long[]{value}); }

    /** An int64 vector. */
    String indices(long... vector) { return longs(vector, vector.length); }

    private String floats(double[] elements, long... shape) {
        ByteBuffer bytes = ByteBuffer.allocate(elements.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        DoubleStream.of(elements).forEach(value -> bytes.putFloat((float) value));
        return constant(FLOAT, shape, bytes.array());
    }

    private String longs(long[] elements, long... shape) {
        ByteBuffer bytes = ByteBuffer.allocate(elements.length * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        LongStream.of(elements).forEach(bytes::putLong);
        return constant(INT64, shape, bytes.array());
    }

    private String constant(int type, long[] shape, byte[] bytes) {
        String name = name("constant");
        graph.message(INITIALIZER, tensor(name, type, shape).bytes(RAW_DATA, bytes));
        return name;
    }

    private static Proto tensor(String name, int type, long[] shape) {
        Proto tensor = new Proto().number(2, type).text(8, name);
        LongStream.of(shape).forEach(size -> tensor.number(1, size));
        return tensor;
    }

    /** A float32 tensor of the model. It is stored once, however often it is used. */
    String weight(SafetensorsEntry tensor) {
        weights.putIfAbsent(tensor.name(), tensor);
        return tensor.name();
    }

    boolean hasWeight(String name) { return weights.containsKey(name); }

    /**
     * Completes the graph and writes it. Call it once.
     *
     * @param mostInline if the weights have more bytes, they go into a second file
     */
    public void write(Path file, long mostInline) throws IOException {
        boolean inline = weights.values().stream().mapToLong(SafetensorsEntry::bytes).sum() <= mostInline;
        String data = file.getFileName() + DATA;
        long offset = 0;
        for (SafetensorsEntry weight : weights.values()) {
            Proto tensor = tensor(weight.name(), FLOAT, weight.shape());
            graph.message(INITIALIZER,
                    inline ? tensor.tensor(RAW_DATA, weight) : external(tensor, data, offset, weight.bytes()));
            offset += weight.bytes();
        }
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file))) {
            new Proto().number(1, IR_VERSION).text(2, "Hone").message(8, new Proto().number(2, OPSET)).message(7, graph)
                    .write(out);
        }
        if (inline) { return; }
        try (OutputStream out = Files.newOutputStream(file.resolveSibling(data))) {
            weights.values().forEach(weight -> Proto.copy(weight, out));
        }
    }

    private static Proto external(Proto tensor, String file, long offset, long bytes) {
        new TreeMap<>(Map.of("location", file, "offset", Long.toString(offset), "length", Long.toString(bytes)))
                .forEach((key, value) -> tensor.message(EXTERNAL_DATA, new Proto().text(1, key).text(2, value)));
        return tensor.number(DATA_LOCATION, 1);
    }
}
