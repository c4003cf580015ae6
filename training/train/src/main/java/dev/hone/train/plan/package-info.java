/** Resolves the settings of a run into one plan, which recipes, checks and forecasts read. */
@NullMarked
package dev.hone.train.plan;

import org.jspecify.annotations.NullMarked;
