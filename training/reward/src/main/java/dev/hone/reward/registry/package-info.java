/** The list of all rewards. */
@NullMarked
package dev.hone.reward.registry;

import org.jspecify.annotations.NullMarked;
