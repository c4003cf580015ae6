/** Runs a chat model in this process for many callers at the same time. */
@NullMarked
package dev.hone.rollout.chat;

import org.jspecify.annotations.NullMarked;
