package dev.hone.pipeline;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.Setting;
import dev.hone.config.YamlFile.Section;
import dev.hone.hub.Hub;
import dev.hone.model.StoredManifest;
import dev.hone.pipeline.stage.Stage;
import dev.hone.text.DataException;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.data.file.DataFiles;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.settings.RewardSettings;

/** A stage with its settings, in which folders replace the references to the earlier stages that it {@code uses}. */
public record PipelineStage(String name, Stage kind, Section section, Section shared, List<String> uses,
        Path folder, Config config) {
    static final Pattern GLOB = Pattern.compile("[*?\\[{]");
    /** Keys that can refer to the rows of an earlier stage. */
    static final List<String> DATA = List.of("data", "eval_data", "gate_data");
    /** The inputs in every stored digest, in their order. This list is a part of the format and must not change. */
    private static final List<String> FIRST_INPUTS = List.of("before", "chat_template", "data", "eval_data",
            "gate_data", "model", "ref_model", "reward_model", "value_model");
    /** Key for the number of devices of a stage. The pipeline reads it, not the command. */
    public static final String DEVICES = "devices";
    /** Key for the limit of the cost, which can refer to the gate that measures it. */
    public static final String THRESHOLD = "threshold";
    /** Keys that only the pipeline sets. */
    static final List<String> DECIDED = List.of("out", "resume", "overwrite");
    /** Larger files are identified by size and time, because reading them at each start takes too long. */
    private static final long READ_WHOLE = 64L << 20;

    public Path model() { return folder.resolve("model"); }

    public boolean makesModel() { return kind.makes().isModel(); }

    /** The model or the data that later stages read; for other stages, the folder. */
    Path result() {
        return switch (kind.makes()) {
            case POLICY, REWARD_MODEL -> model();
            case DATA -> folder.resolve(Stage.ROWS);
            case NOTHING -> folder;
        };
    }

    boolean lacksResult() { return kind.makes() != Stage.Makes.NOTHING && !Files.exists(result()); }

    public boolean hasCheckpoint() {
        return Stream.ofNullable(folder.toFile().list()).flatMap(Arrays::stream)
                .anyMatch(file -> file.startsWith("checkpoint-"));
    }

    PipelineStage with(Config other) { return new PipelineStage(name, kind, section, shared, uses, folder, other); }

    /** A data set without the options in parentheses behind it. */
    static String withoutOptions(String data) {
        return Files.exists(Path.of(data)) ? data : data.replaceFirst("\\([^()]*=[^()]*\\)$", "");
    }

    /** The settings that determine the result, as text. */
    Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>();
        config.toMap().forEach((name, value) -> settings.put(name, String.valueOf(value)));
        settings.keySet().removeAll(DECIDED);
        return settings;
    }

    /** Equal for two runs if their settings and inputs are equal, including the digests of earlier stages. */
    public String digest(Map<String, String> before) { return digest(settings(), furtherInputs(), before); }

    /** The digest with the settings and the further inputs that a run has stored. */
    public String digest(Map<String, String> settings, Map<String, String> inputs, Map<String, String> before) {
        List<String> parts = new ArrayList<>(List.of(kind.name() + new TreeMap<>(settings)));
        uses.forEach(stage -> parts.add(before.getOrDefault(stage, "")));
        // the text of a template is no glob
        parts.addAll(fingerprints(values(FIRST_INPUTS).filter(text -> !text.contains("{{") && !text.contains("{%"))));
        parts.addAll(new TreeMap<>(inputs).values());
        return sha256(parts);
    }

    /** The digests that the version which wrote a run may have computed. It lacked newer settings, and perhaps inputs. */
    public Stream<String> earlierDigests(Path run) {
        StoredManifest manifest = StoredManifest.read(run);
        Map<String, String> known = settings();
        known.keySet().removeIf(key -> !manifest.has(key) && !config.origins().containsKey(key));
        return Stream.of(furtherInputs(), Map.<String, String>of()).map(inputs -> digest(known, inputs, Map.of()));
    }

    /** By key, the digests of all inputs outside {@link #FIRST_INPUTS}, such as a teacher. */
    Map<String, String> furtherInputs() {
        Map<String, List<String>> inputs = new HashMap<>(config.inputs());
        inputs.keySet().removeAll(FIRST_INPUTS);
        config.find(RewardSettings.class).ifPresent(rewards -> inputs.put("reward",
                RewardPlan.models(rewards.chosen()).stream().map(Path::toString)
                        .filter(model -> values(FIRST_INPUTS).noneMatch(model::equals)).toList()));
        Set<String> data = config.inputs(Setting.Names.DATASET::equals).keySet();
        Map<String, String> digests = new TreeMap<>();
        inputs.forEach((key, texts) -> {
            List<String> found = fingerprints(data.contains(key)
                    ? texts.stream().flatMap(PipelineStage::dataFiles)
                    : texts.stream().filter(text -> new File(text).exists()));
            if (!found.isEmpty()) { digests.put(key, sha256(found)); }
        });
        List<String> feedback = fingerprints(
                values(List.copyOf(new TreeSet<>(data))).flatMap(PipelineStage::recorderLogs));
        if (!feedback.isEmpty()) { digests.put("feedback", sha256(feedback)); }
        return digests;
    }

    /** The logs of the recorders in a data set. A name such as {@code feedback#classes} is no file, and stands for all. */
    private static Stream<String> recorderLogs(String data) {
        return dataFiles(data).map(file -> new AnnotationFolder(RunFiles.folderOf(Path.of(file))))
                .filter(AnnotationFolder::isRecorded).distinct()
                .flatMap(folder -> Stream.of(folder.records(), folder.judgements(), folder.reviews()))
                .map(Path::toString);
    }

    private static Stream<String> dataFiles(String data) {
        try {
            return DataFiles.find(List.of(withoutOptions(data))).stream().map(Path::toString);
        } catch (DataException missing) {
            return Stream.empty(); // the stage reports it
        }
    }

    /** Leaves out the results of earlier stages, because their digests identify them. */
    private List<String> fingerprints(Stream<String> inputs) {
        return inputs.map(text -> Hub.named(text).equals(text) ? withoutOptions(text) : text) // a commit is in the path
                .map(Path::of).map(DataFiles::onDisk)
                .filter(path -> uses.stream().noneMatch(stage -> path.startsWith(folder.resolveSibling(stage))))
                .map(PipelineStage::fingerprint).toList();
    }

    private static String sha256(List<String> parts) {
        return FileDigest.sha256((String.join("\0", parts) + "\0").getBytes(StandardCharsets.UTF_8));
    }

    /** The values of these settings that are not empty. */
    Stream<String> values(List<String> keys) {
        Map<String, Object> values = config.toMap();
        return keys.stream().flatMap(key -> Stream.ofNullable(values.get(key)))
                .flatMap(value -> value instanceof List<?> list ? list.stream() : Stream.of(value))
                .map(String::valueOf).filter(text -> !text.isEmpty());
    }

    /** The digest of a file, of the files in a folder, or of the files that match a glob. */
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
