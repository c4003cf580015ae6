/** The model, the verdict and the report of a pipeline. */
@NullMarked
package dev.hone.pipeline.result;

import org.jspecify.annotations.NullMarked;
