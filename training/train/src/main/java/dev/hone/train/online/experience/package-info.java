/** Turns scored completions into examples: advantages, pairs or a selection. */
@NullMarked
package dev.hone.train.online.experience;

import org.jspecify.annotations.NullMarked;
