package dev.hone.stored;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.config.ConfigWriter;
import dev.hone.config.io.Notice;
import dev.hone.model.StoredManifest;
import dev.hone.model.backbone.Backbone;
import dev.hone.objective.registry.Supervision;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts the {@code run.json} of a checkpoint, so that it can be compared with that of the resumed run.
 *
 * <p>Its digests of the rows are digests of tokens. If an earlier version made these by other rules, they cannot show
 * whether the data has changed. The digests of the files in the run's manifest and the data settings then decide.
 */
public final class StoredIdentity {
    /** The last format whose {@code run.json} names the rules of its tokens. */
    private static final int WITH_RULES = 2;
    private static final String TODAYS_RULES = "SEVENTH";
    private static final Pattern DIGEST = Pattern.compile("(?<= rows| prompts) \\(sha256 \\w+\\)$");
    private static final Pattern FOLDERS = Pattern.compile("(?<![^\\[,=(])[^\\[,=(]*[/\\\\]");

    private final Checkpoint checkpoint;
    private final ObjectNode json;

    /**
     * The run that resumes.
     *
     * @param identity its {@code run.json}
     * @param files computes the digests of its data files
     * @param drops whether the run applies the dropout of its model
     */
    public record Present(JobSettings job, JsonNode identity, Supplier<List<FileDigest>> files, Backbone model,
            boolean drops) {
        private boolean hasDropout() { return !model.sharesPrefixes(true); }

        /** For a model with dropout, the digests repeated the prompt of each answer, even if the run shared it. */
        private boolean hasOtherDigests() { return hasDropout() && !drops && model.sharesPrefixes(false); }

        /** Only passes with shared beginnings had today's masks. */
        private boolean hasOtherMasks() {
            return drops && hasDropout() && !(model.sharesPrefixes(false) && job.training().neftuneNoiseAlpha() == 0
                    && StoredRun.method(job.run().earlier().manifest()).name()
                            .equals(Supervision.DEMONSTRATIONS.method()));
        }
    }

    /**
     * @param identity of the checkpoint, with the present digests where the inputs are the same
     * @param recounted whether the same files now give another number of rows
     * @param notice says how the run differs from an uninterrupted one
     */
    public record Converted(JsonNode identity, boolean recounted, Optional<Notice> notice) {}

    /** @throws dev.hone.train.checkpoint.CheckpointException if the checkpoint has no identity or a damaged one */
    public StoredIdentity(Checkpoint checkpoint) {
        this.checkpoint = checkpoint;
        this.json = CheckpointJson.read(checkpoint.file(Checkpoint.RUN), ObjectNode.class,
                checkpoint.folder().resolve(Checkpoint.RUN));
        if (checkpoint.format() == FirstFormat.FORMAT) { FirstFormat.convertRun(json); }
        for (String key : DataSettings.MAPPING) { // they were settings of the method
            Optional.ofNullable(json.withObjectProperty("settings").remove(key))
                    .ifPresent(value -> json.withObjectProperty("data").set(key, value));
        }
    }

    /** With today's keys. */
    public JsonNode json() { return json; }

