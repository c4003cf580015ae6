/** Statistics for drafts: which tokens are likely, and what checking them costs. */
@NullMarked
package dev.hone.rollout.draft;

import org.jspecify.annotations.NullMarked;
