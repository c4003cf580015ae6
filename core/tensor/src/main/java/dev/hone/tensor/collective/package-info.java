/** Communication between the processes or threads that train one model. */
@NullMarked
package dev.hone.tensor.collective;

import org.jspecify.annotations.NullMarked;
