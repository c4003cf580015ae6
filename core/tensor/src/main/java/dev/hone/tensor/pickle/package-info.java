/** Reads tensors and plain values from files of {@code torch.save}, without running the code that they name. */
@NullMarked
package dev.hone.tensor.pickle;

import org.jspecify.annotations.NullMarked;
