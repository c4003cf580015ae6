/** The list of all objectives. */
@NullMarked
package dev.hone.objective.registry;

import org.jspecify.annotations.NullMarked;
