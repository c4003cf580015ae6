/** Episodes of several turns, from which a policy learns. */
@NullMarked
package dev.hone.environment;

import org.jspecify.annotations.NullMarked;
