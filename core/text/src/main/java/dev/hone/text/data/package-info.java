/** Converts rows to samples: detects the meaning of columns, and groups answers by prompt. */
@NullMarked
package dev.hone.text.data;

import org.jspecify.annotations.NullMarked;
