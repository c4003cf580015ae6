/** Uploaded files, with OpenAI's routes for files and uploads. */
@NullMarked
package dev.hone.serve.files;

import org.jspecify.annotations.NullMarked;
