/** The contents of exported GGUF files: keys, tensors and their types. */
@NullMarked
package dev.hone.model.gguf;

import org.jspecify.annotations.NullMarked;
