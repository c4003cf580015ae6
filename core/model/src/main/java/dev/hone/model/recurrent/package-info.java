/** Layers that remember earlier tokens in a state of constant size. */
@NullMarked
package dev.hone.model.recurrent;

import org.jspecify.annotations.NullMarked;
