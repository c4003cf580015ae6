/** Reads and writes safetensors files, single or sharded. */
@NullMarked
package dev.hone.tensor.safetensors;

import org.jspecify.annotations.NullMarked;
