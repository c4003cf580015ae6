/** The web pages. */
@NullMarked
package dev.hone.serve.pages;

import org.jspecify.annotations.NullMarked;
