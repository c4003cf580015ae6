/** The commands that run pipelines, and their output. */
@NullMarked
package dev.hone.cli.pipeline;

import org.jspecify.annotations.NullMarked;
