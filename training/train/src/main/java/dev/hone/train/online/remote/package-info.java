/** Generates completions on inference servers and gives them new weights. */
@NullMarked
package dev.hone.train.online.remote;

import org.jspecify.annotations.NullMarked;
