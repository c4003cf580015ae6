package dev.hone.reward.judge.label;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.Judgements;
import dev.hone.text.annotation.LogReader;
import dev.hone.text.annotation.RatingRules;
import dev.hone.text.data.file.JsonText;
import tools.jackson.databind.JsonNode;

/**
 * Hands answers to {@code hone annotate}, and reads people's ratings back, also while the page is open. Only the file
 * {@code to-rate.jsonl} names the authors. This class never changes a rating.
 */
public record RatingFolder(Path path) {
    /** The authors of the pairs for a training. A comparison names its models instead. */
    public static final String MODEL = "model";
    public static final String RIVAL = "rival";
    private static final String PARENT = AnnotationFolder.ROUNDS;
    private static final String HELD_OUT = "held_out";
    private static final String KEEP_TRUNCATED = "keep_truncated";
    private static final int LEAST_PAIRS = 4;
    /** Even if one model wins all of fewer prompts, that can be chance. */
    private static final int LEAST_COMPARISONS = 6;

    /** The ratings of a stage are outside its folder, so that no new start deletes them. */
    public static Path ofStage(Path out) { return out.resolveSibling(PARENT).resolve(out.getFileName()); }

    /** The folders of a run that have received answers: the run's own, and those below {@code ratings}. */
    public static List<RatingFolder> all(Path run) {
        return Stream.concat(Stream.of(run), AtomicFiles.childrenIfReadable(run.resolve(PARENT)).stream().sorted())
                .map(RatingFolder::new).filter(RatingFolder::isAsked).toList();
    }

    /** The folder of a run that has received answers last. */
    public static Optional<RatingFolder> latest(Path run) {
        return all(run).stream().max(Comparator.comparing(RatingFolder::askedAt));
    }

    /** The {@link #latest} folder, if some of its answers are still open. */
    public static Optional<RatingFolder> waiting(Path run) { return latest(run).filter(each -> each.open() > 0); }

    private Path file() { return new AnnotationFolder(path).toRate(); }

    /** The rated sets that a later {@link #ask} has left out. */
    private Path formerFile() { return path.resolve(".asked-before"); }

    /** The ids of the sets that were asked when the team had enough ratings. */
    private Path finishFile() { return path.resolve(".enough"); }

    /** Whether {@link #ask} has stored answers. */
    public boolean isAsked() { return Files.isRegularFile(file()); }

    /** The time of the latest {@link #ask}, in milliseconds since 1970. */
    public long askedAt() { return file().toFile().lastModified(); }

    /** Replaces the answers to rate. Earlier ratings stay, and count again for the same prompt and texts. */
    public void ask(List<AnswerSet> sets) { ask(sets, _ -> false, false); }

    /**
     * @param heldOut whether the set with an index will test the reward model
     * @param keepTruncated whether the training accepts a winner that is cut off
     */
    public void ask(List<AnswerSet> sets, IntPredicate heldOut, boolean keepTruncated) {
        byte[] rows = lines(IntStream.range(0, sets.size()).mapToObj(i -> {
            Map<String, Object> row = sets.get(i).json();
            if (heldOut.test(i)) { row.put(HELD_OUT, true); }
            if (keepTruncated) { row.put(KEEP_TRUNCATED, true); }
            return row;
        }));
        boolean isLatest = new AnnotationFolder(path).run().flatMap(RatingFolder::latest)
                .filter(other -> other.askedAt() > askedAt()).isEmpty();
        if (isAsked() && isLatest && Arrays.equals(rows, AtomicFiles.read(file()))) { return; }
        AtomicFiles.createFolder(path);
        Set<String> ids = ids(sets);
        List<AnswerSet> former = rated().stream().map(Ranking::set).filter(set -> !ids.contains(set.item().id()))
                .toList();
        if (!former.isEmpty()) { AtomicFiles.replace(formerFile(), lines(former.stream().map(AnswerSet::json))); }
        AtomicFiles.replace(file(), rows);
    }

    private static byte[] lines(Stream<?> rows) {
        return rows.map(row -> JsonText.MAPPER.writeValueAsString(row) + "\n").collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
    }

