/** Metrics, the progress line and the report of a run. */
@NullMarked
package dev.hone.train.report;

import org.jspecify.annotations.NullMarked;
