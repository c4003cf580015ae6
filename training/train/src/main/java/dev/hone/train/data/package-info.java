/** Splits, mixes and orders the training data and groups it into batches. */
@NullMarked
package dev.hone.train.data;

import org.jspecify.annotations.NullMarked;
