package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.YamlFile.Section;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.TryParse;
import dev.hone.pipeline.plan.PipelineFile;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.rater.RatingStage;
import dev.hone.pipeline.rater.RoundPair;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.text.Message;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.LogReader;
import dev.hone.text.data.Passage;
import dev.hone.text.data.RowImages;
import dev.hone.text.data.file.JsonText;
import dev.hone.train.data.PromptGroups;
import tools.jackson.databind.JsonNode;

/** The prompts and the ratings in the folder of a {@code hone rlhf}, for its next start or for the next round. */
record RatedRun(Path out) {
    private static final int MOST_ROUNDS = 9;
    private static final List<String> KINDS = List.of(StageRows.PROMPTS, StageRows.PAIRS, StageRows.EARLIER,
            StageRows.DEMONSTRATIONS);

    /** The other runs whose ratings a task uses. */
    static List<RatedRun> before(RlhfSettings settings) {
        Stream<Path> ofPreferences = settings.preferences().stream().flatMap(text -> TryParse.path(text).stream())
                .flatMap(path -> Stream.iterate(path.toAbsolutePath().normalize(), Objects::nonNull, Path::getParent))
                .filter(path -> path.endsWith(AnnotationFolder.ROUNDS)).map(path -> path.resolve("..").normalize());
        return Stream.concat(settings.previous().stream(), ofPreferences).distinct().map(RatedRun::new)
                .filter(RatedRun::exists).toList();
    }

    private Path data(String rows) { return out.resolve("data").resolve(StageRows.file(rows)); }

    boolean exists() { return Files.isRegularFile(data(StageRows.PROMPTS)); }

    /** Whether a rater has got answers, and the user has not asked for another split since then. */
    boolean keepsSplit(RlhfSettings settings) {
        return AtomicFiles.childrenIfReadable(out.resolve(AnnotationFolder.ROUNDS)).stream()
                .anyMatch(Files::isDirectory)
                && RlhfJob.read(out).flatMap(job -> job.settings().evalSplit()).equals(settings.evalSplit());
    }

    private Stream<Path> roundFiles(String name) {
        return rateStages(MOST_ROUNDS).stream().map(stage -> out.resolve(stage).resolve(name));
    }

    private static List<String> rateStages(int rounds) {
        return IntStream.rangeClosed(1, rounds).mapToObj(round -> RlhfStages.name(RlhfStages.RATE, round)).toList();
    }

    private Stream<Path> files(boolean heldOut) {
        return KINDS.stream().map(kind -> data(heldOut ? StageRows.heldOut(kind) : kind));
    }

    /** The prompts on one side of the split. */
    Set<UUID> prompts(boolean heldOut) { return digests(files(heldOut), PromptGroups::digest); }

    /** The held-out prompts that the models answer. */
    Set<UUID> evaluated() {
        return digests(Stream.of(data(StageRows.heldOut(StageRows.PROMPTS))), PromptGroups::digest);
    }

    /** The prompts of the gates and the comparison, also in the form that raters saw. */
    Set<UUID> tested(Function<Passage, UUID> digest) {
        return digests(Stream.of(files(true), roundFiles(RatingStage.HELD_OUT), RatingFolder.all(out).stream()
                .filter(RatingFolder::isComparison).map(each -> new AnnotationFolder(each.path()).toRate()))
                .flatMap(each -> each), digest);
    }

    private static Set<UUID> digests(Stream<Path> files, Function<Passage, UUID> digest) {
        Set<UUID> digests = new HashSet<>();
        files.forEach(file -> read(file, row -> {
            if (row.has("prompt")) { digests.add(digest.apply(prompt(row))); }
        }));
        return digests;
    }

    static void read(Path file, Consumer<JsonNode> rows) {
        try (LogReader log = new LogReader(file)) {
            log.forEach(rows);
        } catch (IOException failure) {
            throw AtomicFiles.unreadable(file, failure);
        }
    }

    static Passage prompt(JsonNode row) {
        return row.path("prompt").isString()
                ? new Passage.Plain(row.path("prompt").asString())
                : new Passage.Dialogue(Item.of(row).prompt());
    }

    static UUID key(Passage prompt) {
        return RoundPair.key(prompt.messages().isEmpty() ? List.of(Message.user(prompt.text())) : prompt.messages());
    }

