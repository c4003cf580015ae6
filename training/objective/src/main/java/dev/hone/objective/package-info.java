/** Training objectives. {@code docs/objectives/README.md} defines the symbols that their formulas share. */
@NullMarked
package dev.hone.objective;

import org.jspecify.annotations.NullMarked;
