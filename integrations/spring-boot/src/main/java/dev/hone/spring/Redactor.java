package dev.hone.spring;

/** Removes private text. If the application has such a bean, the recorder passes every text through it. */
@FunctionalInterface
public interface Redactor {
    /** The text that may be written to the disk. */
    String redact(String text);
}
