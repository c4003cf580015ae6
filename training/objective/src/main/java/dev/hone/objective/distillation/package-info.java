/** Losses for learning from a teacher's probabilities. */
@NullMarked
package dev.hone.objective.distillation;

import org.jspecify.annotations.NullMarked;
