/** Constraints for generated text: JSON schemas and tool calls. */
@NullMarked
package dev.hone.rollout.constraint;

import org.jspecify.annotations.NullMarked;
