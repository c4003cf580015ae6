/** Opens, creates, merges and saves model folders. */
@NullMarked
package dev.hone.model.hub;

import org.jspecify.annotations.NullMarked;
