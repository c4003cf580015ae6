package dev.hone.train.offline;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.layer.ModuleTree.ActiveAdapter;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.loop.StepCallback;
import dev.hone.train.optim.Optimizer;

/**
 * A second model that is updated towards the policy: a moving reference (TR-DPO, arXiv 2404.09656), or a teacher that
 * averages earlier policies. If the policy has an adapter, only the adapter is copied.
 *
 * @param key name of the weights in checkpoints
 * @param decoder has the parameters of the policy; closed with this
 * @param rate weight of the policy in each update
 * @param every steps between two updates; 0 = only when {@link #follow} is called
 * @param averaged whether it follows the optimizer's average of the policy (EMA or BEMA)
 */
public record FollowingCopy(String key, Decoder decoder, Decoder policy, double rate,
        int every, boolean averaged) implements StepCallback, AutoCloseable {
    private static List<Parameter> learned(Decoder model) {
        return model.adapter().map(ActiveAdapter::parameters).orElseGet(model::parameters);
    }

    /** Sets the weights to share·policy + (1 − share)·copy. A share of 1 copies the policy exactly. */
    public void follow(double share) { follow(share, Parameter::value); }

    /** @param target the weights to follow, for a parameter of the policy */
    private void follow(double share, Function<Parameter, Tensor> target) {
        List<Parameter> copies = learned(decoder);
        List<Parameter> originals = learned(policy);
        for (int i = 0; i < copies.size(); i++) {
            if (decoder.borrowed().contains(copies.get(i))) { continue; }
            try (Scope scope = Scope.open()) {
                Tensor value = copies.get(i).value();
                Tensor now = target.apply(originals.get(i));
                now.unshard();
                value.copyFrom(share == 1 ? now : now.mul(share).add(value.mul(1 - share)));
                now.reshard();
            }
        }
    }

    private boolean isDue(long steps) { return every > 0 && steps % every == 0; }

    @Override public void stepped(long steps) { if (isDue(steps)) { follow(rate); } }

    @Override public void stepped(long steps, Optimizer optimizer) {
        if (!averaged) {
            stepped(steps);
        } else if (isDue(steps)) {
            follow(rate, parameter -> parameter.trainable()
                    ? optimizer.averaged(parameter, steps).to(decoder.device())
                    : parameter.value());
            optimizer.shards().meet(); // other ranks may still read this rank's average
        }
    }

    private StateDict weights() {
        Map<String, Tensor> weights = new LinkedHashMap<>();
        learned(decoder).stream().filter(parameter -> !decoder.borrowed().contains(parameter))
                .forEach(parameter -> weights.put(parameter.name(), parameter.value()));
        return StateDict.ofTensors(weights);
    }

    @Override public StateDict stateDict() { return StateDict.NONE.with(key, weights()); }

    @Override public void loadStateDict(StateDict state) { state.part(key).copyTo(weights().tensors()); }

    @Override public void close() { decoder.close(); }
}
