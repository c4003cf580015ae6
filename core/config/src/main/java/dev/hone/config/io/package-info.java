/** Atomic writes, digests, large lists and the log, for all modules. Not part of the public API. */
@NullMarked
package dev.hone.config.io;

import org.jspecify.annotations.NullMarked;
