package dev.hone.runtime;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Crc;
import dev.hone.config.io.Sha256;
import dev.hone.model.GgufFolder;
import dev.hone.text.annotation.RecordedReply;

/**
 * The name and version of a model, for the records of a {@link Recorder}. {@code hone ratings} compares the versions that
 * have the same name. Instances are immutable.
 */
public final class ModelVersion {
    private static final int DIGEST_DIGITS = 12;
    /** Weights, configuration, tokenizer and chat template. */
    private static final Pattern FILES = Pattern.compile("[^.].*\\.(safetensors|bin|pth?|json|jinja|txt|model)");

    private final String name;
    private final RecordedReply.Source source;

    private ModelVersion(String name, RecordedReply.Source source) {
        if (source.version().isBlank()) {
            throw new IllegalArgumentException("the version of " + name + " is blank, expected a name such as v2");
        }
        this.name = name;
        this.source = source;
    }

    /** A version that you name, for example that of another provider's model. */
    public static ModelVersion of(String name, String version) {
        return new ModelVersion(name, new RecordedReply.Source(version, "", "", false, ""));
    }

    /**
     * The version of a model on this machine: a digest of its files, which this method reads once. The records also name
     * the folder, so that the next training can compare its result with this model.
     *
     * @param folder of a model or an adapter
     * @throws UncheckedIOException if the folder cannot be read
     */
    public static ModelVersion of(String name, Path folder) {
        String digest = digest(folder);
        String location = GgufFolder.weights(folder).orElse(folder).toAbsolutePath().normalize().toString();
        return new ModelVersion(name, new RecordedReply.Source(digest, location, digest, false, ""));
    }

    /**
     * A digest of a model's files. It covers every byte, because two classifiers can differ in a small head only. A CRC
     * for each file keeps it faster than opening the model.
     */
    @Internal
    public static String digest(Path model) {
        List<Path> files = Files.isRegularFile(model)
                ? List.of(model)
                : GgufFolder.weights(model).map(List::of).orElseGet(() -> AtomicFiles.names(model).stream()
                        .filter(FILES.asMatchPredicate()).sorted().map(model::resolve).filter(Files::isRegularFile)
                        .toList());
        return hash(
                files.stream().map(Crc::of).map(crc -> crc.size() + ":" + crc.value()).collect(Collectors.joining(" ")),
                DIGEST_DIGITS);
    }

    static String hash(String text, int digits) {
        return Sha256.hex(text.getBytes(StandardCharsets.UTF_8)).substring(0, digits);
    }

    public String name() { return name; }

    public String version() { return source.version(); }

    /** Where the model's files are; empty if that is unknown. */
    public String location() { return source.location(); }

    /** The same model under another version, for example because its prompt or its temperature has changed. */
    public ModelVersion withVersion(String version) {
        return with(version, location(), source.candidate(), source.caller());
    }

    /** The same model with another location, such as its name on the hub. */
    public ModelVersion withLocation(String location) {
        return with(version(), location, source.candidate(), source.caller());
    }

    ModelVersion asCandidate() { return with(version(), location(), true, source.caller()); }

    /** The records get a hash of the key, because the ratings of one caller are not independent. */
    ModelVersion forCaller(String key) {
        return with(version(), location(), source.candidate(), name + "\n" + key);
    }

    private ModelVersion with(String version, String location, boolean candidate, String caller) {
        return new ModelVersion(name, new RecordedReply.Source(version, location, source.digest(), candidate, caller));
    }

    /** The source for a record, in which a hash replaces the caller's key. */
    RecordedReply.Source source(CallerSecret secret) {
        return with(version(), location(), source.candidate(), secret.hash(source.caller())).source;
    }

    @Override public String toString() { return name + " " + version(); }
}
