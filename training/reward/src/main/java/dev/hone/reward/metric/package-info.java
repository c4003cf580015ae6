/** Metrics that compare texts. */
@NullMarked
package dev.hone.reward.metric;

import org.jspecify.annotations.NullMarked;
