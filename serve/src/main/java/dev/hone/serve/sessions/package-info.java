/** Records agents that use the policy of a running training through OpenAI's API, so that it learns from their calls. */
@NullMarked
package dev.hone.serve.sessions;

import org.jspecify.annotations.NullMarked;
