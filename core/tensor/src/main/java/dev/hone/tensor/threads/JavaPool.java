package dev.hone.tensor.threads;

import module java.base;
import dev.hone.tensor.system.NativeCalls;
import org.bytedeco.pytorch.global.torch;

/**
 * Runs loops on the {@link Helpers}, if the threads of OpenMP must not run Java code. OpenMP would start a whole team
 * for the ops of each helper, so each thread limits its own team to itself.
 */
final class JavaPool implements LoopPool {
    private static final String LIMIT = "omp_set_num_threads";

    private final List<SymbolLookup> runtimes;

    /** @param libraries the OpenMP runtimes that have a limit for each thread */
    JavaPool(List<SymbolLookup> libraries) {
        this.runtimes = libraries.stream().filter(library -> library.find(LIMIT).isPresent()).toList();
    }

    @Override public void run(SharedLoop loop, int threads) {
        if (threads > 1 && Helpers.runBetweenOps(loop, () -> runPart(loop), threads - 1)) { return; }
        runPart(loop); // other work has the other cores
        loop.finish();
    }

    private void runPart(SharedLoop loop) {
        int before = torch.get_num_threads(); // a thread's first call sets libtorch's limit, so it must come first
        limit(1);
        try {
            loop.run();
        } finally {
            limit(before);
        }
    }

    private void limit(int threads) {
        for (SymbolLookup runtime : runtimes) { NativeCalls.call(runtime, LIMIT, threads); }
    }
}
