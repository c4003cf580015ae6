/** Labels and generates data with a chat model. */
@NullMarked
package dev.hone.reward.judge.label;

import org.jspecify.annotations.NullMarked;
