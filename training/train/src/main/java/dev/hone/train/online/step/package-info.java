/** The training step on completions: inputs of the loss, trust regions and checks. */
@NullMarked
package dev.hone.train.online.step;

import org.jspecify.annotations.NullMarked;
