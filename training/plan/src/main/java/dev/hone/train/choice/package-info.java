/** Chooses the settings that the user has left open, and estimates the size of a run. */
@NullMarked
package dev.hone.train.choice;

import org.jspecify.annotations.NullMarked;
