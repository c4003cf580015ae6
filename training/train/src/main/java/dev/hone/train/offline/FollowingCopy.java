package dev.hone.train.offline;

import module java.base;
import dev.hone.model.layer.ModuleTree.ActiveAdapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.loop.StepCallback;

/**
 * A second model that is updated towards the policy: a moving reference (TR-DPO, arXiv 2404.09656), or a teacher that
 * averages earlier policies. If the policy has an adapter, only the adapter is copied.
 *
 * @param key name of the weights in checkpoints
 * @param decoder has the parameters of the policy; closed with this
 * @param rate weight of the policy in each update
 * @param every steps between two updates; 0 = only when {@link #follow} is called
 */
public record FollowingCopy(String key, Decoder decoder, Decoder policy, double rate,
        int every) implements StepCallback, AutoCloseable {
    private static List<Parameter> learned(Decoder model) {
        return model.adapter().map(ActiveAdapter::parameters).orElseGet(model::parameters);
    }

    /** Sets the weights to share·policy + (1 − share)·copy. A share of 1 copies the policy exactly. */
    public void follow(double share) {
        List<Parameter> own = learned(decoder);
        List<Parameter> other = learned(policy);
        for (int i = 0; i < own.size(); i++) {
            if (decoder.borrowed().contains(own.get(i))) { continue; }
            try (Scope scope = Scope.open()) {
                Tensor value = own.get(i).value();
                Tensor now = other.get(i).value();
                now.unshard();
                value.copyFrom(share == 1 ? now : now.mul(share).add(value.mul(1 - share)));
                now.reshard();
            }
        }
    }

    @Override public void stepped(long steps) { if (every > 0 && steps % every == 0) { follow(rate); } }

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
