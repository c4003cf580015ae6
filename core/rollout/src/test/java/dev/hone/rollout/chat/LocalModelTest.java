package dev.hone.rollout.chat;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import module java.base;
import dev.hone.model.hub.Models;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LocalModelTest {
    private static final Path MODEL = Golden.path("runs", "init");

    private static LocalModel open() {
        return LocalModel.open(MODEL, () -> Models.decoder(MODEL, DType.FLOAT32, Device.CPU), "chatml", 8);
    }

    @Test
    void throwsAfterClose() {
        LocalModel model = open();
        model.freeMemory();
        model.close();
        for (Runnable call : List.<Runnable>of(model::freeMemory, () -> model.answer("Hi"),
                () -> model.addAdapter("one", MODEL), () -> model.complete(new int[]{1}, ReplyOptions.DEFAULT))) {
            assertThatIllegalStateException().isThrownBy(call::run).withMessage("the model is closed");
        }
        model.close();
    }

    @Test
    void aCallEndsIfTheModelIsClosedMeanwhile() throws Exception {
        LocalModel model = open();
        CountDownLatch calling = new CountDownLatch(1);
        CompletableFuture<Void> calls = CompletableFuture.runAsync(
                () -> assertThatIllegalStateException().isThrownBy(() -> {
                    while (true) {
                        model.freeMemory();
                        calling.countDown();
                    }
                }));
        calling.await();
        model.close();
        calls.get();
    }
}
