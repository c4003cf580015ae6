/** Matrices packed for fast products with few rows. */
@NullMarked
package dev.hone.tensor.prepacked;

import org.jspecify.annotations.NullMarked;
