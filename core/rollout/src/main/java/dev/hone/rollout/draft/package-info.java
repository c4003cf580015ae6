/** Statistics for drafts: which tokens are likely, and the cost of checking them. */
@NullMarked
package dev.hone.rollout.draft;

import org.jspecify.annotations.NullMarked;
