/** Writes an encoder with its score head as an ONNX graph. */
@NullMarked
package dev.hone.model.onnx;

import org.jspecify.annotations.NullMarked;
