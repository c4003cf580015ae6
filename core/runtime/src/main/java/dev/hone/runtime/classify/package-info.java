/** The probabilities of a classifier, for programs, training and evaluation. */
@NullMarked
package dev.hone.runtime.classify;

import org.jspecify.annotations.NullMarked;
