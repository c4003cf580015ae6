package dev.hone.model.onnx;

import static dev.hone.model.onnx.OnnxGraph.axis;

import module java.base;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelSpec;
import dev.hone.model.RopeSpec;
import dev.hone.model.family.Families;
import dev.hone.model.family.InputConvolution;
import dev.hone.model.family.RelativePositions;
import dev.hone.model.family.TensorNames;

/**
 * Builds the graph of an encoder from its {@link ModelSpec} and its {@link TensorNames}. A batch has N rows of T tokens,
 * which are padded at their end.
 */
final class EncoderGraph {
    /** Added to the scores of hidden keys. It is finite, because a padding token may see no key at all. */
    static final double HIDDEN = -1e9;

    private final GraphModules modules;
    private final OnnxGraph graph;
    private final ModelSpec spec;
    private final TensorNames names;
    private final Optional<RelativePositions> relative;
    private final Optional<InputConvolution> convolution;
    private final String ids;
    private final String mask;
    /** [T] from 0. */
    private final String positions;
    /** The values that several layers read. */
    private final Map<Object, String> shared = new HashMap<>();

    EncoderGraph(GraphModules modules, HubConfig config, ModelSpec spec) {
        if (spec.attention().rotatesByLength()) {
            throw GraphModules.unsupported("rotary positions that depend on the length of a text (rope_type)");
        }
        this.modules = modules;
        this.graph = modules.graph();
        this.spec = spec;
        this.names = Families.of(config).names();
        this.relative = RelativePositions.of(config);
        this.convolution = InputConvolution.of(config);
        this.ids = graph.input("input_ids");
        this.mask = graph.toFloat(graph.input("attention_mask"));
        String tokens = graph.op("Gather", graph.op("Shape", ids), graph.index(1));
        this.positions = graph.op("Range", graph.index(0), tokens, graph.index(1));
    }

    /** [N, T] float32: 1 for a token, 0 for padding. */
    String mask() { return mask; }

    String positions() { return positions; }

    /**
     * The last hidden states, [N, T, D].
     *
     * @param typed whether the graph has the input {@code token_type_ids}; otherwise every token has type 0
     */
    String hidden(boolean typed) {
        String x = norm(names.wordsNorm().orElse(names.norm()), embeddings(typed));
        for (int index = 0; index < spec.size().layers(); index++) {
            x = index == 0 && convolution.isPresent() ? convolved(convolution.get(), x) : layer(index, x);
        }
        return spec.norm().first() ? norm(names.norm(), x) : x;
    }

    /** The first layer plus the convolution of its input, in which padding counts as zero. */
    private String convolved(InputConvolution form, String x) {
        String channels = graph.transpose(graph.op("Mul", x, graph.unsqueeze(mask, 2)), 0, 2, 1);
        String sums = graph.op("Conv", OnnxGraph.listAttribute("pads", form.taps() / 2, (form.taps() - 1) / 2),
                channels,
                modules.weight(form.name() + ".weight"), modules.weight(form.name() + ".bias"));
        return norm(form.norm(),
                graph.op("Add", layer(0, x), modules.activate(form.activation(), graph.transpose(sums, 0, 2, 1))));
    }

    private String embeddings(boolean typed) {
        List<String> parts = new ArrayList<>(List.of(modules.rows(names.words(), ids)));
        names.positions().ifPresent(table -> parts
                .add(modules.rows(table, graph.op("Add", positions, graph.index(spec.embedding().firstPosition())))));
        names.types().ifPresent(
                table -> parts.add(modules.rows(table, typed ? graph.input("token_type_ids") : graph.index(0))));
        if (spec.embedding().taskTypes() > 0) {
            parts.add(modules.rows(names.stored().root() + TensorNames.TASK_TYPES, graph.index(0)));
        }
        return parts.stream().reduce((sum, part) -> graph.op("Add", sum, part)).orElseThrow();
    }

    private String norm(String module, String x) { return modules.layerNorm(module, spec.norm().epsilon(), x); }

    private String layer(int index, String x) {
        TensorNames.Layer layer = (index == 0 && spec.norm().first() ? names.withoutFirstNorm() : names).layer();
        String prefix = layer.prefix().formatted(index);
        String middle = residual(prefix, layer.attention(), x, input -> attention(index, prefix, input));
        return residual(prefix, layer.feedForward(), middle, input -> feedForward(prefix, input));
    }

    private String residual(String prefix, TensorNames.Norms norms, String x, UnaryOperator<String> half) {
        String sum = graph.op("Add", half.apply(norms.before().map(name -> norm(prefix + name, x)).orElse(x)), x);
        return norms.ofSum().map(name -> norm(prefix + name, sum)).orElse(sum);
    }

    private String feedForward(String prefix, String x) {
        boolean gated = spec.feedForward().gated();
        List<String> inner = modules.projections(prefix, names.layer().inner().in(), gated ? 2 : 1, x);
        String active = modules.activate(spec.feedForward().activation(), inner.getFirst());
        return modules.linear(prefix + names.layer().inner().out(),
                gated ? graph.op("Mul", active, inner.getLast()) : active);
    }

