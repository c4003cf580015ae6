/** Annotation in the browser: ranks, written answers, and labels, as rows for training. */
@NullMarked
package dev.hone.serve.annotate;

import org.jspecify.annotations.NullMarked;
