package dev.hone;

/** A builder of a method that is chosen by name, such as a plug-in. Give the method's own settings to {@link #with}. */
public final class MethodBuilder extends OfflineBuilder<MethodBuilder, Record> {
    MethodBuilder(String method) { super(method); }
}
