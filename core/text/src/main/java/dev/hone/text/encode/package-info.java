/** Samples to tokens with weights, packed end to end. */
@NullMarked
package dev.hone.text.encode;

import org.jspecify.annotations.NullMarked;
