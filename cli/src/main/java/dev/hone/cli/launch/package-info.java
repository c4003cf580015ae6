/** Training with several ranks on this host. */
@NullMarked
package dev.hone.cli.launch;

import org.jspecify.annotations.NullMarked;
