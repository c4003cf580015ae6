/** Writes demonstrations that keep the guidelines. */
@NullMarked
package dev.hone.pipeline.teach;

import org.jspecify.annotations.NullMarked;
