/** The stored state of a pipeline, and the decision whether each stage runs, continues or stays. */
@NullMarked
package dev.hone.pipeline.resume;

import org.jspecify.annotations.NullMarked;
