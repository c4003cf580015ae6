/** OpenAI's API for chat, completions and models, and token routes for evaluation tools. */
@NullMarked
package dev.hone.serve.openai;

import org.jspecify.annotations.NullMarked;
