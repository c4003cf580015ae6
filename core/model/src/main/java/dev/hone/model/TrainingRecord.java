package dev.hone.model;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Sha256;
import dev.hone.tensor.gguf.GgufFile;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.TemplateVariables;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.text.tokenizer.Vocabulary;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The facts about a trained model that Hugging Face's files cannot hold, in the file {@value #FILE}: the settings of
 * its adapter, including the quantisation of the base, and a fingerprint of that base. An adapter without this file
 * takes its settings from the manifest of its run.
 *
 * @param settings values by the keys of a run's settings; empty for a folder of another program
 * @param baseFingerprint the {@link #fingerprint} of an adapter's base at the time of the run
 */
public record TrainingRecord(HubConfig settings, Optional<String> baseFingerprint) {
    public static final String FILE = "hone.json";
    /** The key of the usual answers of a reward model's training. */
    public static final String ANSWER_RANGE = "answer_range";
    /** The key of the JSON schema of the trained answers. */
    public static final String ANSWER_SCHEMA = "answer_schema";
    private static final int FORMAT = 1;
    private static final String BASE = "base_fingerprint";
    /** The names that a run gives to its model folders. */
    private static final Pattern IN_RUN = Pattern
            .compile("(model(-averaged)?|(cost_)?critic)(-adapter)?|checkpoint-\\d+");
    /** These entries describe the data of a training. They also hold for a model that is merged from its adapter. */
    private static final List<String> OF_DATA = List.of(ANSWER_RANGE, ANSWER_SCHEMA);
    private static final int SAMPLES = 1024;
    private static final int SAMPLE_BYTES = 4096;

    /** Creates the record of a new model. */
    public static TrainingRecord of(Map<String, Object> settings, Optional<String> baseFingerprint) {
        ObjectNode json = JsonMapper.shared().valueToTree(new TreeMap<>(settings));
        return new TrainingRecord(HubConfig.of(json, FILE), baseFingerprint);
    }

    /** @throws ModelException if the file is damaged or comes from a later version */
    public static TrainingRecord read(Path folder) {
        if (!isIn(folder)) { return ofManifest(earlierManifest(folder)); }
        HubConfig file = HubConfig.readFile(folder.resolve(FILE));
        if (file.count("format") > FORMAT) {
            throw file.wrong("format", file.count("format"), FORMAT + ": open the model with a newer version of Hone");
        }
        return new TrainingRecord(file.section("settings"), file.text(BASE));
    }

    /** The settings in the manifest of a run's folder. */
    public static TrainingRecord ofRun(Path run) { return ofManifest(manifest(run)); }

    /** Whether a folder has the file. */
    public static boolean isIn(Path folder) { return Files.isRegularFile(folder.resolve(FILE)); }

    private static TrainingRecord ofManifest(Optional<StoredManifest> manifest) {
        return new TrainingRecord(settings(manifest.orElse(StoredManifest.NONE)),
                Optional.empty());
    }

    /** The manifest of the run whose folder contains an adapter without a record. */
    private static Optional<StoredManifest> earlierManifest(Path folder) {
        if (isIn(folder) || !AdapterFolder.isAdapter(folder)) { return Optional.empty(); }
        try {
            Path real = folder.toRealPath();
            return IN_RUN.matcher(String.valueOf(real.getFileName())).matches()
                    ? manifest(AtomicFiles.folderOf(real))
                    : Optional.empty();
        } catch (IOException e) {
            throw AtomicFiles.unreadable(folder, e);
        }
    }

    private static Optional<StoredManifest> manifest(Path run) {
        return Optional.of(StoredManifest.read(run)).filter(StoredManifest::isOfRun);
    }

    private static HubConfig settings(StoredManifest manifest) {
        return HubConfig.of(JsonMapper.shared().valueToTree(manifest.settings()), StoredManifest.FILE);
    }

    /** The record of a model that is merged from this adapter, with further entries. */
    public TrainingRecord merged(Map<String, Object> further) {
        Map<String, Object> kept = new HashMap<>(further);
        OF_DATA.stream().filter(settings.json()::has).forEach(key -> kept.put(key, settings.json().get(key)));
        return of(kept, Optional.empty());
    }

    public void write(Path folder) {
        ObjectNode json = JsonMapper.shared().createObjectNode().put("format", FORMAT).set("settings", settings.json());
        baseFingerprint.ifPresent(value -> json.put(BASE, value));
        HubFolder.write(folder.resolve(FILE), json);
    }

    /** Whether the adapter was trained on a base that the run had quantised. */
    public boolean isQlora() { return settings.text("train_mode").equals(Optional.of("qlora")); }

    /**
     * The chat template of a model or an adapter, with the system prompt and the variables of its training.
     *
     * @param name as for {@link ChatTemplate#of}; a template that is named here replaces that of the training
     */
    public static Optional<ChatTemplate> template(Path model, Vocabulary vocabulary, String name) {
        Path text = AdapterFolder.text(model);
        Optional<StoredManifest> manifest = name.isEmpty() ? earlierManifest(model) : Optional.empty();
        return manifest.isEmpty()
                ? ChatTemplate.of(text, vocabulary, name)
                : template(manifest.get(), model, text, vocabulary);
    }

    /** Writes the template that only the manifest of an adapter's run describes into a folder with its other files. */
    public static void completeTemplate(Path adapter, Path folder, Vocabulary vocabulary) {
        Optional<StoredManifest> manifest = earlierManifest(adapter);
        if (manifest.isEmpty()) { return; }
        template(manifest.get(), adapter, folder, vocabulary)
                .ifPresentOrElse(template -> template.save(folder), () -> ChatTemplate.remove(folder));
    }

    private static Optional<ChatTemplate> template(StoredManifest manifest, Path model, Path text,
            Vocabulary vocabulary) {
        HubConfig settings = settings(manifest);
        String trained = settings.text("chat_template").orElse("");
        if (readsPlainText(trained, manifest.schema())) { return Optional.empty(); }
        // Of these folders, only the final model has the template of its run.
        boolean hasTemplate = Tokenizer.file(model).isPresent() && !Files.exists(model.resolve("state.json"));
        boolean available = ChatTemplate.names().contains(trained) || trained.contains("{{")
                || new File(trained).isFile();
        Map<String, String> variables = new TreeMap<>();
        settings.json().path(TemplateVariables.NAME)
                .forEachEntry((key, value) -> variables.put(key, value.asString("")));
        return ChatTemplate.of(text, vocabulary, available && !hasTemplate ? trained : "")
                .map(template -> template.withVariables(TemplateVariables.of(variables))
                        .withDefaults(settings.text("system_prompt").orElse("")));
    }

    /**
     * Whether a run teaches a model to answer without a chat template. Whole texts do not: they have no prompts.
     *
     * @param schema the description of the run's data
     */
    private static boolean readsPlainText(String chatTemplate, String schema) {
        return chatTemplate.equals("none") && !schema.startsWith("text (");
    }

    /** The problem and its remedies, if the base that an adapter names is not the one of its training. */
    public static Optional<String> changedBase(Path folder) {
        return AdapterFolder.isAdapter(folder)
                ? changedBase(folder, AdapterFolder.baseFolder(folder))
                : Optional.empty();
    }

    private static Optional<String> changedBase(Path adapter, Path base) {
        if (hasBase(adapter, base)) { return Optional.empty(); }
        Path named = GgufFolder.weights(base).orElse(base);
        return Optional.of("the base model " + named + " is not the one on which the adapter " + adapter
                + " was trained: its weights or its config.json have changed. Use the files of that time. To accept"
                + " another result, run hone merge with --base " + named + ", or remove " + BASE + " from "
                + adapter.resolve(FILE));
    }

    /** Whether an adapter was trained on this base. An adapter without a fingerprint accepts any. */
    public static boolean hasBase(Path adapter, Path base) {
        return read(adapter).baseFingerprint.map(trained -> trained.equals(fingerprint(base))).orElse(true);
    }

    /** @throws ModelException if an adapter was trained on another base */
    public static void requireBase(Path adapter, Path base) {
        changedBase(adapter, base).ifPresent(problem -> { throw new ModelException(problem); });
    }

    /**
     * A SHA-256 of a model's configuration and weights. It reads at most 4 MB of each file, in evenly spaced pieces:
     * this detects another model or further training, but not every damaged byte.
     */
    public static String fingerprint(Path model) {
        MessageDigest digest = Sha256.newDigest();
        List<Path> pickled = HubFolder.pickledWeights(model);
        List<Path> files = GgufFolder.weights(model).map(GgufFile::parts)
                .map(parts -> parts.stream().filter(Files::exists).toList())
                .orElseGet(() -> AtomicFiles.names(model).stream()
                        .filter(name -> name.matches("config\\.json|model.*\\.safetensors")
                                || pickled.contains(model.resolve(name)))
                        .sorted().map(model::resolve)
                        .toList());
        for (Path file : files) {
            try (RandomAccessFile content = new RandomAccessFile(file.toFile(), "r")) {
                long size = content.length();
                for (long at = 0; at < size; at += Math.max(SAMPLE_BYTES, size / SAMPLES)) {
                    byte[] piece = new byte[(int) Math.min(SAMPLE_BYTES, size - at)];
                    content.seek(at);
                    content.readFully(piece);
                    digest.update(piece);
                }
            } catch (IOException e) {
                throw AtomicFiles.unreadable(file, e);
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }
}
