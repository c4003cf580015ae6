package dev.hone.config.io;

/** Keeps a resource from leaking before its owner has it. */
public final class Closeables {
    private Closeables() {}

    /** Runs the setup of an open resource, and closes the resource if the setup fails. */
    public static void closeOnFailure(Runnable close, Runnable setup) {
        try {
            setup.run();
        } catch (RuntimeException | Error failure) {
            close.run();
            throw failure;
        }
    }
}
