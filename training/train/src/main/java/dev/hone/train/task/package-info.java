/** Describes what the data asks a model to learn. */
@NullMarked
package dev.hone.train.task;

import org.jspecify.annotations.NullMarked;
