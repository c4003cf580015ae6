/** LangChain4j's chat models for a model in the same process. */
@NullMarked
package dev.hone.langchain4j;

import org.jspecify.annotations.NullMarked;
