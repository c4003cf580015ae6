/** The pipelines that ship with Hone, and their data. */
@NullMarked
package dev.hone.cli.recipe;

import org.jspecify.annotations.NullMarked;
