/** Hone as its users install it. */
@NullMarked
package dev.hone.installed;

import org.jspecify.annotations.NullMarked;
