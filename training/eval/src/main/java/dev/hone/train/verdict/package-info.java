/** Measures a model before and after training, compares it with its alternatives, and gives advice. */
@NullMarked
package dev.hone.train.verdict;

import org.jspecify.annotations.NullMarked;
