/** Hone's own C library. */
@NullMarked
package dev.hone.tensor.natives;

import org.jspecify.annotations.NullMarked;
