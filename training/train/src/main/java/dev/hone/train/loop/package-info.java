/** The training loop and the steps of objectives. */
@NullMarked
package dev.hone.train.loop;

import org.jspecify.annotations.NullMarked;
