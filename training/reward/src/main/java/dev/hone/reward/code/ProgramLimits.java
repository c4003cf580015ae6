package dev.hone.reward.code;

import module java.base;

/**
 * Limits of a program. A program that exceeds one is ended with all processes that it has started.
 *
 * @param time processor time of all its processes, so that the result does not depend on the load of the machine; a
 *         program that waits ends after three times as long
 * @param memoryMb resident memory of all its processes, in MB
 * @param outputKb standard output and standard error together, in KB
 * @param processes number of processes at the same time, the first one included
 * @param diskMb files in its folder, in MB
 */
public record ProgramLimits(Duration time, int memoryMb, int outputKb, int processes, int diskMb) {
    /** 5 seconds, 512 MB of memory, 1 MB of output, 16 processes and 64 MB of files. */
    public static final ProgramLimits DEFAULT = new ProgramLimits(Duration.ofSeconds(5), 512, 1024, 16, 64);

    public ProgramLimits {
        if (!time.isPositive() || memoryMb < 1 || outputKb < 1 || processes < 1 || diskMb < 1) {
            throw new IllegalArgumentException("limits of a program: time " + time + ", " + memoryMb + " MB of memory, "
                    + outputKb + " KB of output, " + processes + " processes, " + diskMb
                    + " MB of files; expected each above 0");
        }
    }
}
