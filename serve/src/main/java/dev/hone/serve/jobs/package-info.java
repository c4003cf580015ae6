/** OpenAI's fine-tuning jobs. Each one is a Hone run in a separate process. */
@NullMarked
package dev.hone.serve.jobs;

import org.jspecify.annotations.NullMarked;
