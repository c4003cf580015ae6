/** Text to token ids and back. */
@NullMarked
package dev.hone.text.tokenizer;

import org.jspecify.annotations.NullMarked;
