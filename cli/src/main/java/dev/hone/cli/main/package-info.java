/** The main class with the list of commands. */
@NullMarked
package dev.hone.cli.main;

import org.jspecify.annotations.NullMarked;
