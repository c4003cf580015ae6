package dev.hone.tensor.system;

import module java.base;

/** Calls functions of native libraries by name. */
public final class NativeCalls {
    /** Linking takes far longer than a call, and a model that loads makes hundreds of calls. */
    private static final Map<FunctionDescriptor, MethodHandle> CALLERS = new ConcurrentHashMap<>();

    private NativeCalls() {}

    /** Calls a native function with addresses, ints and longs as arguments and an int as result. */
    public static int call(SymbolLookup library, String name, Object... arguments) {
        MemoryLayout[] layouts = new MemoryLayout[arguments.length];
        for (int i = 0; i < layouts.length; i++) {
            layouts[i] = switch (arguments[i]) {
                case Integer _ -> ValueLayout.JAVA_INT;
                case Long _ -> ValueLayout.JAVA_LONG;
                default -> ValueLayout.ADDRESS;
            };
        }
        MethodHandle caller = CALLERS.computeIfAbsent(FunctionDescriptor.of(ValueLayout.JAVA_INT, layouts),
                signature -> Linker.nativeLinker().downcallHandle(signature).asSpreader(Object[].class,
                        layouts.length));
        MemorySegment function = library.findOrThrow(name);
        try {
            return (int) caller.invokeExact(function, arguments);
        } catch (Throwable e) {
            throw new IllegalStateException(name + " could not be called", e);
        }
    }
}
