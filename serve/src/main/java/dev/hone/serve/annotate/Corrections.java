package dev.hone.serve.annotate;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.TryParse;
import dev.hone.model.ModelException;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.serve.Json;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.Judgements;
import dev.hone.text.annotation.RecordedReply;
import dev.hone.text.annotation.Reviews;
import dev.hone.text.annotation.SyncedLog;

/**
 * The records of {@link Task#REVIEW}: the corrections in the folders of recorders, then the classes that were declined or
 * rated bad without one. The {@link Reviews} go to their own log in each folder, so the service can keep running.
 */
final class Corrections {
    /** The page lists at most this many classes; reviewers can type others. */
    private static final int MOST_CLASSES = 200;

    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final List<Judgement> former = new ArrayList<>();
    /** How often each class occurs, by model. */
    private final Map<String, Map<String, Long>> classes = new HashMap<>();
    private final List<AnnotationFolder> folders = new ArrayList<>();

    /** @param correction empty if the answer is not corrected */
    private record Entry(RecordedReply reply, String correction, SyncedLog log) {
        /** The answer that a reviewer can accept. */
        String proposal() { return correction.isEmpty() ? reply.item().answers().getFirst() : correction; }
    }

    /** @param opened gets the logs, which the caller closes */
    Corrections(AnnotationSettings settings, Consumer<SyncedLog> opened, Consumer<String> notes) {
        List<String> inputs = settings.data().isEmpty() ? List.of(settings.out().toString()) : settings.data();
        Map<Path, Set<Boolean>> kinds = new LinkedHashMap<>();
        for (String input : inputs) {
            for (AnnotationFolder folder : AnnotationFolder
                    .require(List.of(Path.of(AnnotationFolder.withoutPart(input))))) {
                Set<Boolean> wanted = kinds.computeIfAbsent(folder.path().toAbsolutePath().normalize(),
                        _ -> new HashSet<>());
                Stream.of(true, false).filter(isClass -> AnnotationFolder.selects(input, isClass)).forEach(wanted::add);
            }
        }
        new Checks().require(settings.hasDefaultOut() || kinds.containsKey(settings.out().toAbsolutePath().normalize()),
                "out", settings.out(), "no value with the task review",
                "Reviews are stored in the recorder's folder, where training reads them.").done();
        kinds.forEach((path, wanted) -> {
            folders.add(new AnnotationFolder(path));
            SyncedLog log = SyncedLog.open(folders.getLast().reviews(), "data", row -> former.add(Judgement.of(row)),
                    notes);
            opened.accept(log);
            read(folders.getLast(), wanted, log, notes);
        });
        new Checks()
                .require(!entries.isEmpty(), "data", inputs, "corrections, or classes that were declined or rated bad",
                        "To rate replies without feedback, use --task yes_no.")
                .done();
    }

    private void read(AnnotationFolder folder, Set<Boolean> kinds, SyncedLog log, Consumer<String> notes) {
        Judgements feedback = new Judgements();
        folder.readUnreviewed((judgement, _) -> { // good ratings only matter if they replace other feedback
            if (isComplaint(judgement) || !feedback.all(judgement.item()).isEmpty()) { feedback.add(judgement); }
        }).forEach(notes);
        Set<String> reviewed = former.stream().map(Judgement::item).collect(Collectors.toSet());
        Set<String> locations = new HashSet<>();
        folder.readRecords(reply -> {
            Item item = reply.item();
            if (!kinds.contains(reply.isClass()) || item.answers().size() != 1) { return; }
            List<Judgement> done = feedback.done(item.id());
            List<Judgement> corrections = done.stream().filter(Judgement::corrects).toList();
            corrections.forEach(each -> entries.put(each.id(), new Entry(reply, each.text(), log)));
            if (!reply.isClass()) { return; }
            if (reviewed.contains(Reviews.classItem(item.id()))
                    || corrections.isEmpty()
                            && (reply.declined() || done.stream().anyMatch(Corrections::isComplaint))) {
                entries.put(Reviews.classItem(item.id()), new Entry(reply, "", log));
            }
            Map<String, Long> counts = classes.computeIfAbsent(item.model(), _ -> new HashMap<>());
            Stream.concat(item.answers().stream(), corrections.stream().map(Judgement::text))
                    .forEach(name -> counts.merge(name, 1L, Long::sum));
            if (locations.add(reply.source().location())) {
                classesOf(reply.source().location()).forEach(name -> counts.merge(name, 1L, Long::sum));
            }
        }).forEach(notes);
    }

    private static boolean isComplaint(Judgement judgement) {
        return judgement.corrects() || judgement.rating(0, "") < 0.5;
    }

    /** The classes of a model that is still on this machine. Some of them may not occur in the records. */
    private static List<String> classesOf(String location) {
        try {
            return TryParse.path(location).filter(Path::isAbsolute).map(TextClassifier::classes).orElse(List.of());
        } catch (ModelException damaged) {
            return List.of();
        }
    }

    List<Item> items() {
        return entries.entrySet().stream().sorted(Comparator.comparing(each -> each.getValue().correction.isEmpty()))
                .map(each -> {
                    Item item = each.getValue().reply.item();
                    return new Item(each.getKey(), item.prompt(), item.answers(), item.model(), item.truncated());
                }).toList();
    }

    /** The stored reviews. */
    List<Judgement> former() { return former; }

    /** The file of the records that are open in a browser. */
    Path openRecords() { return folders.getFirst().path().resolve("open-reviews.jsonl"); }

    private Entry entry(String item) { return Objects.requireNonNull(entries.get(item)); }

    SyncedLog log(String item) { return entry(item).log; }

    /** A review with the score 1 accepts the proposal, which becomes its text. */
    Judgement complete(Judgement review) {
        return review.scores().equals(List.of(1.0)) ? review.withText(entry(review.item()).proposal().strip()) : review;
    }

    /** The fields that the page shows next to the reply. */
    Map<String, Object> view(String item) {
        Entry entry = entry(item);
        Map<String, Long> counts = entry.reply.isClass()
                ? classes.getOrDefault(entry.reply.item().model(), Map.of())
                : Map.of();
        return Json.object("correction", entry.correction, "proposal", entry.proposal(), "declined",
                entry.reply.declined(),
                "classes", counts.entrySet().stream().sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(MOST_CLASSES).map(Map.Entry::getKey).sorted().toList());
    }
}