    /** The rated pairs of this run and of those before it, each once. People may have rated more after a round. */
    List<JsonNode> pairs() {
        List<JsonNode> rows = new ArrayList<>();
        List<RatingFolder> folders = RatingFolder.all(out);
        boolean keepTruncated = rounds().anyMatch(stage -> stage.text("keep_truncated").equals(Optional.of("true")));
        folders.stream().flatMap(folder -> folder.rated().stream()).flatMap(each -> each.pairs(keepTruncated).stream())
                .forEach(pair -> rows.add(JsonText.MAPPER.readTree(RowImages.line(pair))));
        Stream.of(data(StageRows.EARLIER), data(StageRows.heldOut(StageRows.EARLIER)))
                .forEach(file -> read(file, row -> rows.add(row)));
        Stream.of(Stage.ROWS, RatingStage.HELD_OUT).flatMap(this::roundFiles).forEach(file -> read(file,
                row -> {
                    if (!row.path("labelled_by").asString("").equals(Rater.PEOPLE)) { rows.add(row); }
                }));
        Set<List<JsonNode>> seen = new HashSet<>();
        return rows.stream().filter(row -> seen.add(Stream.of("prompt", "chosen", "rejected").map(row::path).toList()))
                .toList();
    }

    /** Whether a round waits for its training with answers that people have written. */
    boolean awaitsImitation(int round) {
        Path stage = out.resolve(RlhfStages.name(RlhfStages.RATE, round));
        return (Files.exists(stage.resolve(RatingStage.UNRATED)) || !Files.exists(stage.resolve(Stage.ROWS)))
                && hasWritten(round) && ratings(round).open() == 0;
    }

    boolean hasWritten(int round) { return ratings(round).hasDemonstrations(); }

    private RatingFolder ratings(int round) {
        return new RatingFolder(RatingFolder.ofStage(out.resolve(RlhfStages.name(RlhfStages.RATE, round))));
    }

    /** The rating stages with the user's edits. */
    private Stream<Section> rounds() {
        Path file = out.resolve(Rlhf.FILE);
        if (!Files.exists(file)) { return Stream.empty(); }
        return new PipelineFile(file).relative().sections().stream()
                .filter(stage -> stage.text("command").equals(Optional.of("rate")));
    }

    /** The answers that this run and those before it have asked for. */
    int answers() {
        return rounds().mapToInt(stage -> Stream.of("earlier_ratings", "ratings")
                .mapToInt(key -> stage.text(key).flatMap(TryParse::number).orElse(0.0).intValue()).sum()).max()
                .orElse(0);
    }

    /**
     * Counts people's ratings that this folder would no longer use with other settings and rows.
     *
     * @param retrains whether the compared models would be replaced
     */
    Optional<String> unusedRatings(RlhfSettings settings, StageRows rows, BooleanSupplier retrains) {
        List<RatingFolder> folders = RatingFolder.all(out);
        if (folders.isEmpty()) { return Optional.empty(); }
        List<String> sides = List.of(StageRows.PROMPTS, StageRows.heldOut(StageRows.PROMPTS));
        Set<UUID> gone = digests(sides.stream().map(this::data), RatedRun::key);
        gone.removeAll(digests(sides.stream().map(StageRows::file).map(rows.folder()::resolve), RatedRun::key));
        List<String> losses = new ArrayList<>();
        for (RatingFolder folder : folders) {
            String stage = String.valueOf(folder.path().getFileName());
            boolean round = rateStages(MOST_ROUNDS).contains(stage);
            boolean ends = !settings.byPeople() || round && !rateStages(settings.ratingRounds()).contains(stage);
            boolean replaced = !round && retrains.getAsBoolean();
            int lost = folder.count(folder.asked().stream()
                    .filter(set -> ends || replaced || gone.contains(RoundPair.key(set.prompt()))).toList());
            if (lost == 0) { continue; }
            String cause = replaced ? "unless the new models give the same answers" : "because their prompts are gone";
            losses.add(lost + " of the " + folder.count(folder.asked()) + " ratings of the stage " + stage + " unused, "
                    + (ends ? "because people no longer rate there" : cause));
        }
        return Optional.of("leaves " + String.join(". It leaves ", losses) + ". They stay in "
                + out.resolve(AnnotationFolder.ROUNDS) + ", and count again if you undo the change")
                .filter(_ -> !losses.isEmpty());
    }
}
