package dev.hone.model.hub;

import dev.hone.config.Checks;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.TrainingRecord;
import dev.hone.model.backbone.Model;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsWriter;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * A weighted sum of models with the same tensors. An adapter counts as the model that it makes, so the products of its
 * factors are added, and not the factors. Each tensor is read when it is written.
 *
 * @param terms their weights add up to 1. The first one gives the configuration, the tokenizer and the template.
 */
public record ModelAverage(List<Term> terms) {
    private static final double ROUNDING = 1e-6;

    /** @param base the weights of an adapter; for a whole model, the model itself */
    public record Term(Path model, Path base, double weight) {
        public static Term of(Path model, double weight) {
            return new Term(model, AdapterFolder.weights(model), weight);
        }

        boolean isAdapter() { return AdapterFolder.isAdapter(model); }

        Path text() { return Tokenizer.file(model).isPresent() ? model : base; }
    }

    public ModelAverage {
        terms = List.copyOf(terms);
        new Checks().require(Math.abs(rest(terms)) < ROUNDING, "weights", terms.stream().map(Term::weight).toList(),
                "numbers that add up to 1", "Or give the model from which the others were trained as --base.").done();
    }

    /** The base plus the weighted updates, which are the differences of the models to it. */
    public static ModelAverage ofUpdates(List<Term> models, Path base) {
        return new ModelAverage(Stream.concat(models.stream(),
                Stream.of(Term.of(base, rest(models))).filter(term -> Math.abs(term.weight) >= ROUNDING)).toList());
    }

    private static double rest(List<Term> terms) { return 1 - terms.stream().mapToDouble(Term::weight).sum(); }

    /**
     * Writes a whole model.
     *
     * @param asTrained whether an adapter of QLoRA gets the dequantised weights of its training
     * @throws ModelException with the first tensor or token in which the models differ
     */
    public void write(Path out, ModelFolder.Format format, boolean asTrained) {
        Term first = terms.getFirst();
        Quantisation codes = asTrained ? WeightFormat.trained(first.model) : Quantisation.NONE;
        List<Runnable> closers = new ArrayList<>();
        try {
            List<Weights> all = terms.stream().map(term -> Weights.open(term, asTrained, codes, first, closers))
                    .toList();
            IntStream.range(1, all.size())
                    .forEach(i -> requireAlike(all.getFirst().byName, all.get(i).byName, terms.get(i)));
            HubFolder.create(out);
            SafetensorsWriter.writeModel(out, all.getFirst().byName.values().stream()
                    .map(entry -> entry.dtype().floating()
                            ? HubFolder.entry(entry.name(), format.dtype(), entry.shape(), () -> sum(all, entry.name()))
                            : entry)
                    .toList(), format.shardBytes());
            all.getFirst().layout.writeConfig(out, all.getFirst().config, format.dtype());
        } finally {
            closers.reversed().forEach(Runnable::run);
        }
        if (first.isAdapter()) {
            Models.copyText(first.model, first.base, out, AdapterFolder.scores(first.model));
        } else {
            HubFolder.copyCompanions(first.model, out);
        }
        TrainingRecord.read(first.model).merged(MergedQlora.record(first.base, codes)).write(out);
    }

    /** The tensors of a term in float32, by their names in a file. */
    private record Weights(Map<String, SafetensorsEntry> byName, ObjectNode config, WeightLayout layout) {
        /** @param ofFirst the quantisation of the first term, which its base gets too */
        static Weights open(Term term, boolean asTrained, Quantisation ofFirst, Term first, List<Runnable> closers) {
            Quantisation codes = !term.isAdapter() && term.model.equals(first.base)
                    ? ofFirst
                    : asTrained ? WeightFormat.trained(term.model) : Quantisation.NONE;
            Model model = Models.forMerging(term.model, term.base, codes);
            closers.add(model::close);
            WeightLayout layout = new WeightLayout(model);
            closers.add(layout::close);
            ObjectNode config = model.savedConfig();
            Map<String, SafetensorsEntry> byName = new LinkedHashMap<>();
            layout.arrange(ModelFolder.entries(model, config, DType.FLOAT32, parameter -> parameter.value().here()),
                    Optional.of(DType.FLOAT32))
                    .forEach(entry -> byName.put(entry.name(), entry));
            return new Weights(byName, config, layout);
        }
    }

    private Tensor sum(List<Weights> all, String name) {
        Tensor sum = HubFolder.values(Objects.requireNonNull(all.getFirst().byName.get(name)))
                .mul(terms.getFirst().weight);
        for (int i = 1; i < all.size(); i++) {
            try (Scope scope = Scope.open()) {
                sum.addInPlace(HubFolder.values(Objects.requireNonNull(all.get(i).byName.get(name))),
                        terms.get(i).weight);
            }
        }
        return sum;
    }

    private void requireAlike(Map<String, SafetensorsEntry> expected, Map<String, SafetensorsEntry> found, Term other) {
        Path text = terms.getFirst().text();
        Path otherText = other.text();
        Stream.concat(expected.keySet().stream(), found.keySet().stream())
                .filter(name -> !shape(expected, name).equals(shape(found, name))).findFirst()
                .map(name -> "the tensor " + name + " is " + shape(found, name) + ", expected " + shape(expected, name))
                .or(() -> Tokenizer.file(text).flatMap(_ -> Tokenizer.file(otherText))
                        .flatMap(_ -> Vocabulary.read(text).difference(Vocabulary.read(otherText), true))
                        .map(token -> "the rows of the tensor " + expected.keySet().iterator().next()
                                + " mean other tokens: " + token))
                .ifPresent(difference -> {
                    throw new ModelException(other.model + " does not fit " + terms.getFirst().model + ": " + difference
                            + ". Merge only models that were trained from the same one");
                });
    }

    private static String shape(Map<String, SafetensorsEntry> tensors, String name) {
        return Optional.ofNullable(tensors.get(name)).map(entry -> Arrays.toString(entry.shape())).orElse("missing");
    }

    /** Writes an adapter if all terms are plain LoRA adapters on one base, or that base. Otherwise it writes a whole model. */
    public void writeSmallest(Path out, ModelFolder.Format format) {
        AdapterSum.of(terms).ifPresentOrElse(sum -> sum.write(out), () -> write(out, format, true));
    }
}
