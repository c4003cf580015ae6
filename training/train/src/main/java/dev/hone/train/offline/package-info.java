/** Recipes that train on data from files. */
@NullMarked
package dev.hone.train.offline;

import org.jspecify.annotations.NullMarked;
