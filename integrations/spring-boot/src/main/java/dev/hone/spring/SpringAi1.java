package dev.hone.spring;

import module java.base;
import java.lang.reflect.Proxy;
import org.jspecify.annotations.Nullable;
import org.springframework.ai.chat.observation.ChatModelObservationContext;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.model.tool.DefaultToolCallingChatOptions;
import org.springframework.ai.model.tool.StructuredOutputChatOptions;
import org.springframework.ai.model.tool.ToolCallingChatOptions;
import org.springframework.beans.BeanUtils;
import org.springframework.util.CollectionUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The differences of Spring AI 1.1, the version for Boot 3: options are mutable, the model runs the tools instead of the
 * client, and observations do not mark streams. This module is compiled with Spring AI 2, so it uses reflection.
 */
final class SpringAi1 {
    private static final @Nullable Method RUNS_TOOLS = ReflectionUtils.findMethod(ToolCallingChatOptions.class,
            "isInternalToolExecutionEnabled", ChatOptions.class);
    private static final @Nullable Method TOOL_NAMES = ReflectionUtils.findMethod(ToolCallingChatOptions.class,
            "getToolNames");
    private static final @Nullable Method STREAMING = ReflectionUtils
            .findMethod(ChatModelObservationContext.Builder.class, "streaming", boolean.class);

    private SpringAi1() {}

    static boolean isPresent() { return RUNS_TOOLS != null; }

    /** Whether the model must run the tools that its reply calls. */
    static boolean runsTools(ChatOptions options) {
        return RUNS_TOOLS != null && Boolean.TRUE.equals(ReflectionUtils.invokeMethod(RUNS_TOOLS, null, options));
    }

    /** Whether the options offer tools, as callbacks or by name. */
    static boolean offersTools(@Nullable ChatOptions options) {
        return options instanceof ToolCallingChatOptions calling
                && (!CollectionUtils.isEmpty(calling.getToolCallbacks())
                        || TOOL_NAMES != null
                                && ReflectionUtils.invokeMethod(TOOL_NAMES, calling) instanceof Set<?> names
                                && !names.isEmpty());
    }

    /** Marks an observation as that of a stream, if this version can. */
    static void markStreaming(ChatModelObservationContext.Builder context) {
        if (STREAMING != null) { ReflectionUtils.invokeMethod(STREAMING, context, true); }
    }

    /** Empty options that accept tools and a JSON schema. */
    static ChatOptions options() {
        return withSchema(BeanUtils.instantiateClass(DefaultToolCallingChatOptions.class), null);
    }

    private static ChatOptions withSchema(Object options, @Nullable Object given) {
        AtomicReference<@Nullable Object> schema = new AtomicReference<>(given);
        Class<?>[] types = {ToolCallingChatOptions.class, StructuredOutputChatOptions.class};
        return (ChatOptions) Proxy.newProxyInstance(ChatOptions.class.getClassLoader(), types,
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getOutputSchema" -> schema.get();
                    case "setOutputSchema" -> schema.getAndSet(arguments[0]);
                    case "copy" -> withSchema(method.invoke(options), schema.get());
                    case "equals" -> proxy == arguments[0];
                    default -> ReflectionUtils.invokeMethod(method, options, arguments);
                });
    }
}
