/** Protects a run from its environments: from calls that hang, names of special tokens, and floods of failures. */
@NullMarked
package dev.hone.environment.guard;

import org.jspecify.annotations.NullMarked;