    private String attention(int index, String prefix, String x) {
        List<String> projected = modules.projections(prefix, names.layer().projections(), 3, x);
        String queries = rotated(index, heads(projected.get(0)));
        String keys = rotated(index, heads(projected.get(1)));
        String scores = products(queries, keys);
        if (relative.orElse(null) instanceof RelativePositions.Disentangled form) {
            scores = disentangled(form, prefix, queries, keys, scores);
        }
        int window = spec.attention().windows().get(index);
        String weights = graph.op("Softmax", graph.op("Add", graph.times(scores, spec.attention().scores().factor()),
                once(window, () -> bias(window))));
        String mixed = graph.transpose(graph.op("MatMul", weights, heads(projected.get(2))), 0, 2, 1, 3);
        long width = (long) spec.attention().heads() * spec.attention().headSize();
        return modules.linear(prefix + names.layer().output(), graph.op("Reshape", mixed, graph.indices(0, 0, width)));
    }

    /** [N, T, H·K] → [N, H, T, K]. */
    private String heads(String x) {
        String shape = graph.indices(0, 0, spec.attention().heads(), spec.attention().headSize());
        return graph.transpose(graph.op("Reshape", x, shape), 0, 2, 1, 3);
    }

    private String products(String rows, String columns) {
        return graph.op("MatMul", rows, graph.transpose(columns, 0, 1, 3, 2));
    }

    private String rotated(int index, String x) {
        if (spec.attention().ropes().get(index).isEmpty()) { return x; }
        RopeSpec rope = spec.attention().ropes().get(index).get();
        int size = spec.attention().headSize();
        if (rope.adjacent() || rope.columns() != size) {
            throw GraphModules.unsupported("rotary positions for a part of each head (partial_rotary_factor)");
        }
        String angles = once(rope, () -> {
            String half = graph.op("Mul", graph.unsqueeze(graph.toFloat(positions), 1),
                    graph.numbers(rope.frequencies(1)));
            return graph.op("Concat", axis(-1), half, half);
        });
        UnaryOperator<String> table = op -> once(List.of(rope, op),
                () -> graph.times(graph.op(op, angles), rope.length()));
        String turned = graph.op("Concat", axis(-1), graph.op("Neg", graph.columns(x, size / 2, size)),
                graph.columns(x, 0, size / 2));
        return graph.op("Add", graph.op("Mul", x, table.apply("Cos")), graph.op("Mul", turned, table.apply("Sin")));
    }

    /** The bias of the scaled scores: for padding, for keys beyond the window, and for relative positions. */
    private String bias(int window) {
        String bias = graph.times(graph.op("Sub", graph.number(1), graph.unsqueeze(mask, 1, 2)), HIDDEN);
        if (window > 0) {
            String far = graph.op("GreaterOrEqual", graph.op("Abs", distances()), graph.index(window));
            bias = graph.op("Add", bias, graph.times(graph.toFloat(far), HIDDEN));
        }
        if (relative.orElse(null) instanceof RelativePositions.Bias form) {
            bias = graph.op("Add", bias, graph.transpose(modules.rows(form.table(), tableRows(form)), 2, 0, 1));
        }
        return bias;
    }

    /** [T, T] the query's position minus the key's. */
    private String distances() { return graph.op("Sub", graph.unsqueeze(positions, 1), positions); }

    /** [T, T] the row of the table for each query and key. */
    private String tableRows(RelativePositions form) {
        int farthest = spec.size().positions();
        long[] rows = IntStream.rangeClosed(-farthest, farthest).mapToLong(form::row).toArray();
        return graph.op("Gather", graph.indices(rows), graph.op("Add", distances(), graph.index(farthest)));
    }

    /** Adds the products of queries and keys with the projected relative positions. */
    private String disentangled(RelativePositions.Disentangled form, String prefix, String queries, String keys,
            String scores) {
        String table = once(form.table(), () -> {
            String stored = graph.unsqueeze(modules.weight(form.table()), 0);
            return form.norm().map(name -> norm(name, stored)).orElse(stored);
        });
        String rows = once(form, () -> graph.op("Expand", tableRows(form), graph.op("Shape", scores)));
        List<String> projections = form.sharesProjections()
                ? names.layer().projections()
                : List.of("attention.self.pos_query_proj", "attention.self.pos_key_proj");
        String sum = scores;
        if (form.toPosition()) {
            String all = products(queries, heads(modules.linear(prefix + projections.get(1), table)));
            sum = graph.op("Add", sum, graph.op("GatherElements", axis(3), all, rows));
        }
        if (form.fromPosition()) {
            String all = products(heads(modules.linear(prefix + projections.get(0), table)), keys);
            sum = graph.op("Add", sum, graph.op("GatherElements", axis(2), all, rows));
        }
        return sum;
    }

    private String once(Object key, Supplier<String> value) { return shared.computeIfAbsent(key, _ -> value.get()); }
}
