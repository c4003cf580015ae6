/** JUnit tests for models. */
@NullMarked
package dev.hone.junit;

import org.jspecify.annotations.NullMarked;
