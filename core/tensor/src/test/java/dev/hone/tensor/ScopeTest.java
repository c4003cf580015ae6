package dev.hone.tensor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScopeTest {
    @Test
    void resultsDieWithTheInnermostScope() {
        long before = Scope.liveHandles();
        try (Scope outer = Scope.open()) {
            Tensor kept = Tensors.of(new float[]{1, 2, 3});
            try (Scope inner = Scope.open()) {
                kept.add(kept).mul(2);
                assertThat(Scope.liveHandles() - before).isEqualTo(3);
            }
            assertThat(Scope.liveHandles() - before).isEqualTo(1);
            assertThat(kept.toFloats()).containsExactly(1, 2, 3);
        }
        assertThat(Scope.liveHandles()).isEqualTo(before);
    }

    @Test
    void anOpOutsideAScopeIsRefusedAndLeaksNothing() {
        long before = Scope.liveHandles();
        assertThatThrownBy(() -> Tensors.of(new float[]{1})).isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("outside a Scope").hasMessageContaining("Scope.open()");
        assertThat(Scope.liveHandles()).isEqualTo(before);
    }

    @Test
    void aSmallTensorGetsTheMemoryOfAClosedOneWithItsShapeAndType() {
        try (Scope scope = Scope.open()) {
            Tensor closed = Tensors.of(new float[]{1, 2, 3, 4}, 2, 2);
            long address = closed.memory().address();
            closed.close();
            assertThat(Tensors.of(new float[]{5, 6, 7, 8}, 4, 1).memory().address()).isNotEqualTo(address);
            assertThat(Tensors.of(new long[]{5, 6, 7, 8}, 2, 2).memory().address()).isNotEqualTo(address);
            Tensor next = Tensors.of(new float[]{5, 6, 7, 8}, 2, 2);
            assertThat(next.memory().address()).isEqualTo(address);
            assertThat(Tensors.of(new float[4], 2, 2).memory().address()).isNotEqualTo(address);
            assertThat(next.add(1).toFloats()).containsExactly(6, 7, 8, 9);
            assertThatThrownBy(closed::toFloats).hasMessageContaining("after it was closed");
        }
    }

    @Test
    void aViewKeepsItsValuesAfterItsTensorIsClosed() {
        try (Scope scope = Scope.open()) {
            Tensor view = Scope.tidy(() -> {
                Tensor whole = Tensors.of(new float[]{1, 2, 3, 4});
                Tensor part = whole.narrow(0, 1, 2);
                whole.memory().setAtIndex(ValueLayout.JAVA_FLOAT, 1, 9);
                return part;
            });
            Tensors.of(new float[4]);
            assertThat(view.toFloats()).containsExactly(9, 3);
        }
    }

    @Test
    void spareMemoryIsBoundedAndFreedWithTheOutermostScope() {
        List<PlainMemory> given = new ArrayList<>();
        try (Scope scope = Scope.open()) {
            for (int length = 1; length <= 100; length++) {
                given.add(Scope.memory(DType.FLOAT32, new long[]{length}));
                new Tensor(given.getLast()).close();
            }
            given.add(Scope.memory(DType.FLOAT32, new long[]{1 << 20}));
            new Tensor(given.getLast()).close();
            assertThat(given.getLast().raw.isNull()).isTrue();
            assertThat(given).filteredOn(memory -> !memory.raw.isNull()).hasSize(32);
        }
        assertThat(given).allMatch(memory -> memory.raw.isNull());
    }

    @Test
    void tidyKeepsOnlyTheResult() {
        try (Scope scope = Scope.open()) {
            long before = Scope.liveHandles();
            Tensor result = Scope.tidy(() -> Tensors.of(new float[]{1, 2}).add(1).mul(3));
            assertThat(Scope.liveHandles() - before).isEqualTo(1);
            assertThat(result.toFloats()).containsExactly(6, 9);
        }
    }

    @Test
    void aReleasedTensorOutlivesItsScope() {
        Tensor owned;
        try (Scope scope = Scope.open()) {
            owned = Scope.release(Tensors.of(new float[]{4}));
        }
        assertThat(owned.item()).isEqualTo(4);
        owned.close();
        owned.close();
    }

    @Test
    void scopesCloseInOrder() {
        Scope outer = Scope.open();
        Scope inner = Scope.open();
        assertThatThrownBy(outer::close).hasMessageContaining("out of order");
        inner.close();
        outer.close();
    }

    @Test
    void inPlaceOpsKeepTheirOperand() {
        try (Scope scope = Scope.open()) {
            Tensor x = Tensors.of(new float[]{1, 2});
            long before = Scope.liveHandles();
            x.addInPlace(x);
            x.mulInPlace(0.5);
            x.copyFrom(Tensors.of(new float[]{7, 8}));
            assertThat(Scope.liveHandles() - before).isEqualTo(1);
            assertThat(x.toFloats()).containsExactly(7, 8);
        }
    }

    @Test
    void aShapeErrorNamesTheOpAndBothShapes() {
        try (Scope scope = Scope.open()) {
            Tensor left = Tensors.zeros(DType.FLOAT32, 2, 3);
            Tensor right = Tensors.zeros(DType.FLOAT32, 4, 5);
            assertThatThrownBy(() -> left.matmul(right)).isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("matmul").hasMessageContaining("[2, 3]").hasMessageContaining("[4, 5]");
        }
    }

    @Test
    void aGradientOutlivesWhatItIsOf() {
        try (Scope scope = Scope.open()) {
            for (int i = 0; i < 100; i++) {
                Tensor leaf = Tensors.of(new float[]{1, 2, 3}).leaf();
                Scope.tidy(() -> leaf.square().sum()).backward();
                Tensor gradient = leaf.grad();
                leaf.close();
                Tensors.zeros(DType.FLOAT32, 3);
                assertThat(gradient.toFloats()).containsExactly(2, 4, 6);
            }
        }
    }
}
