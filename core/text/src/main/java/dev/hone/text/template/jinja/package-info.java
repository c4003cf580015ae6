/** An interpreter for chat templates, compatible with Jinja in transformers. */
@NullMarked
package dev.hone.text.template.jinja;

import org.jspecify.annotations.NullMarked;
