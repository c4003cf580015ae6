/** The Maven plugin. */
@NullMarked
package dev.hone.maven;

import org.jspecify.annotations.NullMarked;
