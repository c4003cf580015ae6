package dev.hone.tensor.system;

import module java.base;

/** A seccomp filter for the system calls of x86-64 that reach the user's data or processes in spite of Landlock. */
final class SyscallFilter {
    /** socket, connect, bind */
    private static final int[] NETWORK = {41, 42, 49};
    /** ptrace, process_vm_readv, process_vm_writev, kcmp, pidfd_getfd, process_madvise, process_mrelease */
    private static final int[] OTHERS_MEMORY = {101, 310, 311, 312, 438, 440, 448};
    /** setpriority, ioprio_set, migrate_pages, move_pages */
    private static final int[] OTHERS_RESOURCES = {141, 251, 256, 279};
    /** Shared memory, semaphores and queues of System V, queues of POSIX, and the kernel's keys. */
    private static final int[] SHARED_OBJECTS = {29, 30, 31, 64, 65, 66, 68, 69, 70, 71, 220, 240, 241, 248, 249, 250};
    /** syslog, inotify_add_watch, unshare, perf_event_open, fanotify_init, setns, bpf, userfaultfd */
    private static final int[] KERNEL = {103, 254, 272, 298, 300, 308, 321, 323};
    /** truncate, which Landlock covers only since its third version */
    private static final int[] TRUNCATE = {76};
    /** kill and its relatives, without kill itself */
    private static final int[] SIGNALS = {129, 200, 234, 297, 424};
    /** io_uring and openat2 hide their arguments from a filter. Programs expect that a kernel can lack them. */
    private static final int[] MISSING = {425, 426, 427, 437};
    /** The families of getxattr and listxattr. */
    private static final int[] READ_ATTRIBUTES = {191, 192, 193, 194, 195, 196};
    /**
     * The families of chmod, chown, utime, setxattr and removexattr. A filter cannot see whose file they change. They
     * succeed without an effect, because copying a file calls them.
     */
    private static final int[] METADATA = {90, 91, 268, 92, 93, 94, 260, 132, 235, 261, 280, 188, 189, 190, 197, 198,
            199};
    /** sched_setparam, sched_setscheduler, sched_setaffinity, prlimit64 and sched_setattr; process 0 is the caller. */
    private static final int[] ONLY_FOR_CALLER = {142, 144, 203, 302, 314};
    private static final int OPEN = 2;
    private static final int IOCTL = 16;
    private static final int SOCKETPAIR = 53;
    private static final int KILL = 62;
    private static final int FCNTL = 72;
    private static final int OPENAT = 257;
    /** Later calls were not reviewed. */
    private static final int LAST_KNOWN = 450;

    private static final int X86_64 = 0xC000003E;
    private static final int ALLOW = 0x7FFF0000;
    private static final int SKIP = 0x50000;
    private static final int EACCES = SKIP | 13;
    private static final int ENOTTY = SKIP | 25;
    private static final int ENOSYS = SKIP | 38;
    private static final int ENOTSUP = SKIP | 95;
    private static final int LOAD = 0x20;
    private static final int AND = 0x54;
    private static final int IF_EQUAL = 0x15;
    private static final int IF_ABOVE = 0x25;
    private static final int RETURN = 0x06;

    private final LongStream.Builder code = LongStream.builder();

    private SyscallFilter() {}

    /**
     * The filter as a {@code struct sock_fprog}.
     *
     * @param signals whether Landlock confines signals; otherwise a program can signal only its whole process group
     */
    static MemorySegment allocate(Arena arena, boolean signals) {
        long[] code = new SyscallFilter().instructions(signals);
        return arena.allocateFrom(ValueLayout.JAVA_LONG, code.length,
                arena.allocateFrom(ValueLayout.JAVA_LONG, code).address());
    }

    private long[] instructions(boolean signals) {
        add(LOAD, 4); // the architecture, because 32-bit calls have other numbers
        jump(IF_EQUAL, X86_64, 1, 0);
        add(RETURN, ENOSYS);
        add(LOAD, 0);
        jump(IF_ABOVE, LAST_KNOWN, 0, 1);
        add(RETURN, ENOSYS);
        Stream.of(NETWORK, OTHERS_MEMORY, OTHERS_RESOURCES, SHARED_OBJECTS, KERNEL, TRUNCATE)
                .forEach(calls -> answer(calls, EACCES));
        answer(MISSING, ENOSYS);
        answer(READ_ATTRIBUTES, ENOTSUP);
        answer(METADATA, SKIP);
        for (int call : ONLY_FOR_CALLER) { byArgument(call, 0, -1, ALLOW, EACCES, 0); }
        byArgument(SOCKETPAIR, 1, 0xF, ALLOW, EACCES, 1, 5); // a pair of datagram sockets could send to any address
        byArgument(IOCTL, 1, 0xFF00, ALLOW, ENOTTY, 'T' << 8); // others change the flags of files
        byArgument(FCNTL, 1, -1, EACCES, ALLOW, 8, 15, 1024); // F_SETOWN, F_SETOWN_EX and F_SETLEASE
        byArgument(OPEN, 1, 0x203, EACCES, ALLOW, 0x200, 0x203); // O_TRUNC without asking for the right to write
        byArgument(OPENAT, 2, 0x203, EACCES, ALLOW, 0x200, 0x203);
        if (!signals) {
            answer(SIGNALS, EACCES);
            byArgument(KILL, 0, -1, ALLOW, EACCES, 0);
        }
        add(RETURN, ALLOW);
        return code.build().toArray();
    }

    private void answer(int[] calls, int result) {
        for (int call : calls) {
            jump(IF_EQUAL, call, 0, 1);
            add(RETURN, result);
        }
    }

    /** Answers a call with {@code match} if its masked argument has one of the values. */
    private void byArgument(int call, int argument, int mask, int match, int other, int... values) {
        jump(IF_EQUAL, call, 0, values.length + 4);
        add(LOAD, 16 + 8 * argument);
        add(AND, mask);
        for (int i = 0; i < values.length; i++) { jump(IF_EQUAL, values[i], values.length - i, 0); }
        add(RETURN, other);
        add(RETURN, match);
    }

    private void add(int operation, int value) { jump(operation, value, 0, 0); }

    /** Adds a {@code struct sock_filter}, with the numbers of instructions to skip if a test is true or false. */
    private void jump(int operation, int value, int ifTrue, int ifFalse) {
        code.add(operation | (long) ifTrue << 16 | (long) ifFalse << 24 | (long) value << 32);
    }
}
