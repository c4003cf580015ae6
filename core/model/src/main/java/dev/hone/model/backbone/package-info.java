/** Decoders and encoders, which turn tokens into hidden states. */
@NullMarked
package dev.hone.model.backbone;

import org.jspecify.annotations.NullMarked;
