/** Evaluation of models: questions with checks, comparisons and reports. */
@NullMarked
package dev.hone.eval;

import org.jspecify.annotations.NullMarked;
