/** Runs the folders of {@code hone export --type onnx} on ONNX Runtime. It needs Java 17, and no libtorch. */
@NullMarked
package dev.hone.onnx;

import org.jspecify.annotations.NullMarked;
