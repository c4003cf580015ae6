/** Finds, parses and compares final answers. */
@NullMarked
package dev.hone.reward.answer;

import org.jspecify.annotations.NullMarked;
