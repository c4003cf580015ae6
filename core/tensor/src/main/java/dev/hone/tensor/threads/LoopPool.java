package dev.hone.tensor.threads;

import module java.base;
import dev.hone.tensor.system.SystemFacts;
import org.bytedeco.javacpp.Loader;

/** Threads for loops whose body may call ops of libtorch. Except on Windows, each such op uses one thread. */
public interface LoopPool {
    /** Runs a loop to its end, on at most this number of threads. */
    void run(SharedLoop loop, int threads);

    /** The pool that suits the OpenMP runtime of libtorch, which must be loaded. */
    static LoopPool of(SystemFacts.ThreadPool openMp) {
        return switch (openMp) {
            case GNU -> loaded("gomp").stream().flatMap(library -> library.find("GOMP_parallel").stream()).findFirst()
                    .<LoopPool>map(GompPool::new).orElseGet(() -> new JavaPool(List.of()));
            case LLVM -> limiting();
            case MICROSOFT -> new JavaPool(List.of());
        };
    }

    /** A pool that limits the ops to one thread also if a loop has no further threads. */
    static LoopPool limiting() { return new JavaPool(loaded("[gi]?omp")); }

    /** The libraries whose names in JavaCPP start with a pattern. */
    private static List<SymbolLookup> loaded(String name) {
        return Loader.getLoadedLibraries().entrySet().stream().filter(library -> library.getKey().matches(name + ".*"))
                .flatMap(library -> open(library.getValue()).stream()).toList();
    }

    /** JavaCPP has only the name of a library of the system, which may not suffice to open it. */
    private static Optional<SymbolLookup> open(String file) {
        try {
            return Optional.of(SymbolLookup.libraryLookup(file, Arena.global()));
        } catch (IllegalArgumentException notFound) {
            return Optional.empty();
        }
    }
}
