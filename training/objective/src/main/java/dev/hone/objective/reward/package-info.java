/** Losses of reward models. */
@NullMarked
package dev.hone.objective.reward;

import org.jspecify.annotations.NullMarked;
