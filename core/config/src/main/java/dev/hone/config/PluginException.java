package dev.hone.config;

import org.jspecify.annotations.Nullable;

/** A plug-in that cannot be loaded, or whose name is taken. The message names its jar. */
public final class PluginException extends HoneException {
    PluginException(String message, @Nullable Throwable cause) { super(message, cause); }
}
