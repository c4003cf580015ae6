/** Converts chat templates into the Go templates of Ollama. */
@NullMarked
package dev.hone.model.ollama;

import org.jspecify.annotations.NullMarked;
