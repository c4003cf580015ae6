/** The parts of a model that see: image processors, towers and projectors. */
@NullMarked
package dev.hone.model.vision;

import org.jspecify.annotations.NullMarked;
