package dev.hone.serve;

import module java.base;
import dev.hone.config.Checks;

/** The kinds of keys, each with its environment variable. They differ so that a shared key opens nothing else. */
public enum ServerKey {
    /** The models of {@code hone serve}. */
    CLIENT("HONE_API_KEY"),
    /** Also its files, fine-tuning jobs, graders and new weights. */
    TRAINING("HONE_TRAINING_KEY"),
    /** The board, which reads files and starts commands. */
    BOARD("HONE_BOARD_KEY"),
    /** A rating page. */
    RATER("HONE_RATER_KEY"),
    /** The tasks and rewards of a run with running agents. */
    AGENT("HONE_AGENT_KEY");

    private static final int SHORTEST = 8;
    private static final int RANDOM_BYTES = 12;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String variable;

    ServerKey(String variable) { this.variable = variable; }

    public String variable() { return variable; }

    public Optional<String> read(Map<String, String> environment) { return read(variable, environment); }

    static Optional<String> read(String variable, Map<String, String> environment) {
        Optional<String> key = Optional.ofNullable(environment.get(variable)).map(String::strip)
                .filter(text -> !text.isEmpty());
        new Checks().require(key.isEmpty() || key.get().length() >= SHORTEST, variable, "a shorter key",
                "a key of at least " + SHORTEST + " characters",
                "Generate a random key, for example with: openssl rand -hex 24").done();
        return key;
    }

    /** Creates a key that people can still type. */
    public static String random() {
        byte[] bytes = new byte[RANDOM_BYTES];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Compares two keys in constant time. */
    public static boolean same(String first, String second) {
        return MessageDigest.isEqual(Access.digest(first), Access.digest(second));
    }
}
