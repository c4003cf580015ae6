/** Makes worse answers from good ones, to train and to test reward models. */
@NullMarked
package dev.hone.train.spoiled;

import org.jspecify.annotations.NullMarked;
