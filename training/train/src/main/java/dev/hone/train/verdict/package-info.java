/** Measures a model before and after training. The module {@code eval} turns both measurements into a verdict. */
@NullMarked
package dev.hone.train.verdict;

import org.jspecify.annotations.NullMarked;
