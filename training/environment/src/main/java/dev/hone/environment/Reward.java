package dev.hone.environment;

import module java.base;
import dev.hone.reward.Score;

/**
 * Marks a method that scores the episode at its end. It returns a number, a truth value or a {@link Score}. A String
 * parameter gets the model's last reply. The rewards of several methods are added.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Reward {
}
