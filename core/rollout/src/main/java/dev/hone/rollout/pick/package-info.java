/** Picks the best of several answers with a reward model or a function. */
@NullMarked
package dev.hone.rollout.pick;

import org.jspecify.annotations.NullMarked;
