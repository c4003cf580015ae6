/** Losses on preference pairs and on completions labelled good or bad. */
@NullMarked
package dev.hone.objective.preference;

import org.jspecify.annotations.NullMarked;
