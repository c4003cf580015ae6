/** Intervals, paired comparisons, and ratings of several models. */
@NullMarked
package dev.hone.eval.statistics;

import org.jspecify.annotations.NullMarked;
