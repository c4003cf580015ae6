/** Reads and writes GGUF files (llama.cpp) and their quantised blocks. */
@NullMarked
package dev.hone.tensor.gguf;

import org.jspecify.annotations.NullMarked;
