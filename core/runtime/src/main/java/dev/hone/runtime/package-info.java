/** Opens and runs models in a program that does not train. {@link dev.hone.runtime.ModelLoader} is the entry. */
@NullMarked
package dev.hone.runtime;

import org.jspecify.annotations.NullMarked;
