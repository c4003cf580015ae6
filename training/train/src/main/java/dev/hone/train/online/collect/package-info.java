/** Generates completions or plays episodes, and scores them. */
@NullMarked
package dev.hone.train.online.collect;

import org.jspecify.annotations.NullMarked;
