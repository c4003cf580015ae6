package dev.hone.model.onnx;

import static dev.hone.model.onnx.OnnxGraph.axis;

import module java.base;
import dev.hone.model.family.HeadPlan;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.model.head.ScoreNormaliser;
import dev.hone.model.head.SentenceModules;
import dev.hone.tensor.safetensors.SafetensorsEntry;

/**
 * Builds the graph of a model that classifies or scores: encoder, pooling, head and normaliser. Its output
 * {@code logits} has one column for each label, or one for the expected score of bins.
 */
public final class ScoreGraph {
    private static final float EPSILON = 1e-12f;

    private final OnnxGraph graph = new OnnxGraph();
    private final RewardModel model;
    private final GraphModules modules;
    private final EncoderGraph encoder;

    private ScoreGraph(RewardModel model, List<SafetensorsEntry> tensors) {
        this.model = model;
        this.modules = new GraphModules(graph,
                tensors.stream().collect(Collectors.toMap(SafetensorsEntry::name, each -> each)));
        this.encoder = new EncoderGraph(modules, model.backbone().config(), model.backbone().spec());
    }

    /**
     * @param tensors of the model in float32, with its adapter merged
     * @throws dev.hone.model.ModelException with the name of a part that cannot be written
     */
    public static OnnxGraph of(RewardModel model, List<SafetensorsEntry> tensors) {
        if (model.meaning().kind() == ScoreMeaning.Kind.STEPS) {
            throw GraphModules.unsupported("a model that scores each step (score_kind)");
        }
        return new ScoreGraph(model, tensors).build(model.readsTokenTypes());
    }

    static boolean averagesBins(RewardModel model) {
        return model.meaning().kind() == ScoreMeaning.Kind.BINS && !InputFiles.classifies(model);
    }

    private OnnxGraph build(boolean typed) {
        String hidden = encoder.hidden(typed);
        String raw = head(model.sentenceModules().map(all -> sentence(all, hidden)).orElseGet(() -> pooled(hidden)));
        String scores = model.normaliser().map(normaliser -> normalised(normaliser, raw)).orElse(raw);
        boolean bins = averagesBins(model);
        graph.output("logits", bins ? expected(scores) : scores, bins ? 1 : model.labels());
        modules.requireAllUsed();
        return graph;
    }

    private String pooled(String hidden) {
        String pooled = pool(switch (model.pooling()) {
            case FIRST -> SentenceModules.Mode.CLS;
            case MEAN -> SentenceModules.Mode.MEAN;
            case LAST -> SentenceModules.Mode.LASTTOKEN;
        }, hidden, 0);
        if (!model.normalisesMean()) { return pooled; }
        double[] ones = DoubleStream.generate(() -> 1).limit(model.backbone().width()).toArray();
        return graph.op("LayerNormalization", OnnxGraph.attribute("epsilon", EPSILON), pooled, graph.numbers(ones));
    }

    private String sentence(SentenceModules all, String hidden) {
        String x = graph.op("Concat", axis(1),
                all.pooling().stream().map(mode -> pool(mode, hidden, model.input().unpooledTokens()))
                        .toArray(String[]::new));
        for (SentenceModules.Step step : all.steps()) {
            x = switch (step) {
                case SentenceModules.Dense dense -> {
                    String projected = modules.linear(dense.name(), x);
                    yield dense.activation().map(activation -> modules.activate(activation, projected))
                            .orElse(projected);
                }
                case SentenceModules.Normalize _ -> graph.op("LpNormalization", x);
            };
        }
        return x;
    }

    /** [N, T, D] → [N, D], without the first {@code skipped} tokens of each row. */
    private String pool(SentenceModules.Mode mode, String hidden, int skipped) {
        Supplier<String> counts = () -> graph.toFloat(graph.op("Add", encoder.positions(), graph.index(1)));
        Supplier<String> mask = () -> graph.op("Mul", encoder.mask(),
                graph.toFloat(graph.op("GreaterOrEqual", encoder.positions(), graph.index(skipped))));
        return switch (mode) {
            case CLS -> graph.op("Gather", axis(1), hidden, graph.index(skipped));
            case LASTTOKEN -> mean(hidden, graph.toFloat(graph.op("Equal", counts.get(), sum(encoder.mask()))));
            case MEAN -> mean(hidden, mask.get());
            case WEIGHTEDMEAN -> mean(hidden, graph.op("Mul", mask.get(), counts.get()));
            case MEAN_SQRT_LEN_TOKENS -> graph.op("Mul", mean(hidden, mask.get()), graph.op("Sqrt", sum(mask.get())));
            case MAX -> {
                String bias = graph.times(graph.op("Sub", graph.number(1), graph.unsqueeze(mask.get(), 2)),
                        EncoderGraph.HIDDEN);
                yield graph.op("Flatten",
                        graph.op("ReduceMax", OnnxGraph.listAttribute("axes", 1), graph.op("Add", hidden, bias)));
            }
        };
    }

    /** @param weights [N, T] */
    private String mean(String hidden, String weights) {
        return graph.op("Div", graph.op("Flatten", graph.op("MatMul", graph.unsqueeze(weights, 1), hidden)),
                sum(weights));
    }

    /** The sum of each row, [N, 1]. */
    private String sum(String rows) { return graph.op("ReduceSum", rows, graph.indices(1)); }

    private String head(String pooled) {
        HeadPlan plan = model.head().plan();
        return modules.linear(plan.output(), plan.dense().map(dense -> {
            String active = modules.activate(dense.activation(), modules.linear(dense.name(), pooled));
            return dense.norm().map(norm -> modules.layerNorm(norm.name(), norm.form().epsilon(), active))
                    .orElse(active);
        }).orElse(pooled));
    }

    /** The normaliser is linear, so its value one unit above the mean is its factor. */
    private String normalised(ScoreNormaliser normaliser, String scores) {
        double[] means = normaliser.means().stream().mapToDouble(Double::doubleValue).toArray();
        double[] factors = normaliser.apply(DoubleStream.of(means).map(mean -> mean + 1).toArray());
        return graph.op("Mul", graph.op("Sub", scores, graph.numbers(means)), graph.numbers(factors));
    }

    private String expected(String scores) {
        ScoreMeaning bins = model.meaning();
        double[] values = IntStream.range(0, model.labels()).mapToDouble(k -> bins.lowest() + k * bins.width())
                .toArray();
        return sum(graph.op("Mul", graph.op("Softmax", scores), graph.numbers(values)));
    }
}
