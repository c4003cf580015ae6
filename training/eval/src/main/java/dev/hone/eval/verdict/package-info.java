/** Turns the measurements of two models into a verdict. */
@NullMarked
package dev.hone.eval.verdict;

import org.jspecify.annotations.NullMarked;
