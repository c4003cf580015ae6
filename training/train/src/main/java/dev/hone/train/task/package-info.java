/** Describes the task that the data teaches. */
@NullMarked
package dev.hone.train.task;

import org.jspecify.annotations.NullMarked;
