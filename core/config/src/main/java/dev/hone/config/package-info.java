/** Settings as records: each component with a {@link dev.hone.config.Setting} is a YAML key and a flag. */
@NullMarked
package dev.hone.config;

import org.jspecify.annotations.NullMarked;
