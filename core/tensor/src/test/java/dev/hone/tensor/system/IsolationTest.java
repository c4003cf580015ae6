package dev.hone.tensor.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class IsolationTest {
    private static final Path PERL = Path.of("/usr/bin/perl");
    /** Prints the names of the actions that work. Perl is part of most systems, and can make each system call. */
    private static final String ACTIONS = """
            use Socket; use Fcntl;
            my ($file, $tcp, $udp, $unix, $other) = @ARGV;
            my $here = inet_aton("127.0.0.1");
            print "own " if open(OWN, ">", "own") and socketpair(A, B, AF_UNIX, SOCK_STREAM, 0);
            print "read " if open(FILE, "<", $file);
            print "tcp " if socket(T, AF_INET, SOCK_STREAM, 0) and connect(T, sockaddr_in($tcp, $here));
            print "udp " if socket(U, AF_INET, SOCK_DGRAM, 0) and send(U, "a", 0, sockaddr_in($udp, $here));
            print "unix " if socket(X, AF_UNIX, SOCK_STREAM, 0) and connect(X, sockaddr_un($unix));
            print "datagrams " if socketpair(C, D, AF_UNIX, SOCK_DGRAM, 0);
            print "environment " if open(E, "<", "/proc/$other/environ");
            print "signal " if kill(0, $other);
            print "truncate " if truncate($file, 1);
            print "empty " if sysopen(F, $file, O_RDONLY | O_TRUNC);
            """;

    @TempDir
    Path outside;
    @TempDir
    Path folder;

    @BeforeEach
    void requireLandlock() {
        assumeTrue(Platform.HERE.name().equals("linux-x86_64") && Landlock.version() > 0);
        assertThat(Isolation.obstacle()).isEmpty();
    }

    private Process start(int version, String... command) throws IOException {
        List<Path> readable = Stream.of("/usr", "/bin", "/lib", "/lib64", "/dev/null", "/dev/urandom", "/etc/perl",
                outside.resolve("readable").toString()).map(Path::of).toList();
        return new Isolation(readable, version).start(new ProcessBuilder(command).directory(folder.toFile()),
                List.of(folder));
    }

    private static String output(Process process) throws IOException {
        try {
            return process.inputReader().readAllAsString().strip();
        } finally {
            process.destroy();
        }
    }

    /** The versions of Linux 5.13, 6.2 and 6.12. The filter must cover what the older ones lack. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 6})
    void aProcessReachesNothingOutside(int version) throws IOException {
        assumeTrue(Files.isExecutable(PERL) && Landlock.version() >= version);
        Path file = Files.writeString(outside.resolve("readable"), "text");
        InetSocketAddress local = new InetSocketAddress("127.0.0.1", 0);
        Process other = new ProcessBuilder("cat").start();
        try (ServerSocketChannel tcp = ServerSocketChannel.open().bind(local);
                DatagramSocket udp = new DatagramSocket(local);
                var _ = ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                        .bind(UnixDomainSocketAddress.of(outside.resolve("s")))) {
            String[] command = {PERL.toString(), "-e", ACTIONS, file.toString(), "" + tcp.socket().getLocalPort(),
                    "" + udp.getLocalPort(), outside.resolve("s").toString(), "" + other.pid()};
            assertThat(output(start(version, command))).isEqualTo("own read");
            assertThat(file).hasContent("text");
            assertThat(output(new ProcessBuilder(command).directory(folder.toFile()).start()))
                    .isEqualTo("own read tcp udp unix datagrams environment signal truncate empty");
        } finally {
            other.destroy();
        }
    }

    @Test
    void aProcessGetsOnlyItsStandardStreams() throws IOException {
        try (var _ = Files.newOutputStream(outside.resolve("open"))) {
            Process process = start(Landlock.version(), "/bin/sh", "-c",
                    "cat; i=3; while [ $i -lt 1000 ]; do [ -e /proc/$$/fd/$i ] && echo $i; i=$((i+1)); done");
            try (Writer input = process.outputWriter()) {
                input.write("input");
            }
            assertThat(output(process)).isEqualTo("input");
        }
    }

    @Test
    void exitCodesAreThoseOfOtherProcesses() throws Exception {
        assertThat(start(Landlock.version(), "/bin/sh", "-c", "exit 3").waitFor()).isEqualTo(3);
        Process waiting = start(Landlock.version(), "/bin/sh", "-c", "exec sleep 600");
        assertThat(waiting.isAlive()).isTrue();
        assertThat(waiting.destroyForcibly().waitFor()).isEqualTo(137);
    }

    /** The JDK starts threads to wait for processes and to run their callbacks. */
    @Test
    void honesThreadsKeepTheirRights() throws Exception {
        start(Landlock.version(), "/bin/sh", "-c", "").waitFor();
        assertThat(new ProcessBuilder("true").start().onExit().thenApply(_ -> outside.toFile().list()).get()).isEmpty();
        assertThat(Files.writeString(outside.resolve("new"), "text")).hasContent("text");
    }
}
