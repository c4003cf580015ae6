/** Heads that compute scores, values and Q from hidden states. */
@NullMarked
package dev.hone.model.head;

import org.jspecify.annotations.NullMarked;