    private static Set<String> ids(List<AnswerSet> sets) {
        return sets.stream().map(set -> set.item().id()).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The answers of the latest {@link #ask}; empty if there was none. */
    public List<AnswerSet> asked() { return read(file(), AnswerSet::of); }

    /** Whether the training accepts a winner that is cut off. */
    public boolean keepsTruncated() {
        try (LogReader log = new LogReader(file())) { // all rows have the same value
            return log.next(row -> row.path(KEEP_TRUNCATED).asBoolean(false)).orElse(false);
        } catch (IOException failure) {
            throw AtomicFiles.unreadable(file(), failure);
        }
    }

    /** When the stage of a run has written its result from these answers, in milliseconds since 1970; empty if it has not. */
    public Optional<Long> usedAt() {
        return new AnnotationFolder(path).run().map(run -> run.resolve(path.toAbsolutePath().normalize().getFileName()))
                .stream()
                .flatMap(stage -> Stream.of("rows.jsonl", "choice.json")
                        .map(name -> stage.resolve(name).toFile().lastModified()))
                .filter(time -> time > askedAt()).findFirst();
    }

    /** Whether people have changed ratings after their stage had written its result. */
    public boolean hasLateRatings() {
        return usedAt().filter(time -> new AnnotationFolder(path).judgements().toFile().lastModified() > time)
                .isPresent();
    }

    /** Whether the ratings choose between models. Otherwise they are for a training. */
    public boolean isComparison() {
        return asked().stream().flatMap(set -> set.answers().stream())
                .anyMatch(answer -> !List.of(MODEL, RIVAL).contains(answer.model()));
    }

    private Judgements judgements() {
        Judgements judgements = new Judgements();
        read(new AnnotationFolder(path).judgements(), Judgement::of).forEach(judgements::add);
        return judgements;
    }

    /** One ranking for each of the {@link #asked} sets. */
    public List<Ranking> rankings() { return rankings(asked()); }

    /** One ranking for each set, from the stored ratings of its prompt and texts. */
    public List<Ranking> rankings(List<AnswerSet> sets) {
        Judgements judgements = judgements();
        return sets.stream().map(set -> {
            Item record = set.item();
            return Ranking.byPeople(set, record, judgements.all(record.id()));
        }).toList();
    }

    /** Each set that people have ever rated here. If only the page has a set, the texts come from there. */
    public List<Ranking> rated() {
        Map<String, AnswerSet> sets = new TreeMap<>();
        Stream.of(asked(), read(formerFile(), AnswerSet::of),
                read(new AnnotationFolder(path).records(), row -> AnswerSet.of(Item.of(row)))).flatMap(List::stream)
                .forEach(set -> sets.putIfAbsent(set.item().id(), set));
        return rankings(List.copyOf(sets.values())).stream().filter(RatingFolder::isRated).toList();
    }

    private static boolean isRated(Ranking ranking) {
        return ranking.state() == Ranking.State.RANKED || ranking.state() == Ranking.State.ALL_BAD;
    }

    /** The number of ratings that people have given to these different sets. */
    public int count(List<AnswerSet> sets) {
        Judgements judgements = judgements();
        return ids(sets).stream().mapToInt(id -> judgements.done(id).size()).sum();
    }

    /** The number of different sets that too few people have rated or skipped; 0 after {@link #finish}. */
    public int open() { return ids(screens()).size(); }

    /** The open sets, each as often as it lacks a rating. */
    public List<AnswerSet> screens() { return isFinished() ? List.of() : lacking(); }

    /** The number of missing ratings as a clause, also after {@link #finish}; empty if none is. */
    public Optional<String> missing() {
        return Optional.of(lacking().size()).filter(count -> count > 0)
                .map(count -> count + (count == 1 ? " rating is" : " ratings are") + " missing");
    }

    private List<AnswerSet> lacking() {
        int wanted = RatingRules.read(path).annotatorsPerRecord();
        Judgements judgements = judgements();
        Set<String> seen = new HashSet<>();
        List<AnswerSet> screens = new ArrayList<>();
        for (AnswerSet set : asked()) {
            String id = set.item().id();
            if (set.isEqual() || !seen.add(id)) { continue; }
            for (int count = wanted; !Ranking.isSettled(judgements.all(id), count); count--) { screens.add(set); }
        }
        return screens;
    }

    /** Declares that the ratings so far are enough. This holds until further sets are asked. */
    public void finish() {
        AtomicFiles.replace(finishFile(), lines(ids(asked()).stream().map(id -> Map.of("id", id))));
    }

    /** Takes {@link #finish} back. */
    public void reopen() {
        AtomicFiles.writing(finishFile(), () -> { Files.deleteIfExists(finishFile()); });
    }

    public boolean isFinished() {
        return Files.exists(finishFile())
                && Set.copyOf(read(finishFile(), row -> row.path("id").asString(""))).containsAll(ids(asked()));
    }

    /** Whether people have written an answer to a prompt that is not held out. */
    public boolean hasDemonstrations() {
        return rankings(read(file(), row -> row).stream().filter(row -> !row.path(HELD_OUT).asBoolean(false))
                .map(AnswerSet::of).toList()).stream().anyMatch(each -> !each.written().isEmpty());
    }

    /** Why the ratings so far cannot give a result; empty if they can, or if all answers are rated. */
    public Optional<String> tooFew() {
        if (open() == 0) { return Optional.empty(); }
        List<Ranking> rankings = rankings();
        if (isComparison()) {
            long rated = rankings.stream().filter(RatingFolder::isRated).count();
            return Optional.of("A decision needs at least " + LEAST_COMPARISONS + " rated prompts; so far: " + rated
                    + ".").filter(_ -> rated < LEAST_COMPARISONS);
        }
        List<Boolean> held = read(file(), row -> row.path(HELD_OUT).asBoolean(false));
        boolean keepTruncated = keepsTruncated();
        List<Boolean> pairs = IntStream.range(0, Math.min(held.size(), rankings.size()))
                .filter(i -> !rankings.get(i).pairs(keepTruncated).isEmpty()).mapToObj(held::get).toList();
        int training = Collections.frequency(pairs, false);
        return Optional
                .of("The training needs at least " + LEAST_PAIRS + " pairs with a winner"
                        + (keepTruncated ? "" : " that is not cut off") + ", and its test needs"
                        + " 1; so far: " + training + " and " + (pairs.size() - training) + ".")
                .filter(_ -> training < LEAST_PAIRS || held.contains(true) && !pairs.contains(true));
    }

    /** The words of the command that opens the page. */
    public List<String> command() { return List.of("hone", "annotate", "--out", path.toString()); }

    private static <T> List<T> read(Path file, Function<JsonNode, T> reader) {
        List<T> rows = new ArrayList<>();
        try (LogReader log = new LogReader(file)) {
            log.forEach(row -> rows.add(reader.apply(row)));
            return rows;
        } catch (IOException failure) {
            throw AtomicFiles.unreadable(file, failure);
        }
    }
}
