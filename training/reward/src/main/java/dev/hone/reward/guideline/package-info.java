/** Written guidelines, and the reward that checks answers against them. */
@NullMarked
package dev.hone.reward.guideline;

import org.jspecify.annotations.NullMarked;
