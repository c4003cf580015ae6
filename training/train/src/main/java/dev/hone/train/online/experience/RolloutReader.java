package dev.hone.train.online.experience;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.head.ActorCritic;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packer;
import dev.hone.train.data.Batch;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.loop.Outputs;
import dev.hone.train.loop.ReadTokens;
import dev.hone.train.loop.Signal;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.online.step.ImportanceWeights;
import dev.hone.train.online.step.RolloutInputBuilder;
import dev.hone.train.plan.Corrections;
import dev.hone.train.settings.ModelRole;

/** Computes the log-probs and values of new completions before the first training step. */
public record RolloutReader(ActorCritic model, double temperature, ValueBins bins, Microbatches microbatches,
        ModelPlacement placement) {
    /** Tokens per chunk; the float32 logits of two models are in memory together. */
    private static final long CHUNK = 256;

    /** New columns of a row. */
    private record Columns(Map<Column, float[]> numbers) {}

    /**
     * Adds the log-probs of the policy ({@link Column#BEHAVIOUR}, {@link Column#WHOLE}) and the values of the
     * critics to the rows. The work starts on the ranks that have the models, and the supplier returns the result.
     */
    public Supplier<List<Example>> reading(List<Example> rows) {
        Microbatches amongPeers = new Microbatches(microbatches.tokens(), placement.peers());
        boolean together = model.critics().isEmpty()
                || placement.at(ModelRole.CRITIC) == placement.at(ModelRole.POLICY);
        RolloutReader first = together
                ? this
                : new RolloutReader(new ActorCritic(model.policy(), List.of()), temperature, bins, amongPeers,
                        ModelPlacement.everywhere(amongPeers.ranks()));
        Supplier<List<Columns>> logProbs = placement.reads(ModelRole.POLICY, Columns.class,
                () -> amongPeers.read(rows, Columns.class, first::columns));
        Supplier<List<Example>> valued = together ? () -> rows : valuing(rows);
        return () -> with(valued.get(), logProbs.get());
    }

    /** As {@link #reading}, without a pass of the policy. Each critic must be a separate model. */
    Supplier<List<Example>> valuing(List<Example> rows) {
        if (model.critics().isEmpty()) { return () -> rows; }
        Microbatches amongPeers = new Microbatches(microbatches.tokens(), placement.peers());
        Supplier<List<Columns>> values = placement.reads(ModelRole.CRITIC, Columns.class,
                () -> amongPeers.read(rows, Columns.class, this::values));
        return () -> with(rows, values.get());
    }

    private static List<Example> with(List<Example> rows, List<Columns> columns) {
        if (columns.isEmpty()) { return rows; }
        return IntStream.range(0, rows.size()).mapToObj(i -> {
            Example row = rows.get(i);
            for (Map.Entry<Column, float[]> each : columns.get(i).numbers().entrySet()) {
                row = row.with(each.getKey(), each.getValue());
            }
            return row;
        }).toList();
    }

    private List<Columns> columns(List<Example> part) {
        RolloutInputBuilder builder = new RolloutInputBuilder(
                model, ForwardOptions.PLAIN, new RolloutInputBuilder.Reading(temperature, 1, false, bins,
                        Optional.empty(), ImportanceWeights.of(Corrections.NONE)),
                ModelPlacement.everywhere(Collective.ALONE));
        try (Scope scope = Scope.open()) {
            Outputs outputs = builder.outputs(Tape.inference(), part);
            ReadTokens tokens = new ReadTokens(part);
            Map<Column, float[]> all = new TreeMap<>();
            all.put(Column.BEHAVIOUR, outputs.get(Signal.LOG_PROBS).narrow(0, 0, tokens.total()).toFloats());
            outputs.find(Signal.WHOLE_LOG_PROBS)
                    .ifPresent(whole -> all.put(Column.WHOLE, whole.narrow(0, 0, tokens.total()).toFloats()));
            for (int critic = 0; critic < model.critics().size(); critic++) {
                all.put(RolloutInputBuilder.VALUES.get(critic), builder.values(outputs, part, critic).toFloats());
            }
            return cut(all, tokens, part.size());
        }
    }

    private static List<Columns> cut(Map<Column, float[]> all, ReadTokens tokens, int rows) {
        return IntStream.range(0, rows).mapToObj(row -> {
            Map<Column, float[]> ofRow = new TreeMap<>(all);
            ofRow.replaceAll((column, numbers) -> tokens.cut(numbers, row));
            return new Columns(ofRow);
        }).toList();
    }

    /** The values of critics that are separate models. */
    private List<Columns> values(List<Example> part) {
        try (Scope scope = Scope.open()) {
            ReadTokens tokens = new ReadTokens(part);
            TokenBatch rows = Batch.input(part, model.policy());
            Tensor before = Tensors.indices(tokens.predictors()).to(model.policy().device());
            Map<Column, float[]> all = new TreeMap<>();
            for (int critic = 0; critic < model.critics().size(); critic++) {
                all.put(RolloutInputBuilder.VALUES.get(critic),
                        bins.values(model.critics().get(critic).model().orElseThrow()
                                .tokenScores(Tape.inference(), rows, ForwardOptions.PLAIN).indexSelect(0, before))
                                .toFloats());
            }
            return cut(all, tokens, part.size());
        }
    }

    /** KL(π ‖ π_ref) over the whole vocabulary at each token in nats, by row and completion. */
    public List<List<float[]>> divergence(List<Example> rows, ReferenceModel reference) {
        List<float[]> all = microbatches.read(rows, float[].class, part -> {
            try (Scope scope = Scope.open()) {
                float[] kl = divergence(TokenBatch.of(Packer.join(part.stream().map(Example::packed).toList()),
                        reference.decoder().vocabulary(), reference.decoder().device()), reference);
                return new ReadTokens(part).split(kl);
            }
        });
        return IntStream.range(0, rows.size()).mapToObj(i -> rows.get(i).packed().split(all.get(i))).toList();
    }

    private float[] divergence(TokenBatch rows, ReferenceModel reference) {
        Tensor policy = model.policy().hidden(Tape.inference(), rows);
        Tensor other = reference.reading(() -> reference.decoder().hidden(Tape.inference(), rows));
        List<Tensor> parts = new ArrayList<>();
        for (long first = 0; first < rows.predicted(); first += CHUNK) {
            Tensor at = rows.predictors().narrow(0, first, Math.min(CHUNK, rows.predicted() - first));
            parts.add(Scope.tidy(() -> {
                Tensor p = logProbs(model.policy(), policy.indexSelect(0, at));
                Tensor q = reference.reading(() -> logProbs(reference.decoder(), other.indexSelect(0, at)));
                return p.exp().mul(p.sub(q)).sum(-1, false);
            }));
        }
        return parts.isEmpty() ? new float[0] : Tensors.cat(parts, 0).toFloats();
    }

    /** [C, V] log-probs in float32. */
    private Tensor logProbs(Decoder decoder, Tensor hidden) {
        Tensor scores = decoder.head().logits(hidden).to(DType.FLOAT32).mul(1 / temperature);
        return scores.sub(scores.logSumExp(-1, true));
    }
}
