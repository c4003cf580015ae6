/** Parameters, differentiable ops, and the tape that computes gradients. */
@NullMarked
package dev.hone.tensor.autograd;

import org.jspecify.annotations.NullMarked;
