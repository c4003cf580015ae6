/** Matrices quantised to 8 or 4 bits. */
@NullMarked
package dev.hone.tensor.quantised;

import org.jspecify.annotations.NullMarked;
