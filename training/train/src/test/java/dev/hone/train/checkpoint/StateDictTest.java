package dev.hone.train.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.junit.jupiter.api.Test;

class StateDictTest {
    private record Row(int[] ids) {}

    @Test
    void partsComeBackThroughTheFileOfAState() {
        try (Scope scope = Scope.open()) {
            Tensor moment = Tensors.of(new double[]{1, 2});
            StateDict part = new StateDict(Map.of("step", 3L, "mean", Double.NaN), Map.of("w.moment", moment))
                    .with("inner", StateDict.ofValues(Map.of("pair", List.of(1, 2.5)))
                            .withRecords("rows", List.of(new Row(new int[]{4, 2}))));
            StateDict whole = StateDict.ofValues(Map.of("own", "text")).with("part", part)
                    .with("party", StateDict.ofTensors(Map.of("w", moment)));
            assertThat(whole.tensors()).containsOnlyKeys("part/w.moment", "part/inner/rows", "party/w");
            CheckpointState state = new CheckpointState(1, 0, 0, OptionalDouble.empty(), OptionalDouble.empty(),
                    whole.values());
            StateDict again = new StateDict(state.values(), whole.tensors()).part("part");
            assertThat(again.whole("step")).isEqualTo(3);
            assertThat(again.number("mean")).isNaN();
            assertThat(again.part("inner").numbers("pair")).containsExactly(1, 2.5);
            assertThat(again.part("inner").records("rows", Row.class).getFirst().ids()).containsExactly(4, 2);
            Tensor place = Tensors.of(new double[]{0, 0});
            again.copyTo(Map.of("w.moment", place));
            assertThat(place.toDoubles()).containsExactly(1, 2);
            assertThat(whole.part("absent")).isEqualTo(StateDict.NONE);
        }
    }

    @Test
    void whatIsMissingIsNamed() {
        assertThatThrownBy(() -> StateDict.NONE.number("cycle")).isInstanceOf(CheckpointException.class)
                .hasMessageContaining("no cycle").hasMessageContaining("another method");
        assertThatThrownBy(() -> StateDict.NONE.records("rows", Row.class)).isInstanceOf(CheckpointException.class)
                .hasMessageContaining("no tensor rows");
        assertThatThrownBy(() -> StateDict.ofValues(Map.of("a", "x")).numbers())
                .isInstanceOf(CheckpointException.class);
    }
}
