/** Recurrent layers, whose memory of earlier tokens has a constant size. */
@NullMarked
package dev.hone.tensor.recurrent;

import org.jspecify.annotations.NullMarked;
