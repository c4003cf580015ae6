/** The Java side of Hone's CUDA kernels. */
@NullMarked
package dev.hone.tensor.fused;

import org.jspecify.annotations.NullMarked;
