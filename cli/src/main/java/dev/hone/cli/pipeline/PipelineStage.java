package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.ConfigWriter;
import dev.hone.config.YamlFile.Section;
import dev.hone.hub.Hub;
import dev.hone.pipeline.stage.Stage;
import dev.hone.text.data.file.DataFiles;
import dev.hone.train.checkpoint.FileDigest;

/**
 * A command with its settings, in which references to stages are replaced by folders. {@code uses} has the earlier
 * stages whose results it needs.
 */
public record PipelineStage(String name, Stage command, Section section, Section shared, List<String> uses,
        Path folder, Config config) {
    static final Pattern GLOB = Pattern.compile("[*?\\[{]");
    /** Keys for files, policies and reward models. */
    static final List<String> DATA = List.of("data", "eval_data", "gate_data");
    static final List<String> POLICIES = List.of("before", "model", "model_name_or_path", "ref_model");
    static final List<String> REWARD_MODELS = List.of("reward_model", "reward_model_path", "value_model");
    /** Key for the number of devices of a stage. The pipeline reads it, not the command. */
    static final String DEVICES = "devices";
    /** Keys that only the pipeline sets. */
    static final List<String> DECIDED = List.of("out", "resume", "overwrite");
    /** Larger files are identified by size and time, because reading them at each start takes too long. */
    private static final long READ_WHOLE = 64L << 20;

    public Path model() { return folder.resolve("model"); }

    boolean makesModel() { return command.makes().isModel(); }

    /** The model or the data that later stages read; for other stages, the folder. */
    Path result() {
        return switch (command.makes()) {
            case POLICY, REWARD_MODEL -> model();
            case DATA -> folder.resolve(Stage.ROWS);
            case NOTHING -> folder;
        };
    }

    boolean lacksResult() { return command.makes() != Stage.Makes.NOTHING && !Files.exists(result()); }

    boolean hasCheckpoint() {
        return Stream.ofNullable(folder.toFile().list()).flatMap(Arrays::stream)
                .anyMatch(file -> file.startsWith("checkpoint-"));
    }

    PipelineStage with(Config other) { return new PipelineStage(name, command, section, shared, uses, folder, other); }

    /** A data set without the options in parentheses behind it. */
    static String withoutOptions(String data) {
        return Files.exists(Path.of(data)) ? data : data.replaceFirst("\\([^()]*=[^()]*\\)$", "");
    }

    /** Replaces settings. Keys that the stage does not have are ignored. */
    Config with(Map<String, Object> settings) {
        return config.map(record -> {
            Map<String, Object> values = ConfigWriter.toMap(record);
            List<String> known = settings.keySet().stream().filter(ConfigReader.of(record.getClass())::knows).toList();
            known.forEach(key -> values.put(key, settings.get(key)));
            return known.isEmpty() ? record : ConfigReader.record(record.getClass(), values);
        });
    }

    Config with(String key, Object value) { return with(Map.of(key, value)); }

    /** The settings that determine the result, as text. */
    Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>();
        config.toMap().forEach((name, value) -> settings.put(name, String.valueOf(value)));
        settings.keySet().removeAll(DECIDED);
        return settings;
    }

    /** Equal for two runs if their settings and inputs are equal, including the digests of earlier stages. */
    String digest(Map<String, String> before) { return digest(settings(), before); }

    /** @param settings names of the settings in the version that wrote the digest */
    String digest(Map<String, String> settings, Map<String, String> before) {
        List<String> parts = new ArrayList<>(List.of(command.name() + new TreeMap<>(settings)));
        uses.forEach(stage -> parts.add(before.getOrDefault(stage, "")));
        values(Stream.of(DATA, POLICIES, REWARD_MODELS, List.of("chat_template")).flatMap(List::stream).sorted()
                .toList())
                .filter(text -> !text.contains("{{") && !text.contains("{%")) // the text of a template is no glob
                .map(text -> Hub.named(text).equals(text) ? withoutOptions(text) : text) // a commit is in the path
                .map(Path::of).map(DataFiles::onDisk)
                .filter(path -> uses.stream().noneMatch(stage -> path.startsWith(folder.resolveSibling(stage))))
                .forEach(path -> parts.add(fingerprint(path)));
        return FileDigest.sha256((String.join("\0", parts) + "\0").getBytes(StandardCharsets.UTF_8));
    }

    /** The values of these settings that are not empty. */
    Stream<String> values(List<String> keys) {
        Map<String, Object> values = config.toMap();
        return keys.stream().flatMap(key -> Stream.ofNullable(values.get(key)))
                .flatMap(value -> value instanceof List<?> list ? list.stream() : Stream.of(value))
                .map(String::valueOf).filter(text -> !text.isEmpty());
    }

    /** The digest of a file, of the files in a folder, or of those that match a glob. */
    private static String fingerprint(Path path) {
        boolean glob = !Files.exists(path) && GLOB.matcher(path.toString()).find();
        Path from = path;
        while (glob && GLOB.matcher(from.toString()).find()) {
            from = from.getParent() == null ? Path.of("") : from.getParent();
        }
        if (!Files.exists(from)) { return ""; }
        try (Stream<Path> files = Files.walk(from, glob ? Integer.MAX_VALUE : 4)) {
            List<String> all = new ArrayList<>();
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                long size = Files.size(file);
                all.add(file.getFileName() + " " + size + " " + (size <= READ_WHOLE
                        ? FileDigest.of(file).sha256()
                        : Files.getLastModifiedTime(file).toString()));
            }
            return String.join("\n", all);
        } catch (IOException e) {
            throw new UncheckedIOException(from + " cannot be read (" + e + "): check its permissions", e);
        }
    }
}
