package dev.hone.text.tokenizer;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.Golden;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenStoreTest {
    private static final List<String> TEXTS = List.of("", "a?", "a\ud800", "Grüße 😀 你好", "long ".repeat(200));
    private static final int ENTRIES = 3 * TEXTS.size();
    private static final UUID KEY = new UUID(1, 2);

    @TempDir
    Path folder;

    private final Tokenizer source = Tokenizer.load(Golden.path("runs", "init"));

    private static int[][] tokens(Tokenizer tokenizer, String text) {
        TokenSpans spans = tokenizer.encodeWithSpans(text);
        return new int[][]{tokenizer.encode(text), tokenizer.encodeWithSpecialTokens(text), spans.ids(), spans.starts(),
                spans.ends()};
    }

    /** Compares all tokens twice, and returns the number of calls that have reached the tokenizer. */
    private int calls(Path in, String digest) {
        AtomicInteger calls = new AtomicInteger();
        Tokenizer counted = (Tokenizer) Proxy.newProxyInstance(getClass().getClassLoader(),
                new Class<?>[]{Tokenizer.class}, (_, method, arguments) -> {
                    calls.incrementAndGet();
                    return method.invoke(source, arguments);
                });
        try (TokenStore store = new TokenStore(in)) {
            Tokenizer stored = store.backing(counted, digest);
            Stream.concat(TEXTS.stream(), TEXTS.stream())
                    .forEach(text -> assertThat(tokens(stored, text)).isDeepEqualTo(tokens(source, text)));
        }
        return calls.get();
    }

    @Test
    void eachTokenizerSeesATextOnce() {
        assertThat(Stream.of("one", "one", "other", "one").map(digest -> calls(folder, digest)))
                .containsExactly(ENTRIES, 0, ENTRIES, 0);
    }

    @Test
    void damagedEntriesAreWrittenAgain() throws IOException {
        calls(folder, "one");
        Path file = folder.resolve(TokenStore.FILE);
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));

        assertThat(calls(folder, "one")).isEqualTo(2);
        assertThat(calls(folder, "one")).isZero();
        Files.writeString(file, "no tokens ".repeat(9));
        assertThat(calls(folder, "one")).isEqualTo(ENTRIES);
    }

    @Test
    void anUnusableFileOnlyCostsTime() { assertThat(calls(folder.resolve("missing"), "one")).isEqualTo(2 * ENTRIES); }

    /** Prints the entry that another process writes. */
    static final class Rank {
        public static void main(String[] arguments) {
            try (TokenStore store = new TokenStore(Path.of(arguments[0]))) {
                System.out.println("opening");
                store.open();
                System.out.println(Arrays.toString(store.get(KEY).orElseThrow()));
            }
        }
    }

    @Test
    @Tag("slow")
    void anotherRankWaitsForTheTokens() throws IOException, InterruptedException {
        List<String> command = ChildJvm.command(Rank.class);
        command.add(folder.toString());
        Process rank;
        try (TokenStore store = new TokenStore(folder)) {
            store.open();
            rank = new ProcessBuilder(command).start();
            assertThat(rank.inputReader().readLine()).isEqualTo("opening");
            assertThat(rank.waitFor(Duration.ofMillis(500))).isFalse();
            store.put(KEY, new byte[]{7});
        }
        assertThat(rank.inputReader().readLine()).isEqualTo("[7]");
        assertThat(rank.waitFor()).isZero();
    }
}
