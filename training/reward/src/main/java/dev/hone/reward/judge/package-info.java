/** Rewards from models, services and people. */
@NullMarked
package dev.hone.reward.judge;

import org.jspecify.annotations.NullMarked;
