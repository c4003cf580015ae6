/** Scores rows with a reward model. */
@NullMarked
package dev.hone.pipeline.score;

import org.jspecify.annotations.NullMarked;
