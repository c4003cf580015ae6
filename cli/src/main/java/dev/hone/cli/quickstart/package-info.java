/** The quickstart: trains a small model on generated data. */
@NullMarked
package dev.hone.cli.quickstart;

import org.jspecify.annotations.NullMarked;
