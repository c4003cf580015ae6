package dev.hone.config.io;

import java.util.function.Consumer;

/** Receives notices with their level and code. Pass it to any method that takes a consumer of messages. */
@FunctionalInterface
public interface Notices extends Consumer<String> {
    void notice(Notice notice);

    /** Receives a text as information. */
    @Override default void accept(String text) { notice(Notice.info(text)); }
}
