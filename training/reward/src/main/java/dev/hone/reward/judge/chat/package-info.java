/** Chat models as judges: rewards, comparisons of answers, and graders of fine-tuning jobs. */
@NullMarked
package dev.hone.reward.judge.chat;

import org.jspecify.annotations.NullMarked;
