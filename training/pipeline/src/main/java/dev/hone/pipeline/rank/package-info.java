/** Starts one process for each device of a training. */
@NullMarked
package dev.hone.pipeline.rank;

import org.jspecify.annotations.NullMarked;
