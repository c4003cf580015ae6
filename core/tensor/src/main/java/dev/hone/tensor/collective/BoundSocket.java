package dev.hone.tensor.collective;

import module java.base;
import dev.hone.tensor.system.NativeFunctions;
import dev.hone.tensor.system.Platform;

/**
 * A socket of the C library that listens on one address. A store that opens its own listens on all of them.
 *
 * @param descriptor belongs to the store that gets it
 */
record BoundSocket(int descriptor, int port) {
    private static final NativeFunctions C = NativeFunctions.of(Linker.nativeLinker().defaultLookup());
    private static final boolean MAC = Platform.HERE.system().equals(Platform.MACOS);
    private static final int AF_INET = 2;
    private static final int AF_INET6 = MAC ? 30 : 10;
    /** On Linux with SOCK_CLOEXEC, so that no child process inherits the socket. */
    private static final int SOCK_STREAM = MAC ? 1 : 0x80001;
    private static final int SOL_SOCKET = MAC ? 0xFFFF : 1;
    private static final int SO_REUSEADDR = MAC ? 4 : 2;
    private static final int BACKLOG = 4096;
    private static final int PORT_AT = 2;
    private static final ValueLayout.OfShort PORT = ValueLayout.JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN);

    /** @param port 0 = any free port */
    static BoundSocket listen(InetAddress address, int port) {
        int descriptor = C.call("socket", family(address), SOCK_STREAM, 0);
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment place = place(address, port, arena);
            int size = (int) place.byteSize();
            if (descriptor < 0 || C.call("setsockopt", descriptor, SOL_SOCKET, SO_REUSEADDR,
                    arena.allocateFrom(ValueLayout.JAVA_INT, 1), Integer.BYTES) < 0
                    || C.call("bind", descriptor, place, size) < 0 || C.call("listen", descriptor, BACKLOG) < 0
                    || C.call("getsockname", descriptor, place, arena.allocateFrom(ValueLayout.JAVA_INT, size)) < 0) {
                C.call("close", descriptor);
                throw new IllegalStateException(
                        "the port " + port + " of " + address.getHostAddress() + " is in use or not allowed");
            }
            return new BoundSocket(descriptor, place.get(PORT, PORT_AT) & 0xFFFF);
        }
    }

    private static int family(InetAddress address) { return address instanceof Inet6Address ? AF_INET6 : AF_INET; }

    /** A {@code sockaddr_in} or a {@code sockaddr_in6}. */
    private static MemorySegment place(InetAddress address, int port, Arena arena) {
        boolean six = address instanceof Inet6Address;
        MemorySegment place = arena.allocate(six ? 28 : 16, Integer.BYTES);
        if (MAC) {
            place.copyFrom(MemorySegment.ofArray(new byte[]{(byte) place.byteSize(), (byte) family(address)}));
        } else {
            place.set(ValueLayout.JAVA_SHORT, 0, (short) family(address));
        }
        place.set(PORT, PORT_AT, (short) port);
        place.asSlice(six ? 8 : 4).copyFrom(MemorySegment.ofArray(address.getAddress()));
        if (address instanceof Inet6Address scoped) { place.set(ValueLayout.JAVA_INT, 24, scoped.getScopeId()); }
        return place;
    }
}
