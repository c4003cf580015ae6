/** Language models as judges of answers. */
@NullMarked
package dev.hone.eval.judge;

import org.jspecify.annotations.NullMarked;
