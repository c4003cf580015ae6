package dev.hone.spring;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.model.tool.DefaultToolCallingChatOptions;
import org.springframework.ai.model.tool.StructuredOutputChatOptions;
import org.springframework.ai.model.tool.ToolCallingChatOptions;

/** Options with tools and a JSON schema, for Spring AI 2. Its client passes both only to a model with such options. */
final class SchemaOptions extends DefaultToolCallingChatOptions implements StructuredOutputChatOptions {
    private final @Nullable String schema;

    private SchemaOptions(ToolCallingChatOptions others, @Nullable String schema) {
        super(others.getToolCallbacks(), others.getToolContext(), others.getModel(), others.getFrequencyPenalty(),
                others.getMaxTokens(), others.getPresencePenalty(), others.getStopSequences(), others.getTemperature(),
                others.getTopK(), others.getTopP());
        this.schema = schema;
    }

    static ChatOptions empty() { return new SchemaBuilder().build(); }

    @Override public @Nullable String getOutputSchema() { return schema; }

    @Override
    public SchemaBuilder mutate() { return new SchemaBuilder().combineWith(super.mutate()).outputSchema(schema); }

    @Override public boolean equals(@Nullable Object other) {
        return other instanceof SchemaOptions options && super.equals(other) && Objects.equals(schema, options.schema);
    }

    @Override public int hashCode() { return Objects.hash(super.hashCode(), schema); }

    static final class SchemaBuilder extends DefaultToolCallingChatOptions.Builder<SchemaBuilder>
            implements
                StructuredOutputChatOptions.Builder<SchemaBuilder> {
        private @Nullable String schema;

        @Override public SchemaBuilder outputSchema(@Nullable String value) {
            schema = value;
            return this;
        }

        @Override public SchemaBuilder combineWith(ChatOptions.Builder<?> other) {
            if (other.build() instanceof StructuredOutputChatOptions given && given.getOutputSchema() != null) {
                schema = given.getOutputSchema();
            }
            return super.combineWith(other);
        }

        @Override public SchemaOptions build() { return new SchemaOptions(super.build(), schema); }
    }
}
