package dev.hone.pipeline.plan;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.YamlFile.Section;
import dev.hone.config.io.TryParse;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.stored.StoredVerdict;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.report.Verdict;
import dev.hone.train.run.InputDigests;
import dev.hone.train.run.ResumeRules;

/** A stage with its settings, in which folders replace the references to the earlier stages that it {@code uses}. */
public record PipelineStage(String name, Stage kind, Section section, Section shared, List<String> uses,
        Path folder, Config config) {
    public static final Pattern GLOB = Pattern.compile("[*?\\[{]");
    /** Keys that can refer to the rows of an earlier stage. */
    static final List<String> DATA = List.of("data", "eval_data", "gate_data", "policy_data", CompareStage.PREFERENCES,
            CompareStage.DEMONSTRATIONS);
    /** Key for the limit of the cost, which can refer to the gate that measures it. */
    public static final String THRESHOLD = "threshold";
    /** Keys that only the pipeline sets. */
    static final List<String> DECIDED = List.of("out", "resume", "overwrite");

    public Path model() { return folder.resolve("model"); }

    public boolean makesModel() { return kind.makes().isModel(); }

    /** The model or the data that later stages read; for other stages, the folder. */
    public Path result() {
        return switch (kind.makes()) {
            case POLICY, REWARD_MODEL -> model();
            case DATA -> folder.resolve(Stage.ROWS);
            case NOTHING -> folder;
        };
    }

    public boolean lacksResult() {
        return kind.makes() != Stage.Makes.NOTHING && (!Files.exists(result()) || RunFolder.isEarlier(result()));
    }

    /** @throws dev.hone.config.ConfigException if the stage could replace a file that it has not written */
    public void requireFolders() {
        OutFolder.require(folder, kind.writes());
        if (kind.writes() == OutFiles.STAGE) { OutFolder.require(RatingFolder.ofStage(folder), OutFiles.RATINGS); }
    }

    /** Claims the stage's folder. A training and an evaluation do that themselves, in their own process. */
    public OutFolder claim(Consumer<String> notes) {
        return kind.writes() == OutFiles.STAGE ? OutFolder.claim(folder, notes, OutFiles.STAGE) : OutFolder.none();
    }

    public boolean hasCheckpoint() {
        return Files.isDirectory(folder) && !new CheckpointFolder(folder, _ -> {}).steps().isEmpty();
    }

    /** Whether a training has saved its model, but has not completed its verdict. */
    public boolean lacksCheck() {
        return makesModel() && StoredVerdict.read(folder).filter(Verdict::isUnfinished).isPresent();
    }

    public PipelineStage with(Config other) {
        return new PipelineStage(name, kind, section, shared, uses, folder, other);
    }

    /** The settings as text. */
    public Map<String, String> settings() {
        Map<String, String> settings = new TreeMap<>();
        config.toMap().forEach((name, value) -> settings.put(name, String.valueOf(value)));
        settings.keySet().removeAll(DECIDED);
        return settings;
    }

    /** The name of the earlier stage that writes a path, if this one uses its result. */
    public Optional<String> source(Path path) {
        return uses.stream().filter(stage -> path.startsWith(folder.resolveSibling(stage))).findFirst();
    }

    /**
     * The command, the digests of the inputs by key, and those of the used stages by {@code stage NAME}.
     *
     * @param before digests of earlier stages
     */
    public Map<String, String> contents(Map<String, String> before) {
        Map<String, String> contents = new TreeMap<>(InputDigests.of(config.records(), this::source));
        contents.put("command", kind.identity());
        uses.forEach(stage -> contents.put(PipelinePlan.reference(stage), before.getOrDefault(stage, "")));
        return contents;
    }

    /** Equal for two runs if the given settings and the inputs that determine their results are equal. */
    public String digest(Map<String, String> before) { return digestWith(contents(before)); }

    public String digestWith(Map<String, String> contents) {
        Map<String, Object> parts = new TreeMap<>(config.given());
        parts.replaceAll((_, value) -> value instanceof Map<?, ?> map ? new TreeMap<Object, Object>(map) : value);
        parts.putAll(contents);
        DECIDED.forEach(parts::remove);
        ResumeRules.effects(config).forEach((key, effect) -> {
            if (!effect.exceeds(ResumeRules.Effect.VERDICT)) { parts.remove(key); }
        });
        return InputDigests.sha256(parts.entrySet().stream().map(Object::toString));
    }

    /** The values of these settings that are not empty. */
    public Stream<String> values(List<String> keys) {
        Map<String, Object> values = config.toMap();
        return keys.stream().flatMap(key -> Stream.ofNullable(values.get(key)))
                .flatMap(value -> value instanceof List<?> list ? list.stream() : Stream.of(value))
                .map(String::valueOf).filter(text -> !text.isEmpty());
    }

    /** Integers equal their decimal form: 500 and 500.0. The order of a map's entries can differ in each process. */
    public static boolean same(String value, String other) {
        double number = TryParse.number(value).orElse(Double.NaN);
        return entries(value).equals(entries(other)) || number == TryParse.number(other).orElse(Double.NaN);
    }

    private static List<String> entries(String value) {
        return value.matches("\\{\\w[^{}]*}")
                ? Stream.of(value.substring(1, value.length() - 1).split(", ", -1)).sorted().map("{"::concat).toList()
                : List.of(value);
    }
}
