package dev.hone.model.head;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.TokenBatch;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.adapter.LoraSpec;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.ForwardOptions;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.autograd.Tape;
import dev.hone.testkit.Golden;
import dev.hone.text.encode.Packed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A critic that reads a policy's hidden states through layers of its own. */
class CriticTest {
    private static TokenBatch rows(Decoder model) {
        int[] ids = new Random(5).ints(14, 0, model.vocabulary()).toArray();
        return TokenBatch.of(new Packed(ids, new int[]{0, 6, 14}, new float[14]), model.vocabulary(), Device.CPU);
    }

    private static Decoder policy(String name) {
        return Decoder.load(Golden.path("models", name), DType.FLOAT32, Device.CPU);
    }

    private static List<Parameter> own(Decoder branch) {
        return branch.parameters().stream().filter(each -> !branch.borrowed().contains(each)).toList();
    }

    /** What each parameter learns where the states of one of both models have a gradient. */
    private static Map<String, float[]> gradients(Decoder policy, Decoder branch, int which, int checkpointed) {
        List<Parameter> all = Stream.concat(policy.parameters().stream(), own(branch).stream()).toList();
        Map<String, float[]> gradients = new TreeMap<>();
        try (Scope scope = Scope.open()) {
            Tape tape = Tape.gradients();
            Tensor states = policy.hidden(tape, rows(policy), new ForwardOptions((on, x, rows) -> x, checkpointed),
                    List.of(branch)).get(which);
            tape.addGradient(states, states.detach().mul(0.1).exp());
            tape.run();
            for (Parameter parameter : all) {
                parameter.gradient().filter(gradient -> gradient.abs().max().item() > 0).ifPresent(
                        gradient -> gradients.put(parameter.name(), gradient.reshape(-1).toFloats()));
            }
        }
        all.forEach(Parameter::clearGradient);
        return gradients;
    }

    /** Copies of the top layers say and learn what the layers themselves would, and pass the same on to those below. */
    @ParameterizedTest
    @CsvSource({"llama, 1", "gpt2, 2", "gemma2, 1", "qwen3_moe, 1", "rwkv7, 1"})
    void layersOfItsOwnBeginAsThePolicys(String name, int layers) {
        try (Decoder policy = policy(name); Decoder branch = policy.branch(layers)) {
            try (Scope scope = Scope.open()) {
                List<Tensor> states = policy.hidden(Tape.inference(), rows(policy), ForwardOptions.PLAIN,
                        List.of(branch));
                assertThat(states.get(1).toFloats()).isEqualTo(states.getFirst().toFloats());
                assertThat(states.getFirst().toFloats())
                        .isEqualTo(policy.hidden(Tape.inference(), rows(policy)).toFloats());
            }
            Map<String, float[]> expected = gradients(policy, branch, 0, 0);
            own(branch).forEach(each -> each.role("critic."));
            for (int checkpointed : new int[]{0, 99}) {
                Map<String, float[]> learned = gradients(policy, branch, 1, checkpointed);
                assertThat(learned.keySet().stream().map(each -> each.replace("critic.", "")))
                        .containsExactlyInAnyOrderElementsOf(expected.keySet());
                assertThat(learned.keySet()).as("some above, some below").anyMatch(each -> each.startsWith("critic."))
                        .anyMatch(each -> !each.startsWith("critic."));
                learned.forEach((parameter, gradient) -> assertThat(gradient).as(parameter)
                        .containsExactly(expected.get(parameter.replace("critic.", "")), within(1e-4f)));
            }
        }
    }

    @Test
    void whatTheyLearnStaysTheirs() {
        try (Decoder policy = policy("llama")) {
            Adapter.fresh(policy, LoraSpec.allLinear(2, 2), "base", 1);
            Critic critic = Critic.shared("critic", policy, 3, 1, 5);
            assertThat(critic.parameters()).allMatch(Parameter::trainable).doesNotContainAnyElementsOf(
                    policy.parameters());
            try (Scope scope = Scope.open()) {
                float[] before = policy.hidden(Tape.inference(), rows(policy)).toFloats();
                critic.parameters().forEach(each -> each.value().mulInPlace(1.5));
                assertThat(policy.hidden(Tape.inference(), rows(policy)).toFloats()).isEqualTo(before);
            }
            critic.close();
            try (Scope scope = Scope.open()) {
                assertThat(policy.hidden(Tape.inference(), rows(policy)).toFloats()).doesNotContain(Float.NaN);
            }
            assertThatThrownBy(() -> policy.branch(9)).isInstanceOf(ModelException.class)
                    .hasMessageContaining("9 layers").hasMessageContaining("expected 1 to");
        }
    }
}
