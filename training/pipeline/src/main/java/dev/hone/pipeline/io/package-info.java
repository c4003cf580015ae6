/** Opens models and writes results, for stages and commands. */
@NullMarked
package dev.hone.pipeline.io;

import org.jspecify.annotations.NullMarked;
