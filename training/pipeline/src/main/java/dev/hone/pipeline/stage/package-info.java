/** The kinds of stages: training, gate and evaluation. */
@NullMarked
package dev.hone.pipeline.stage;

import org.jspecify.annotations.NullMarked;
