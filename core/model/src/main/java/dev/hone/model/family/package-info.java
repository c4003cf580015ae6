/** Configurations and tensor names of the supported model families. */
@NullMarked
package dev.hone.model.family;

import org.jspecify.annotations.NullMarked;
