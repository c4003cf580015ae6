/** Chooses the result of a pipeline by comparing the answers of its models. */
@NullMarked
package dev.hone.pipeline.compare;

import org.jspecify.annotations.NullMarked;
