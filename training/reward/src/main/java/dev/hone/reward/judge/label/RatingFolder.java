package dev.hone.reward.judge.label;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.Judgements;
import dev.hone.text.annotation.LogReader;
import dev.hone.text.data.file.JsonText;
import tools.jackson.databind.JsonNode;

/**
 * Hands answers to {@code hone annotate}, and reads people's ratings back, also while the page is open. Only the file
 * {@code to-rate.jsonl} names the authors. This class never changes a rating.
 */
public record RatingFolder(Path path) {
    private static final String PARENT = "ratings";

    /** The ratings of a stage are outside its folder, so that no new start deletes them. */
    public static Path ofStage(Path out) { return out.resolveSibling(PARENT).resolve(out.getFileName()); }

    /** The folder of a run that has received answers last: the run's own, or one below {@code ratings}. */
    public static Optional<RatingFolder> latest(Path run) {
        return Stream.concat(Stream.of(run), AtomicFiles.childrenIfReadable(run.resolve(PARENT)).stream())
                .map(RatingFolder::new).filter(RatingFolder::isAsked).max(Comparator.comparing(RatingFolder::askedAt));
    }

    /** The {@link #latest} folder, if some of its answers are still open. */
    public static Optional<RatingFolder> waiting(Path run) { return latest(run).filter(each -> each.open() > 0); }

    private Path file() { return new AnnotationFolder(path).toRate(); }

    /** Whether {@link #ask} has stored answers. */
    public boolean isAsked() { return Files.isRegularFile(file()); }

    /** The time of the latest {@link #ask}, in milliseconds since 1970. */
    public long askedAt() { return file().toFile().lastModified(); }

    /** Replaces the answers to rate. Earlier ratings stay, and count again for the same prompt and texts. */
    public void ask(List<AnswerSet> sets) {
        AtomicFiles.createFolder(path);
        AtomicFiles.replace(file(), sets.stream().map(set -> JsonText.MAPPER.writeValueAsString(set.json()) + "\n")
                .collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8));
    }

    /** The answers of the latest {@link #ask}; empty if there was none. */
    public List<AnswerSet> asked() {
        List<AnswerSet> sets = new ArrayList<>();
        read(file(), row -> sets.add(AnswerSet.of(row)));
        return sets;
    }

    /** One ranking for each of the {@link #asked} sets. */
    public List<Ranking> rankings() {
        Judgements judgements = new Judgements();
        read(new AnnotationFolder(path).judgements(), row -> judgements.add(Judgement.of(row)));
        return asked().stream().map(set -> {
            Item record = set.item();
            return Ranking.byPeople(set, record, judgements.all(record.id()));
        }).toList();
    }

    /** The number of prompts that nobody has rated or skipped. */
    public int open() {
        return (int) rankings().stream().filter(each -> each.state() == Ranking.State.OPEN).count();
    }

    /** The words of the command that opens the page. */
    public List<String> command() { return List.of("hone", "annotate", "--out", path.toString()); }

    private static void read(Path file, Consumer<JsonNode> rows) {
        try (LogReader log = new LogReader(file)) {
            log.forEach(rows);
        } catch (IOException failure) {
            throw AtomicFiles.unreadable(file, failure);
        }
    }
}
