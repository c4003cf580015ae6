/** Graders of OpenAI's reinforcement fine-tuning. They consist of templates and formulas and execute no code. */
@NullMarked
package dev.hone.reward.judge.grader;

import org.jspecify.annotations.NullMarked;
