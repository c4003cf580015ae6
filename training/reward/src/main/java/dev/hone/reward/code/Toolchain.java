package dev.hone.reward.code;

import module java.base;

/** Compiles the programs of a language and knows how to run them. */
interface Toolchain extends AutoCloseable {
    /** The purpose of a program. */
    enum Use {
        /** It is only compiled or checked. */
        COMPILE,
        /** It runs as a program. */
        RUN
    }

    /**
     * A program in its folder.
     *
     * @param result of the compiler; succeeded if the language needs none
     * @param command runs the program
     */
    record Built(ProgramResult result, List<String> command) {
        static final ProgramResult GOOD = new ProgramResult(ProgramResult.End.EXITED, 0, "", "");
    }

    /** Names of the language behind the opening fence of a code block. */
    List<String> labels();

    /** Runs the commands of its programs. */
    ProgramRunner runner();

    /** A correct program, which shows whether this machine can run others; empty if none is known. */
    String sample();

    /** @param work contains the program afterwards */
    Built build(String source, Use use, WorkFolder work);

    /**
     * Builds a program that runs tests on an answer. If {@link #marks}, the program reads a mark from the first line of
     * its standard input, followed by the tests. It prints the mark after the tests have passed.
     *
     * @throws UnusableTestsException if the tests have a form that cannot run
     */
    Built buildTests(String answer, String tests, WorkFolder work);

    /** Whether programs with tests print the mark at their end. */
    boolean marks();

    @Override void close();
}
