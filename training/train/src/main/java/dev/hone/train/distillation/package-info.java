/** Distillation from a teacher. */
@NullMarked
package dev.hone.train.distillation;

import org.jspecify.annotations.NullMarked;
