package dev.hone.model.onnx;

import module java.base;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.tensor.autograd.Activation;
import dev.hone.tensor.safetensors.SafetensorsEntry;

/**
 * Adds a model's projections, norms and activations to a graph. A module has a bias if the model has that tensor.
 *
 * @param tensors of the model in float32, by name
 */
record GraphModules(OnnxGraph graph, Map<String, SafetensorsEntry> tensors) {
    private SafetensorsEntry tensor(String name) { return Objects.requireNonNull(tensors.get(name), name); }

    String weight(String name) { return graph.weight(tensor(name)); }

    String rows(String table, String indices) { return graph.op("Gather", weight(table), indices); }

    private Optional<String> bias(String module) {
        return Optional.of(module + ".bias").filter(tensors::containsKey).map(this::weight);
    }

    String linear(String module, String x) {
        SafetensorsEntry matrix = tensor(module + ".weight");
        long[] shape = matrix.shape();
        String product = graph.op("MatMul", x, graph.weight(HubFolder.entry(matrix.name(), matrix.dtype(),
                new long[]{shape[1], shape[0]}, () -> HubFolder.values(matrix).t().contiguous())));
        return bias(module).map(bias -> graph.op("Add", product, bias)).orElse(product);
    }

    /** Equally wide results: one of each module, or all of a single module. */
    List<String> projections(String prefix, List<String> modules, int results, String x) {
        List<String> all = modules.stream().map(module -> linear(prefix + module, x)).toList();
        if (all.size() == results) { return all; }
        long width = tensor(prefix + modules.getFirst() + ".weight").shape()[0] / results;
        return LongStream.range(0, results).mapToObj(i -> graph.columns(all.getFirst(), i * width, (i + 1) * width))
                .toList();
    }

    String layerNorm(String module, double epsilon, String x) {
        return graph.op("LayerNormalization", OnnxGraph.attribute("epsilon", (float) epsilon),
                Stream.concat(Stream.of(x, weight(module + ".weight")), bias(module).stream()).toArray(String[]::new));
    }

    String activate(Activation activation, String x) {
        return switch (activation) {
            case GELU -> gelu(x, graph.op("Erf", graph.op("Div", x, graph.number(Math.sqrt(2)))));
            case GELU_TANH -> {
                String cubic = graph.op("Add", x, graph.times(graph.op("Pow", x, graph.number(3)), 0.044715));
                yield gelu(x, graph.op("Tanh", graph.times(cubic, Math.sqrt(2 / Math.PI))));
            }
            case RELU -> graph.op("Relu", x);
            case TANH -> graph.op("Tanh", x);
            case SILU -> graph.op("Mul", x, graph.op("Sigmoid", x));
            case SQUARED_RELU -> graph.op("Mul", x, graph.op("Relu", x));
            case QUICK_GELU -> graph.op("Mul", x, graph.op("Sigmoid", graph.times(x, 1.702)));
        };
    }

    private String gelu(String x, String erf) {
        return graph.times(graph.op("Mul", x, graph.op("Add", erf, graph.number(1))), 0.5);
    }

    /** A tensor that the graph has not read belongs to a computation that it lacks. */
    void requireAllUsed() {
        tensors.keySet().stream().filter(name -> !graph.hasWeight(name)).sorted().findFirst().ifPresent(name -> {
            throw unsupported("the module of the tensor " + name);
        });
    }

    static ModelException unsupported(String part) {
        return new ModelException(
                "Hone cannot write " + part + " as ONNX: run this model with hone serve or hone-runtime");
    }
}
