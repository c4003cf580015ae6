/** Projections, tables and norms, and the sources of their weights. */
@NullMarked
package dev.hone.model.layer;

import org.jspecify.annotations.NullMarked;
