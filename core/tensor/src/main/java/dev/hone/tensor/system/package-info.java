/** Facts about the operating system, the processor and the JVM. This package needs no libtorch. */
@NullMarked
package dev.hone.tensor.system;

import org.jspecify.annotations.NullMarked;
