/** Runs public benchmarks from local files. */
@NullMarked
package dev.hone.eval.benchmark;

import org.jspecify.annotations.NullMarked;
