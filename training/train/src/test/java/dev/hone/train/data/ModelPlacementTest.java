package dev.hone.train.data;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.settings.ModelRole;
import org.junit.jupiter.api.Test;

class ModelPlacementTest {
    /** The second of two ranks; the first one has the policy and sends three rows. */
    private static final class Second implements Collective {
        @Override public int rank() { return 1; }

        @Override public int size() { return 2; }

        @Override public Pending beginAllReduce(Tensor sum) { throw new UnsupportedOperationException(); }

        @Override public Pending beginReduceScatter(Tensor whole, Tensor local, long... counts) {
            throw new UnsupportedOperationException();
        }

        @Override public void allGather(Tensor local, Tensor whole) {
            if (whole.dtype() == DType.INT64) {
                whole.copyFrom(Tensors.of(new long[]{3, 0}));
            } else {
                assertThat(local.device()).isEqualTo(whole.device()).isEqualTo(Device.META);
            }
        }

        @Override
        public void allGather(Tensor local, Tensor whole, long... counts) { throw new UnsupportedOperationException(); }

        @Override public void allToAll(Tensor given, long[] givenCounts, Tensor got, long[] gotCounts) {
            throw new UnsupportedOperationException();
        }
    }

    /** The critic's rank computes with the log-probs of the policy's rank, so they must be where its model is. */
    @Test
    void resultsArriveOnTheDeviceOfTheModels() {
        ModelPlacement placement = new ModelPlacement(List.of(Set.of(ModelRole.POLICY), Set.of(ModelRole.CRITIC)),
                new Second(), Collective.ALONE, Device.META);
        try (Scope scope = Scope.open()) {
            List<Tensor> told = placement.broadcast(ModelRole.POLICY, List.of(), 2, DType.FLOAT32, 4);
            assertThat(told).hasSize(2).allSatisfy(each -> {
                assertThat(each.device()).isEqualTo(Device.META);
                assertThat(each.shape()).containsExactly(3, 4);
            });
        }
    }
}
