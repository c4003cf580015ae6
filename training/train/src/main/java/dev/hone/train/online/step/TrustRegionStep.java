package dev.hone.train.online.step;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.ActorCritic;
import dev.hone.model.head.PrefixSharing;
import dev.hone.objective.MetricTotals;
import dev.hone.objective.policy.TrustRegion;
import dev.hone.objective.policy.TrustRegionObjective;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.train.data.Batch;
import dev.hone.train.loop.SequenceStep;
import dev.hone.train.loop.StepCallback;
import dev.hone.train.loop.TrainStep;
import dev.hone.train.optim.Flat;
import dev.hone.train.optim.GradientSum;

/**
 * Updates the policy once per generation by a search in a trust region. The optimizer updates only the critics, in
 * every step. Products with the Hessian of the distance are central differences of its exact gradient: (∇D(θ + εv) −
 * ∇D(θ − εv))/2ε.
 */
public final class TrustRegionStep implements TrainStep {
    private static final String TAKEN = "policy/step_taken";
    /** Length of εv: large enough for float32 precision, small enough for a linear approximation. */
    private static final double REACH = 1e-2;

    private final Flat policy;
    private final TrainStep surrogate;
    private final TrainStep distance;
    private final TrainStep values;
    private final TrustRegion region;
    private final long steps;

    /** @param steps number of steps per generation */
    public TrustRegionStep(RolloutInputBuilder builder, TrustRegionObjective objective, long steps) {
        Decoder policy = builder.model().policy();
        RolloutInputBuilder alone = builder.with(new ActorCritic(policy, List.of())); // the search reads no critic
        this.policy = new Flat(policy.parameters());
        this.surrogate = new SequenceStep<>(alone, objective);
        this.distance = new SequenceStep<>(alone, inputs -> objective.divergence(inputs));
        this.values = new SequenceStep<>(builder, inputs -> inputs.valueError());
        this.region = objective.region();
        this.steps = steps;
    }

    @Override public Result train(Batch shared, long seed, long step) {
        Batch batch = new Batch(shared.microbatches(), shared.epoch(), shared.names(), shared.metrics(), shared.ranks(),
                shared.context(), GradientSum.NONE, PrefixSharing.NONE); // the search sums gradients itself
        MetricTotals metrics = MetricTotals.NONE;
        double loss = 0;
        if (step % steps == 0) {
            Result found = surrogate.train(batch, seed, step);
            loss = found.loss();
            metrics = found.metrics().plus(move(batch, seed, step, loss));
        }
        Result critics = values.train(batch, seed, step);
        policy.clear();
        return new Result(loss + critics.loss(), metrics.plus(MetricTotals.mean("loss/value_avg", critics.loss(), 1)));
    }

    private MetricTotals move(Batch batch, long seed, long step, double loss) {
        try (Scope scope = Scope.open()) {
            Tensor gradient = sum(batch);
            Tensor start = policy.values();
            policy.clear();
            Optional<Tensor> found = region.step(search(batch, seed, step, gradient, start), loss);
            found.ifPresent(each -> policy.set(start.add(each)));
            double reached = found.isPresent() ? distance.evaluate(batch).loss() : 0;
            return MetricTotals.mean(TAKEN, found.isPresent() ? 1 : 0, 1)
                    .plus(MetricTotals.mean("policy/step_kl", reached, 1));
        }
    }

    /** [K] gradient, summed over all ranks. */
    private Tensor sum(Batch batch) {
        Tensor gradient = policy.gradient();
        batch.ranks().allReduce(gradient);
        return gradient;
    }

    /** The search problem at the current policy. */
    private TrustRegion.Problem search(Batch batch, long seed, long step, Tensor gradient, Tensor start) {
        return new TrustRegion.Problem() {
            @Override public Tensor gradient() { return gradient; }

            @Override public Tensor fisher(Tensor vector) {
                double length = Math.sqrt(vector.square().sum().item());
                if (!(length > 0)) { return vector.mul(0); }
                double reach = REACH / length;
                Tensor ahead = slope(start.add(vector.mul(reach)));
                Tensor behind = slope(start.sub(vector.mul(reach)));
                policy.set(start);
                return ahead.sub(behind).mul(1 / (2 * reach));
            }

            private Tensor slope(Tensor place) {
                policy.set(place);
                distance.train(batch, seed, step);
                Tensor slope = sum(batch);
                policy.clear();
                return slope;
            }

            @Override public TrustRegion.Trial at(Tensor move) {
                try (Scope scope = Scope.open()) {
                    policy.set(start.add(move));
                    TrustRegion.Trial trial = new TrustRegion.Trial(surrogate.evaluate(batch).loss(),
                            distance.evaluate(batch).loss());
                    policy.set(start);
                    return trial;
                }
            }
        };
    }

    @Override public boolean changesWeights() { return true; }

    @Override public Result evaluate(Batch batch) { return surrogate.evaluate(batch); }

    /** Warns about the first search that leaves the policy unchanged. */
    public static final class RejectionWarning implements StepCallback {
        private boolean warned;

        @Override public Optional<Notice> warning(Map<String, Double> metrics) {
            if (warned || metrics.getOrDefault(TAKEN, 1.0) > 0) { return Optional.empty(); }
            warned = true;
            return Optional.of(Notice.warning("no_update",
                    "the line search accepted no step, so the policy is unchanged in this generation. If "
                            + TAKEN + " is often 0, raise line_search_max_iter or cg_damping"));
        }
    }
}
