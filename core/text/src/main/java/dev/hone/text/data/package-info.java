/** Converts rows to samples by a given mapping, and groups answers by prompt. */
@NullMarked
package dev.hone.text.data;

import org.jspecify.annotations.NullMarked;
