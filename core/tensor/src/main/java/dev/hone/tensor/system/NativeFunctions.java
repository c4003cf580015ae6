package dev.hone.tensor.system;

import module java.base;

/** The functions of one native library. Tests replace the libraries of other systems. */
@FunctionalInterface
public interface NativeFunctions {
    /** As {@link NativeCalls#call}. */
    int call(String name, Object... arguments);

    static NativeFunctions of(SymbolLookup library) {
        return (name, arguments) -> NativeCalls.call(library, name, arguments);
    }
}
