/**
 * Converts the data that earlier versions of Hone have stored, when it is opened. All other code knows only today's
 * formats and rules.
 */
@NullMarked
package dev.hone.stored;

import org.jspecify.annotations.NullMarked;
