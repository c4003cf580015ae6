/** Plans and runs the stages of a pipeline, and stores its state, verdict and report. */
@NullMarked
package dev.hone.pipeline;

import org.jspecify.annotations.NullMarked;
