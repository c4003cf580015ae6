/** The store of annotations: records and their judgements in two append-only files. */
@NullMarked
package dev.hone.text.annotation;

import org.jspecify.annotations.NullMarked;
