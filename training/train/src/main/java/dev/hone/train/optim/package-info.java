/** Optimizers, learning rate schedules, gradient sums and the selection of trainable parameters. */
@NullMarked
package dev.hone.train.optim;

import org.jspecify.annotations.NullMarked;
