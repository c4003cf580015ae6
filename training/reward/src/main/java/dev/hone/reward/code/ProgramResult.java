package dev.hone.reward.code;

/**
 * The result of a program.
 *
 * @param end why it ended
 * @param status exit code; -1 if it was ended by a limit
 * @param output standard output, as far as it was read
 * @param errors standard error, or the messages of the compiler
 */
public record ProgramResult(End end, int status, String output, String errors) {
    /** Why a program ended: by itself, or because it exceeded a limit. */
    public enum End {
        EXITED, TIME, MEMORY, OUTPUT, PROCESSES, DISK
    }

    /** Whether the program ended by itself with exit code 0. */
    public boolean succeeded() { return end == End.EXITED && status == 0; }
}
