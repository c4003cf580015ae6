/** Advantages: returns, baselines, normalisation. */
@NullMarked
package dev.hone.objective.advantage;

import org.jspecify.annotations.NullMarked;
