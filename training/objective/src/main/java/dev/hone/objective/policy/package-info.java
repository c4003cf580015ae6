/** Losses of policies on demonstrations and on rewards. */
@NullMarked
package dev.hone.objective.policy;

import org.jspecify.annotations.NullMarked;
