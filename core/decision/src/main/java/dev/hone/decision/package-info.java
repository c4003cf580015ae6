/** The parts of a classifier that need no engine. The code compiles for Java 17 and uses no other module. */
@NullMarked
package dev.hone.decision;

import org.jspecify.annotations.NullMarked;
