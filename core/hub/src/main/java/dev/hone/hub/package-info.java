/** Fetches models and data sets from the Hugging Face hub into the cache that all its clients share. */
@NullMarked
package dev.hone.hub;

import org.jspecify.annotations.NullMarked;
