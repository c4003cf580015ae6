package dev.hone.text;

/** An invalid chat template, or one that rejects a conversation. The message has the line of the template. */
public final class TemplateException extends DataException {
    public TemplateException(String message) { super(message); }

    public TemplateException(String message, Throwable cause) { super(message, cause); }
}
