/**
 * Trains, evaluates and opens models from a Java program. {@link dev.hone.Hone} is the entry. {@code Builders} and the
 * classes that end with {@code Options} are generated from the settings records.
 */
@NullMarked
package dev.hone;

import org.jspecify.annotations.NullMarked;
