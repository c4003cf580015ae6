package dev.hone.pipeline.resume;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.hub.Hub;
import dev.hone.model.StoredManifest;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.text.DataException;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.data.file.DataFiles;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.run.InputDigests;
import dev.hone.train.settings.RewardSettings;

/** The digests that older versions stored for a stage or a sweep. They include paths, and the dates of large files. */
public record LegacyDigest(PipelineStage stage) {
    /** The inputs in every stored digest, in their order. This list is a part of the format and must not change. */
    private static final List<String> FIRST_INPUTS = List.of("before", "chat_template", "data", "eval_data",
            "gate_data", "model", "ref_model", "reward_model", "value_model");
    static final String ANY_INPUT = "an input";
    /** Larger files are identified by size and time. */
    private static final long READ_WHOLE = 64L << 20;

    /**
     * The changes since an entry without digests of contents. An input may have moved with the pipeline, or if the
     * entry has its digest.
     *
     * @param values the keys whose values differ as text
     */
    Set<String> changes(PipelineState.Entry entry, Set<String> values, Map<String, String> before) {
        Map<String, String> now = stage.settings();
        Set<String> changed = new HashSet<>(values);
        changed.removeIf(key -> (FIRST_INPUTS.contains(key) || entry.inputs().containsKey(key) || isInside(key))
                && InputDigests.haveSameNames(now.getOrDefault(key, ""), entry.settings().getOrDefault(key, "")));
        Map<String, String> inputs = entry.inputs().isEmpty() ? Map.of() : furtherInputs();
        entry.inputs().forEach((key, digest) -> { if (!digest.equals(inputs.get(key))) { changed.add(key); } });
        if (!entry.digest().equals(digest(entry.settings(), entry.inputs(), before)) && !hasSameData()) {
            changed.add(ANY_INPUT);
        }
        return changed;
    }

    private boolean isInside(String key) {
        return stage.values(List.of(key))
                .anyMatch(text -> text.startsWith(stage.folder().getParent() + File.separator));
    }

    /**
     * Compares the data with the run's manifest, if the digest is unreliable. The first version's digest included
     * the working directory. A model of the hub gets a new date with each download, but its path has its commit.
     */
    private boolean hasSameData() {
        StoredManifest manifest = StoredManifest.read(stage.folder());
        boolean ofHub = stage.uses().isEmpty() && stage.config().inputs(Setting.Names.MODEL::equals).values().stream()
                .flatMap(List::stream).allMatch(model -> Hub.nameOf(Path.of(model)).isPresent());
        return (ofHub || !manifest.hasOrigins()) && !manifest.digests().isEmpty()
                && Set.copyOf(manifest.digests().values()).equals(stage.values(List.of("data", "eval_data"))
                        .map(InputDigests::withoutOptions).map(Path::of).filter(Files::isRegularFile)
                        .map(file -> FileDigest.of(file).sha256()).collect(Collectors.toSet()));
    }

    /** The digest with the settings and the further inputs that a run has stored. */
    public String digest(Map<String, String> settings, Map<String, String> inputs, Map<String, String> before) {
        List<String> parts = new ArrayList<>(List.of(stage.kind().name() + new TreeMap<>(settings)));
        stage.uses().forEach(used -> parts.add(before.getOrDefault(used, "")));
        // the text of a template is no glob
        parts.addAll(
                fingerprints(stage.values(FIRST_INPUTS).filter(text -> !text.contains("{{") && !text.contains("{%"))));
        parts.addAll(new TreeMap<>(inputs).values());
        return InputDigests.sha256(parts.stream());
    }

    /** The digests that the version which wrote a run may have computed. It lacked newer settings, and perhaps inputs. */
    public Stream<String> earlierDigests(Path run) {
        StoredManifest manifest = StoredManifest.read(run);
        Map<String, String> known = stage.settings();
        known.keySet().removeIf(key -> !manifest.has(key) && !stage.config().origins().containsKey(key));
        return Stream.of(furtherInputs(), Map.<String, String>of())
                .flatMap(inputs -> Stream.of(known, stage.settings())
                        .map(settings -> digest(settings, inputs, Map.of())));
    }

    /** By key, the digests of all inputs outside {@link #FIRST_INPUTS}, such as a teacher. */
    private Map<String, String> furtherInputs() {
        Map<String, List<String>> inputs = new HashMap<>(stage.config().inputs());
        inputs.keySet().removeAll(FIRST_INPUTS);
        stage.config().find(RewardSettings.class).ifPresent(rewards -> inputs.put("reward",
                RewardPlan.models(rewards.chosen()).stream().map(Path::toString)
                        .filter(model -> stage.values(FIRST_INPUTS).noneMatch(model::equals)).toList()));
        Set<String> data = stage.config().inputs(Setting.Names.DATASET::equals).keySet();
        Map<String, String> digests = new TreeMap<>();
        inputs.forEach((key, texts) -> {
            List<String> found = fingerprints(data.contains(key)
                    ? texts.stream().flatMap(LegacyDigest::dataFiles)
                    : texts.stream().filter(text -> new File(text).exists()));
            if (!found.isEmpty()) { digests.put(key, InputDigests.sha256(found.stream())); }
        });
        List<String> feedback = fingerprints(
                stage.values(List.copyOf(new TreeSet<>(data))).flatMap(LegacyDigest::recorderLogs));
        if (!feedback.isEmpty()) { digests.put("feedback", InputDigests.sha256(feedback.stream())); }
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
            return DataFiles.find(List.of(InputDigests.withoutOptions(data))).stream().map(Path::toString);
        } catch (DataException missing) {
            return Stream.empty(); // the stage reports it
        }
    }

    /** Leaves out the results of earlier stages, because their digests identify them. */
    private List<String> fingerprints(Stream<String> inputs) {
        return inputs.map(text -> Hub.named(text).equals(text) ? InputDigests.withoutOptions(text) : text) // a commit is in the path
                .map(Path::of).map(DataFiles::onDisk)
                .filter(path -> stage.source(path).isEmpty())
                .map(LegacyDigest::fingerprint).toList();
    }

    /** The digest of a file, of the files in a folder, or of the files that match a glob. */
    private static String fingerprint(Path path) {
        boolean glob = !Files.exists(path) && PipelineStage.GLOB.matcher(path.toString()).find();
        Path from = path;
        while (glob && PipelineStage.GLOB.matcher(from.toString()).find()) {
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
