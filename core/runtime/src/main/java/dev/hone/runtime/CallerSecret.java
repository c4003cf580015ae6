package dev.hone.runtime;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Sha256;

/** The key of the hashes that a recorder writes for callers. Without it, nobody can try ids to find their records. */
final class CallerSecret {
    /** Instances of a service share this variable, so that a caller has one hash in all their folders. */
    static final String VARIABLE = "HONE_RECORDER_SECRET";
    static final String FILE = ".caller-secret";
    private static final int DIGITS = 16;

    private final byte[] secret;

    private CallerSecret(String secret) { this.secret = secret.getBytes(StandardCharsets.UTF_8); }

    /** Reads the secret from the environment, or else from the folder, which gets a random one at its first start. */
    static CallerSecret of(Path folder, Map<String, String> environment) {
        String given = environment.getOrDefault(VARIABLE, "").strip();
        if (!given.isEmpty()) { return new CallerSecret(given); }
        Path file = folder.resolve(FILE);
        if (file.toFile().length() == 0) {
            AtomicFiles.replaceSecret(file, UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8));
        }
        return new CallerSecret(new String(AtomicFiles.read(file), StandardCharsets.UTF_8));
    }

    /** @return empty for no caller */
    String hash(String caller) { return caller.isEmpty() ? "" : Sha256.keyed(secret, caller).substring(0, DIGITS); }
}
