/** The HTTP server. */
@NullMarked
package dev.hone.serve;

import org.jspecify.annotations.NullMarked;
