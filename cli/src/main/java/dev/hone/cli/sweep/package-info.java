/** Sweeps: trials of one training with different settings. */
@NullMarked
package dev.hone.cli.sweep;

import org.jspecify.annotations.NullMarked;
