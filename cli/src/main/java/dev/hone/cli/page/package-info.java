/** Commands that serve a page for the browser. */
@NullMarked
package dev.hone.cli.page;

import org.jspecify.annotations.NullMarked;
