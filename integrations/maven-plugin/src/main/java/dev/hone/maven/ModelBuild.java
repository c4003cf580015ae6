package dev.hone.maven;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Trains the models that a folder describes. Skips trained models if the folder has not changed.
 *
 * @param sources a YAML file for each model, with its data files
 * @param work folder for runs, kept between builds
 * @param resources folder for the trained models
 * @param version of the plugin; a new version trains again
 * @param trainer runs {@code hone train}
 */
record ModelBuild(Path sources, Path work, Path resources, String version, Trainer trainer, Consumer<String> log,
        Consumer<String> warnings) {
    private static final String INDEX = "files.txt";
    /** The first key of {@code verdict.json}. The plugin has no JSON library, because it runs inside Maven. */
    private static final Pattern WORSE = Pattern.compile("\\s*\\{\\s*\"verdict\"\\s*:\\s*\"worse\"");

    /** Runs the command in the folder of the settings, since paths of data files are relative to it. */
    interface Trainer {
        /** @return the exit code */
        int train(List<String> arguments, Path folder) throws IOException, InterruptedException;
    }

    /** A model could not be trained. */
    static final class FailedException extends Exception {
        private static final long serialVersionUID = 1;

        FailedException(String message) { super(message); }
    }

    /**
     * Trains all models.
     *
     * @return the names of the models that were trained in this build
     */
    List<String> run() throws FailedException, IOException, InterruptedException {
        if (!Files.isDirectory(sources)) {
            throw new FailedException("no folder " + sources + ": expected a YAML file with the settings of hone train"
                    + " for each model");
        }
        List<Path> settings;
        try (Stream<Path> files = Files.list(sources)) {
            settings = files.filter(file -> file.toString().matches(".*\\.ya?ml")).sorted()
                    .collect(Collectors.toList());
        }
        if (settings.isEmpty()) {
            throw new FailedException("no YAML file in " + sources + ": expected the settings of hone train for each"
                    + " model, such as support-bot.yaml");
        }
        List<String> trained = new ArrayList<>();
        for (Path file : settings) {
            String name = file.getFileName().toString().replaceFirst("\\.ya?ml$", "");
            if (train(name, file)) { trained.add(name); }
        }
        return trained;
    }

    private boolean train(String name, Path settings) throws FailedException, IOException, InterruptedException {
        Path run = work.resolve(name);
        Path mark = work.resolve(name + ".sha256");
        String digest = digest();
        boolean current = Files.exists(mark) && Files.readString(mark).equals(digest)
                && Files.isDirectory(run.resolve("model"));
        if (current) {
            log.accept("model " + name + ": nothing has changed since it was trained");
        } else {
            log.accept("model " + name + ": training");
            Files.deleteIfExists(mark);
            delete(run);
            Files.createDirectories(work);
            int code = trainer.train(List.of("train", settings.toAbsolutePath().toString(), "--out",
                    run.toAbsolutePath().toString()), sources);
            if (code != 0 || !Files.isDirectory(run.resolve("model"))) {
                throw new FailedException("the training of " + name + " failed (exit code " + code
                        + "); its messages are above");
            }
            Files.writeString(mark, digest);
        }
        Path verdict = run.resolve("verdict.json");
        if (Files.exists(verdict) && WORSE.matcher(Files.readString(verdict)).lookingAt()) {
            delete(resources.resolve(name));
            throw new FailedException("the verdict of " + name + " is worse, so the model is not packed. " + verdict
                    + " has the reason and advice: correct the data, or the settings in " + settings);
        }
        copy(run.resolve("model"), resources.resolve(name));
        if (Files.exists(run.resolve("model/adapter_config.json"))) {
            warnings.accept("model " + name + ": the jar has only an adapter, so the program also needs its base model,"
                    + " from the hub or from its folder. To pack the whole model, add merge_adapter: true to "
                    + settings);
        }
        return !current;
    }

    /** Computes a digest of all files in the folder, since models can share data. */
    private String digest() throws IOException {
        MessageDigest digest = sha256();
        digest.update(version.getBytes(StandardCharsets.UTF_8));
        for (Path file : files(sources)) {
            digest.update(("\0" + relative(sources, file) + "\0").getBytes(StandardCharsets.UTF_8));
            try (InputStream content = new DigestInputStream(Files.newInputStream(file), digest)) {
                content.transferTo(OutputStream.nullOutputStream());
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).sorted().collect(Collectors.toList());
        }
    }

    private static String relative(Path folder, Path file) {
        return folder.relativize(file).toString().replace('\\', '/');
    }

    private static void copy(Path model, Path target) throws IOException {
        delete(target);
        List<Path> files = files(model);
        for (Path file : files) {
            Path to = target.resolve(relative(model, file));
            Files.createDirectories(to.resolveSibling(""));
            Files.copy(file, to, StandardCopyOption.REPLACE_EXISTING);
        }
        Files.writeString(target.resolve(INDEX),
                files.stream().map(file -> relative(model, file) + "\n").collect(Collectors.joining()));
    }

    private static void delete(Path folder) throws IOException {
        if (!Files.exists(folder)) { return; }
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).collect(Collectors.toList())) {
                Files.delete(file);
            }
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }
}
