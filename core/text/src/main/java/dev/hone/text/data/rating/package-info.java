/** What the ratings in a column mean. */
@NullMarked
package dev.hone.text.data.rating;

import org.jspecify.annotations.NullMarked;
