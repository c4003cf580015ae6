/** Divides preferences into the rows of RLHF, and writes its pipeline. */
@NullMarked
package dev.hone.pipeline.rlhf;

import org.jspecify.annotations.NullMarked;
