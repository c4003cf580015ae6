/** Files to rows: JSON lines, JSON, CSV, Parquet, plain lines. */
@NullMarked
package dev.hone.text.data.file;

import org.jspecify.annotations.NullMarked;
