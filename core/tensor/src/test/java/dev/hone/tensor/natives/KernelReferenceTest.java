package dev.hone.tensor.natives;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.tensor.quantised.ProductReference;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Test;

/** Compares each C kernel with plain Java. {@code testing/checks/arm64/kernels.sh} runs it for NEON. */
class KernelReferenceTest {
    @Test
    void eachKernelGivesTheResultsOfTheReference() throws IOException {
        assumeTrue(NativeKernels.isLoaded(), NativeKernels.choice().text());
        String source = Files.readString(Clone.path("core/tensor/src/main/c/tiles.c"))
                + Files.readString(Clone.path("core/tensor/src/main/c/attention.c"))
                + Files.readString(Clone.path("core/tensor/src/main/c/products.c"));
        SymbolLookup library = NativeKernels.choice().library().orElseThrow(); // only one variant has narrow_direct
        assertThat(String.join(" ", compare().keySet()))
                .contains(Pattern.compile("void hone_(\\w+)").matcher(source).results()
                        .filter(name -> library.find("hone_" + name.group(1)).isPresent()).map(name -> name.group(1))
                        .toList());
    }

    private static Map<String, Integer> compare() {
        try (KernelBuffers buffers = new KernelBuffers()) {
            ProductReference.check(NativeKernels.matrices().orElseThrow(), buffers);
            for (int[] size : new int[][]{{1, 1}, {7, 3}, {37, 5}}) {
                new LayerReference(buffers, size[0], size[1] * NativeKernels.lanes()).check();
            }
            return buffers.compared;
        }
    }

    public static void main(String[] arguments) {
        IO.println("kernels: " + NativeKernels.choice().text());
        compare().forEach((kernel, values) -> IO.println(kernel + ": " + values + " values agree"));
    }
}
