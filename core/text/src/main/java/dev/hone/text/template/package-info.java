/** Renders conversations as text and finds the replies in it. */
@NullMarked
package dev.hone.text.template;

import org.jspecify.annotations.NullMarked;
