/** Fused operations on plain tensors, outside autograd. */
@NullMarked
package dev.hone.tensor.kernel;

import org.jspecify.annotations.NullMarked;
