/** Rewards that compile and run the programs in completions, in processes with limits. */
@NullMarked
package dev.hone.reward.code;

import org.jspecify.annotations.NullMarked;
