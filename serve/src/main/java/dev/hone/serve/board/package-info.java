/** Live view of the runs in a folder: curves, completions, settings and logs. It can also start runs. */
@NullMarked
package dev.hone.serve.board;

import org.jspecify.annotations.NullMarked;
