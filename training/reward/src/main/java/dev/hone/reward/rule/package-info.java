/** Rewards based on rules. */
@NullMarked
package dev.hone.reward.rule;

import org.jspecify.annotations.NullMarked;
