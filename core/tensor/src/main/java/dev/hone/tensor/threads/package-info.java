/** The threads that run parallel loops. */
@NullMarked
package dev.hone.tensor.threads;

import org.jspecify.annotations.NullMarked;
