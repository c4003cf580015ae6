/** The halves of layers that read earlier tokens, through attention or a state of constant size. */
@NullMarked
package dev.hone.model.mixer;

import org.jspecify.annotations.NullMarked;
