/** Code that only runs of earlier versions need when they resume. */
@NullMarked
package dev.hone.train.legacy;

import org.jspecify.annotations.NullMarked;
