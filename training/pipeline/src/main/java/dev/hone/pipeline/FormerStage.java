package dev.hone.pipeline;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.model.StoredManifest;
import dev.hone.train.checkpoint.FileDigest;

/**
 * Compares a stage with its last run, possibly by an older version of Hone. A setting that this version did not have,
 * or had another default for, counts as unchanged unless the user sets it now.
 */
record FormerStage(PipelineStage stage, PipelineState.Entry entry) {
    private static final Set<String> VERDICT_BUDGET = Set.of("verdict_time", "verdict_share");

    /**
     * Whether the stage would train the same model again. Its verdict may have another budget.
     *
     * @param before digests of earlier stages
     */
    boolean hasSameTraining(Map<String, String> before) {
        return (resumeChangesWeights() ? Set.of() : VERDICT_BUDGET).containsAll(changed())
                && (entry.digest().equals(stage.digest(entry.settings(), entry.inputs(), before)) || hasSameData());
    }

    /** With {@code update_share auto}, the check chooses the weights. After {@code max_time}, the training continues. */
    private boolean resumeChangesWeights() {
        return stage.values(List.of("update_share")).anyMatch("auto"::equals)
                || stage.values(List.of("max_time")).findAny().isPresent();
    }

    /** The stored entry, with the current budget of the verdict. */
    PipelineState.Entry updated() {
        Map<String, String> changes = stage.settings();
        changes.keySet().retainAll(changed());
        return entry.recheckedWith(changes);
    }

    /** The keys whose values or further inputs have changed. */
    Set<String> changed() {
        Map<String, String> former = new HashMap<>();
        entry.settings().forEach((name, value) -> former.put(StoredManifest.currentName(name), value));
        former.putAll(entry.rechecked());
        Map<String, String> now = stage.settings();
        StoredManifest manifest = StoredManifest.read(stage.folder());
        Set<String> changed = new TreeSet<>();
        now.forEach((name, value) -> {
            boolean given = stage.config().origins().containsKey(name) || manifest.origins().containsKey(name)
                    || former.containsKey(name) && !manifest.hasSettings();
            if (given && !same(value, former.getOrDefault(name, ""))) { changed.add(name); }
        });
        Map<String, String> inputs = entry.inputs().isEmpty() ? Map.of() : stage.furtherInputs();
        entry.inputs().forEach((key, digest) -> { if (!digest.equals(inputs.get(key))) { changed.add(key); } });
        return changed;
    }

    /** Integers equal their decimal form: 500 and 500.0. The order of a map's entries can differ in each process. */
    static boolean same(String value, String other) {
        double number = TryParse.number(value).orElse(Double.NaN);
        return entries(value).equals(entries(other)) || number == TryParse.number(other).orElse(Double.NaN);
    }

    private static List<String> entries(String value) {
        return value.matches("\\{\\w[^{}]*}")
                ? Stream.of(value.substring(1, value.length() - 1).split(", ", -1)).sorted().map("{"::concat).toList()
                : List.of(value);
    }

    /**
     * Whether the data equals that in the run's manifest. Only needed for the first version, whose digests included all
     * files in the working directory.
     */
    private boolean hasSameData() {
        StoredManifest manifest = StoredManifest.read(stage.folder());
        Map<String, String> digests = manifest.digests();
        return !digests.isEmpty() && !manifest.hasOrigins() && digests.entrySet().stream().allMatch(file -> {
            Path path = Path.of(file.getKey());
            return Files.isRegularFile(path) && FileDigest.of(path).sha256().equals(file.getValue());
        });
    }
}
