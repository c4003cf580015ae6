/** Recipes that learn from rewards for the policy's completions. */
@NullMarked
package dev.hone.train.online;

import org.jspecify.annotations.NullMarked;
