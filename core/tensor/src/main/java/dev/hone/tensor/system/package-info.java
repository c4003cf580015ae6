/** Facts about the operating system, the processor and the JVM, and isolated processes. This package needs no libtorch. */
@NullMarked
package dev.hone.tensor.system;

import org.jspecify.annotations.NullMarked;
