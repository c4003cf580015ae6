package dev.hone.train.online.step;

import module java.base;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.model.backbone.TokenHead;
import dev.hone.model.head.ActorCritic;
import dev.hone.model.head.Critic;
import dev.hone.model.head.DistinctTargets;
import dev.hone.model.head.PrefixSharing;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.Metrics;
import dev.hone.objective.RolloutInputs;
import dev.hone.objective.advantage.ValueBins;
import dev.hone.tensor.Device;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.TokenStatistic;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.kernel.FusedCrossEntropy;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.train.data.Batch;
import dev.hone.train.data.ModelPlacement;
import dev.hone.train.loop.LossInputBuilder;
import dev.hone.train.loop.Outputs;
import dev.hone.train.loop.ReadTokens;
import dev.hone.train.loop.Signal;
import dev.hone.train.settings.ModelRole;

/** Computes the loss inputs of completions with the current policy and its critics. */
public record RolloutInputBuilder(ActorCritic model, ForwardOptions options, Reading reading,
        ModelPlacement placement) implements LossInputBuilder<RolloutInputs> {
    private static final double LEAST = -1e30;

    RolloutInputBuilder with(ActorCritic other) { return new RolloutInputBuilder(other, options, reading, placement); }

    /** Columns by critic: rewards, then costs. */
    public static final List<Column> VALUES = List.of(Column.VALUE, Column.COST_VALUE);
    public static final List<Column> RETURNS = List.of(Column.RETURN, Column.COST_RETURN);
    private static final List<Signal> CRITICS = List.of(Signal.VALUES, Signal.COST_VALUES);

    /**
     * How completions are read.
     *
     * @param temperature of sampling
     * @param limit maximum length of a completion
     * @param entropy whether the loss needs the gradient of the entropy
     * @param bins value bins of the critics
     * @param teacher for losses that compare whole distributions
     * @param importance weights of completions from other weights than the policy's
     */
    public record Reading(double temperature, int limit, boolean entropy, ValueBins bins,
            Optional<HintedTeacher> teacher,
            ImportanceWeights importance) {}

    @Override public Outputs outputs(Tape tape, List<Example> microbatch) {
        long read = new ReadTokens(microbatch).total();
        Packed sequences = Packer.join(microbatch.stream().map(Example::packed).toList());
        PrefixSharing sharing = sharing(sequences);
        TokenBatch rows = sharing.input(sequences, model.policy());
        List<Tensor> hidden = placement.has(ModelRole.POLICY) ? model.hidden(tape, rows, options) : List.of();
        boolean whole = !supports(microbatch).isEmpty();
        // Supports and a teacher's prompts can differ between equal targets.
        DistinctTargets targets = sharing.isOn() && !whole && reading.teacher().isEmpty()
                ? DistinctTargets.of(sequences, rows)
                : DistinctTargets.all(rows);
        List<Tensor> local = hidden.isEmpty()
                ? List.of()
                : policyOutputs(tape, hidden.getFirst(), targets.rows(), microbatch).stream()
                        .map(each -> targets.expand(tape, each)).toList();
        List<Tensor> localValues = placement.has(ModelRole.CRITIC) ? values(tape, rows, hidden) : List.of();
        List<Tensor> policyOutputs = placement.broadcast(ModelRole.POLICY, local,
                2 + (whole ? 1 : 0) + (reading.teacher().isPresent() ? 1 : 0), model.dtype().wide());
        Tensor entropy = policyOutputs.get(1);
        Outputs outputs = Outputs.NONE.recorded(Signal.LOG_PROBS, policyOutputs.getFirst(), read);
        outputs = reading.entropy()
                ? outputs.recorded(Signal.ENTROPY, entropy, read)
                : outputs.observed(Signal.ENTROPY, entropy, read);
        if (whole) { outputs = outputs.observed(Signal.WHOLE_LOG_PROBS, policyOutputs.get(2), read); }
        if (reading.teacher().isPresent()) {
            outputs = outputs.recorded(Signal.DISTANCES, policyOutputs.getLast(), read);
        }
        List<Tensor> values = placement.broadcast(ModelRole.CRITIC, localValues, model.critics().size(),
                model.dtype().wide(), reading.bins().outputs());
        for (int i = 0; i < values.size(); i++) {
            outputs = outputs.recorded(CRITICS.get(i), values.get(i), Batch.tokens(microbatch));
        }
        return outputs;
    }

    /** A critic with dropout needs a row for each token. */
    private PrefixSharing sharing(Packed sequences) {
        boolean shares = model.critics().stream().allMatch(critic -> critic.dropout() == 0
                && critic.model().map(separate -> separate.sharesAcrossRows(options.dropout())).orElse(true));
        return shares ? PrefixSharing.ofCompletions(sequences, model.policy()) : PrefixSharing.NONE;
    }

    /**
     * Log-probs and entropy. If sampling was restricted to some tokens, log-probs over the whole vocabulary follow.
     * Distances to a teacher come last, if there is one.
     */
    private List<Tensor> policyOutputs(Tape tape, Tensor hidden, TokenBatch rows, List<Example> microbatch) {
        FusedCrossEntropy.Readings readings = model.policy().head().readings(tape, hidden, rows,
                new TokenHead.Reading(reading.temperature(), reading.entropy(), support(microbatch), TokenStatistic.ALL)
                        .only(Set.of(TokenStatistic.ENTROPY)));
        return Stream.of(Stream.of(readings.logProbs(), readings.entropy()), readings.wholeLogProbs().stream(),
                reading.teacher().stream()
                        .map(each -> each.distances(tape, model.policy(), hidden, rows, microbatch)))
                .flatMap(stream -> stream).toList();
    }

    /** @param hidden hidden states of policy and critics; empty on a rank that has only separate critics */
    private List<Tensor> values(Tape tape, TokenBatch rows, List<Tensor> hidden) {
        return IntStream.range(0, model.critics().size()).mapToObj(i -> {
            Critic critic = model.critics().get(i);
            if (critic.model().isPresent()) { return critic.model().get().tokenScores(tape, rows, options); }
            Tensor values = critic.values(tape, rows, hidden.get(i + 1), options);
            int[] ofTokens = rows.rowMap().ofTokens();
            return ofTokens.length == rows.starts()[rows.given()]
                    ? values
                    : DistinctTargets.repeated(tape, values, TokenBatch.index(ofTokens, values.device()));
        }).toList();
    }

    /**
     * The tokens that could be sampled at each position, for all completions in order. Padding has the whole
     * vocabulary.
     */
    private static Optional<FusedCrossEntropy.Support> support(List<Example> rows) {
        List<TokenSet> all = supports(rows);
        return all.isEmpty() ? Optional.empty() : Optional.of(new Supports(all));
    }

    private record Supports(List<TokenSet> all) implements FusedCrossEntropy.Support {
        private TokenSet at(long row) { return row < all.size() ? all.get((int) row) : TokenSet.ALL; }

        @Override public void mark(long row, boolean[] counts) { at(row).mark(counts); }

        @Override public Optional<int[]> ids(long row, int vocabulary) {
            return Optional.of(at(row)).filter(set -> !set.isAll()).map(TokenSet::ids);
        }
    }

    private static List<TokenSet> supports(List<Example> rows) {
        return rows.stream().flatMap(row -> row.allowed().stream()).toList();
    }

    /** Log-probs over the whole vocabulary, even if sampling was restricted to some tokens. */
    static Tensor whole(Outputs outputs) {
        return outputs.find(Signal.WHOLE_LOG_PROBS).orElseGet(() -> outputs.get(Signal.LOG_PROBS));
    }

    @Override
    public RolloutInputs inputs(Outputs outputs, List<Example> rows, LossDivisors totals, RunningMeanStd history) {
        CompletionInputs completions = new ReadTokens(rows).all(outputs);
        Device device = outputs.device();
        Tensor behaviour = behaviour(completions, rows);
        return new RolloutInputs(
                reading.importance().isOn() && all(rows, Column.SAMPLED) // missing if a run resumes with samplers
                        ? reading.importance().apply(sampled(completions, rows, behaviour))
                        : completions,
                behaviour, ReadTokens.column(rows, Column.ADVANTAGE, device),
                ReadTokens.column(rows, Column.WEIGHT, device),
                reading.entropy() ? Optional.of(outputs.get(Signal.ENTROPY)) : Optional.empty(),
                IntStream.range(0, model.critics().size()).mapToObj(c -> critic(outputs, rows, c)).toList(), totals,
                reading.limit(), rows.stream().map(row -> row.packed().sequences()).toList(),
                all(rows, Column.TAUGHT)
                        ? Optional.of(taught(ReadTokens.column(rows, Column.TAUGHT, device),
                                outputs.find(Signal.DISTANCES)))
                        : Optional.empty());
    }

    /** [P] log-probs under the policy before the first update on these completions */
    private static Tensor behaviour(CompletionInputs completions, List<Example> rows) {
        return all(rows, Column.BEHAVIOUR)
                ? ReadTokens.column(rows, Column.BEHAVIOUR, completions.logProbs().device())
                : completions.logProbs().detach();
    }

    private static ImportanceWeights.Sampled sampled(CompletionInputs completions, List<Example> rows,
            Tensor behaviour) {
        Device device = behaviour.device();
        return new ImportanceWeights.Sampled(completions, behaviour, ReadTokens.column(rows, Column.SAMPLED, device),
                ReadTokens.column(rows, Column.WEIGHT, device));
    }

    private static RolloutInputs.Taught taught(Tensor logProbs, Optional<Tensor> distances) {
        Tensor unknown = logProbs.lt(LEAST);
        return new RolloutInputs.Taught(logProbs.maskedFill(unknown, 0), unknown.not().to(logProbs.dtype()),
                distances);
    }

    private Tensor sizes(List<TokenSet> supports, Device device) {
        float[] sizes = new float[supports.size()];
        for (int i = 0; i < sizes.length; i++) { sizes[i] = supports.get(i).size(model.policy().vocabulary()); }
        return Tensors.of(sizes).to(device);
    }

    /** @param index of the critic */
    RolloutInputs.Critic critic(Outputs outputs, List<Example> rows, int index) {
        Device device = outputs.device();
        Tensor given = given(outputs, rows, index);
        Tensor returns = ReadTokens.column(rows, RETURNS.get(index), device);
        return new RolloutInputs.Critic(reading.bins().values(given),
                ReadTokens.column(rows, VALUES.get(index), device), returns,
                reading.bins().crossEntropy(given, returns));
    }

    /** [P] values of a critic before each token. */
    public Tensor values(Outputs outputs, List<Example> rows, int index) {
        return reading.bins().values(given(outputs, rows, index));
    }

    /** [P, outputs] raw outputs of a critic before each token. */
    private Tensor given(Outputs outputs, List<Example> rows, int index) {
        return outputs.get(CRITICS.get(index)).indexSelect(0,
                Tensors.indices(new ReadTokens(rows).predictors()).to(outputs.device()));
    }

    private static boolean all(List<Example> rows, Column column) {
        return rows.stream().allMatch(row -> row.has(column));
    }

    /** Counts completions and tokens with a weight. */
    @Override public LossDivisors counts(Example row) {
        int counted = 0;
        for (float weight : row.column(Column.WEIGHT)) { counted += weight != 0 ? 1 : 0; }
        return new LossDivisors(row.packed().sequences(), counted);
    }

    /** {@link KlLimit} needs the change of the policy if completions are used again. */
    @Override public Metrics complete(Metrics ofObjective, RolloutInputs inputs, List<Example> rows) {
        return all(rows, Column.BEHAVIOUR) ? inputs.withApproximateKl(ofObjective) : ofObjective;
    }

    @Override public Metrics metrics(Outputs outputs, List<Example> rows) {
        Metrics metrics = new Metrics().mean("entropy", outputs.get(Signal.ENTROPY).detach());
        List<TokenSet> supports = supports(rows);
        if (!supports.isEmpty()) {
            Tensor masked = outputs.get(Signal.LOG_PROBS).narrow(0, 0, supports.size()).detach();
            metrics.mean("mask/kept_mass", whole(outputs).sub(masked).exp())
                    .mean("mask/size", sizes(supports, masked.device()));
        }
        if (all(rows, Column.SAMPLED)) {
            Tensor sampled = ReadTokens.column(rows, Column.SAMPLED, outputs.device());
            Tensor behaviour = reading.importance().isOn() && all(rows, Column.BEHAVIOUR)
                    ? ReadTokens.column(rows, Column.BEHAVIOUR, outputs.device())
                    : outputs.get(Signal.LOG_PROBS).narrow(0, 0, sampled.count()).detach();
            Tensor gap = behaviour.sub(sampled).abs();
            metrics.mean("sampling/sampling_logp_difference/mean", gap).max("sampling/sampling_logp_difference/max",
                    gap);
            if (reading.importance().isOn()) {
                reading.importance().report(metrics,
                        sampled(new ReadTokens(rows).all(outputs), rows, behaviour));
            }
        }
        return metrics;
    }
}
