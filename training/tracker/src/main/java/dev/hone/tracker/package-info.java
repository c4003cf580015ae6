/** Sends the metrics of a run to experiment trackers. */
@NullMarked
package dev.hone.tracker;

import org.jspecify.annotations.NullMarked;
