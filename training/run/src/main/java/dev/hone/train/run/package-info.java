/** Training runs from the settings to the saved model. */
@NullMarked
package dev.hone.train.run;

import org.jspecify.annotations.NullMarked;
