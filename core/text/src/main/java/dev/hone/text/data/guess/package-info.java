/** Guesses the roles of the columns in files, and reads the files with that mapping. */
@NullMarked
package dev.hone.text.data.guess;

import org.jspecify.annotations.NullMarked;
