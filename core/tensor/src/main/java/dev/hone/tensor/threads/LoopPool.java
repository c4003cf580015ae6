package dev.hone.tensor.threads;

import module java.base;
import dev.hone.tensor.system.SystemFacts;
import org.bytedeco.javacpp.Loader;

/** Threads for loops whose body may call ops of libtorch. Each such op uses only the calling thread. */
public interface LoopPool {
    /** Runs a loop to its end, on at most this number of threads. */
    void run(SharedLoop loop, int threads);

    /** The pool that suits the OpenMP runtime of libtorch, which must be loaded. */
    static LoopPool of(SystemFacts.ThreadPool openMp) {
        List<SymbolLookup> libraries = Loader.getLoadedLibraries().entrySet().stream()
                .filter(library -> openMp.library().matcher(library.getKey()).lookingAt())
                .flatMap(library -> open(library.getValue()).stream()).toList();
        return libraries.stream().filter(_ -> openMp.runsJava())
                .flatMap(library -> library.find("GOMP_parallel").stream()).findFirst().<LoopPool>map(GompPool::new)
                .orElseGet(() -> new JavaPool(libraries));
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
