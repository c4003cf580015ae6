/** Estimates the memory and time of a run before it starts. */
@NullMarked
package dev.hone.train.memory;

import org.jspecify.annotations.NullMarked;