    /** @param stored {@link #json}, with all of today's settings */
    public Converted convertedFor(Present now, JsonNode stored) {
        ObjectNode identity = (ObjectNode) stored.deepCopy();
        Optional<String> penalty = adoptCopyPenalty(identity, now);
        if (checkpoint.format() > WITH_RULES) { return converted(identity, false, penalty, ""); }
        if (!json.has("inputs")) { adoptInputs(identity, now); }
        boolean otherRules = !json.at("/data/token_rules").asString("").equals(TODAYS_RULES);
        Optional<String> change = otherRules
                ? Optional.of("tokens, pairs and dropout")
                : Optional.of("dropout").filter(_ -> now.hasOtherMasks()).or(() -> penalty);
        ObjectNode rows = (ObjectNode) now.identity.path("content").deepCopy();
        rows.retain(identity.path("content").propertyStream()
                .filter(each -> DIGEST.matcher(each.getValue().asString("")).find()
                        && !each.getValue().equals(rows.get(each.getKey())))
                .map(Map.Entry::getKey).toList());
        if (rows.isEmpty() || !otherRules && !now.hasOtherDigests()) { return converted(identity, false, change, ""); }

        StoredManifest manifest = now.job.run().earlier().manifest();
        boolean recounted = rows.propertyStream()
                .anyMatch(each -> !count(each.getValue()).equals(count(identity.path("content").path(each.getKey()))));
        List<FileDigest> files = now.files.get();
        boolean hasFiles = !manifest.digests().isEmpty()
                && files.size() == now.job.data().parts().size() + now.job.data().evalParts().size();
        boolean same = hasFiles
                ? Set.copyOf(manifest.digests().values())
                        .equals(files.stream().map(FileDigest::sha256).collect(Collectors.toSet()))
                : !recounted;
        if (!same || recounted && !otherRules || !hasSameDataSettings(identity, now, manifest)) {
            return converted(identity, false, change, "");
        }
        identity.withObjectProperty("content").setAll(rows);
        return converted(identity, recounted, change, hasFiles
                ? ""
                : " Only the number of its rows can be compared: make sure that the data has not changed.");
    }

    private Converted converted(JsonNode identity, boolean recounted, Optional<String> change, String doubt) {
        String rules = change.map(what -> " The run continues with today's " + what
                + ", so its final weights can differ from those of an uninterrupted run.").orElse("");
        return new Converted(identity, recounted, Optional.of(rules + doubt).filter(text -> !text.isEmpty()).map(
                text -> Notice.warning("resume_differs",
                        checkpoint.folder() + " is from an earlier version of Hone." + text.replaceFirst("\\.$", ""))));
    }

    private static String count(JsonNode digest) { return DIGEST.matcher(digest.asString("")).replaceFirst(""); }

    /** A setting that the user has never given may have another default today. */
    private static boolean hasSameDataSettings(JsonNode identity, Present now, StoredManifest manifest) {
        JsonNode defaults = CheckpointJson.MAPPER.valueToTree(
                ConfigWriter.toMap(ConfigReader.record(DataSettings.class, Map.of("data", List.of("-")))));
        return now.identity.path("data").propertyStream().allMatch(each -> {
            String value = each.getValue().toString();
            String stored = identity.path("data").path(each.getKey()).toString();
            return value.equals(stored) || each.getKey().endsWith("data") && haveSameNames(value, stored)
                    || !manifest.origins().containsKey(each.getKey())
                            && value.equals(defaults.path(each.getKey()).toString());
        });
    }

    /** The default of {@code penalise_copies} was false. Returns the change, if it can affect the run. */
    private static Optional<String> adoptCopyPenalty(ObjectNode identity, Present now) {
        String key = "penalise_copies";
        ObjectNode settings = identity.withObjectProperty("settings");
        JsonNode value = now.identity.path("settings").path(key);
        if (!value.asBoolean(false) || settings.path(key).asBoolean(true)
                || now.job.run().earlier().manifest().origins().containsKey(key)) {
            return Optional.empty();
        }
        settings.set(key, value);
        return Optional.of("penalty for copies").filter(_ -> settings.path("outlier_penalty").asDouble(0) > 0);
    }

    /** Without digests, an input such as a reward model may move only in a pipeline, which has compared it. */
    private static void adoptInputs(ObjectNode identity, Present now) {
        if (!Files.exists(now.job.run().out().resolveSibling(StoredManifest.PIPELINE))) { return; }
        now.identity.path("inputs").forEachEntry((key, digest) -> {
            if (haveSameNames(now.identity.path("settings").path(key).toString(),
                    identity.path("settings").path(key).toString())) {
                identity.withObjectProperty("inputs").set(key, digest);
            }
        });
    }

    /** Whether two values of a setting differ only in the folders of their files. */
    public static boolean haveSameNames(String value, String other) {
        return withoutFolders(value).equals(withoutFolders(other));
    }

    private static String withoutFolders(String value) {
        return FOLDERS.matcher(value.replace("\"", "")).replaceAll("");
    }
}
