/** Completions that are made while the policy learns from earlier ones. */
@NullMarked
package dev.hone.train.online.async;

import org.jspecify.annotations.NullMarked;
