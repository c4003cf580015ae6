/** Chooses the next token. */
@NullMarked
package dev.hone.rollout.sampling;

import org.jspecify.annotations.NullMarked;
