/** Samples the answers of models, and has them rated. */
@NullMarked
package dev.hone.pipeline.rater;

import org.jspecify.annotations.NullMarked;
