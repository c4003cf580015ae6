/** The stages of a pipeline with their settings, and the time, memory and disk space that they need. */
@NullMarked
package dev.hone.pipeline.plan;

import org.jspecify.annotations.NullMarked;
