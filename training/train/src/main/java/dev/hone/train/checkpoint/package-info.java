/** Checkpoints and other files of a run, and the state to resume from. */
@NullMarked
package dev.hone.train.checkpoint;

import org.jspecify.annotations.NullMarked;
