/** The settings of the training commands. */
@NullMarked
package dev.hone.train.settings;

import org.jspecify.annotations.NullMarked;
