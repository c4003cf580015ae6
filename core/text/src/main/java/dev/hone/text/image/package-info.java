/** Converts the images in a text to token ids. */
@NullMarked
package dev.hone.text.image;

import org.jspecify.annotations.NullMarked;
