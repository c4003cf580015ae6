package dev.hone.text.template.jinja;

import dev.hone.text.TemplateException;

/** An error in an operation of a template, without the line. */
final class JinjaError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    JinjaError(String message) { super(message, null, false, false); }

    static TemplateException at(int line, @org.jspecify.annotations.Nullable String message) { return new TemplateException("chat template line " + line + ": " + message); }
}
