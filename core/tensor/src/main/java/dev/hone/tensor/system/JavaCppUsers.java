package dev.hone.tensor.system;

import module java.base;

/** Finds other libraries that use JavaCPP. Its system properties would change their memory management and their BLAS. */
public final class JavaCppUsers {
    private static final List<String> PACKAGES = List.of("org.bytedeco.opencv", "org.bytedeco.ffmpeg",
            "org.bytedeco.leptonica", "org.bytedeco.cpython", "org.bytedeco.hdf5", "org.bytedeco.llvm",
            "org.bytedeco.onnxruntime", "org.bytedeco.arpackng", "org.nd4j.nativeblas", "org.tensorflow.internal");

    private JavaCppUsers() {}

    /** The package of one such library. */
    public static Optional<String> find(ClassLoader loader) {
        return PACKAGES.stream().filter(name -> loader.getResource(name.replace('.', '/') + "/") != null).findFirst();
    }
}
