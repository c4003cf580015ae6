/** Pipelines and sweeps. */
@NullMarked
package dev.hone.cli.pipeline;

import org.jspecify.annotations.NullMarked;
