package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.Judgements;
import dev.hone.text.annotation.LogReader;
import dev.hone.text.annotation.RecordedReply;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads the folder of a recorder: joins each reply with its ratings and corrections. The folder's {@code records.jsonl}
 * stands for it, and {@code #classes} or {@code #replies} after the name selects a part. The recorder can be open.
 */
final class FeedbackRows extends RowReader {
    private static final double NEUTRAL = 0.5;

    private final LogReader records;
    private final Judgements judgements;
    /** The ids of the corrections that the redactor has changed. */
    private final Set<String> redacted;
    private final FeedbackForm form;
    private final Deque<ObjectNode> pending = new ArrayDeque<>();
    /** For the rows so far, whether they are classes. */
    private final Set<Boolean> kinds = new HashSet<>();

    private FeedbackRows(Path found, LogReader records, Judgements judgements, Set<String> redacted,
            FeedbackForm form) {
        super(found, records);
        this.records = records;
        this.judgements = judgements;
        this.redacted = redacted;
        this.form = form;
    }

    private static AnnotationFolder folder(Path file) {
        return new AnnotationFolder(Objects.requireNonNullElse(file.getParent(), Path.of("")));
    }

    /** Whether a file, with or without a part, means the folder of a recorder. */
    static boolean isNamed(Path found) {
        return folder(found).records().toString().equals(AnnotationFolder.withoutPart(found.toString()))
                && folder(found).isRecorded();
    }

    /** Whether a file is another one in the folder of a recorder, such as an export or a run, within a root folder. */
    static boolean isBeside(Path file, Path root) {
        return !isNamed(file) && Stream.iterate(file.getParent(), Objects::nonNull, Path::getParent)
                .takeWhile(folder -> folder.startsWith(root))
                .anyMatch(folder -> new AnnotationFolder(folder).isRecorded());
    }

    static RowReader open(Path found, FeedbackForm form) {
        AnnotationFolder folder = folder(found);
        Judgements judgements = new Judgements();
        Set<String> redacted = new HashSet<>();
        // The judgements come first, so that their records exist while the recorder continues.
        folder.readFeedback((judgement, isRedacted) -> {
            judgements.add(judgement);
            if (isRedacted) { redacted.add(judgement.id()); }
        });
        try {
            return new FeedbackRows(found, new LogReader(folder.records()), judgements, redacted, form);
        } catch (IOException failure) {
            throw unreadable(found, failure);
        }
    }

    /** Messages about the damaged rows of a folder, which are skipped. */
    static List<String> damage(Path found) {
        AnnotationFolder folder = folder(found);
        return Stream.concat(folder.readRecords(_ -> {}).stream(), folder.readFeedback((_, _) -> {}).stream()).toList();
    }

    @Override public Optional<Row> next() {
        try {
            while (pending.isEmpty()) {
                Optional<RecordedReply> next = records.next(RecordedReply::of);
                if (next.isEmpty()) { return Optional.empty(); }
                if (AnnotationFolder.selects(file.toString(), next.get().isClass())) { add(next.get()); }
            }
        } catch (IOException failure) {
            throw unreadable(file, failure);
        }
        return Optional.of(new Row(pending.removeFirst(), Origin.line(file, records.line())));
    }

    private void add(RecordedReply recorded) {
        Item item = recorded.item();
        if (item.prompt().stream().allMatch(turn -> turn.role() == Role.SYSTEM || turn.content().isBlank())) { return; }
        List<Judgement> done = judgements.done(item.id());
        if (form == FeedbackForm.JUDGEMENTS || form == FeedbackForm.REPLY_JUDGEMENTS) {
            if (form == FeedbackForm.JUDGEMENTS || !recorded.isClass()) { addEach(recorded, done); }
            return;
        }
        List<Double> ratings = Judgements.means(done.stream().map(Judgement::scores), item.answers().size());
        List<String> corrections = done.stream().map(Judgement::text).filter(text -> !text.isBlank()).distinct()
                .toList();
        List<String> good = new ArrayList<>(corrections);
        for (int i = 0; i < item.answers().size(); i++) {
            String answer = item.answers().get(i);
            if (answer.isBlank() || corrections.contains(answer.strip())) { continue; }
            double rating = !corrections.isEmpty() ? 0 : ratings.isEmpty() ? NEUTRAL : ratings.get(i);
            if (rating > NEUTRAL && !item.truncated().contains(answer)) { good.add(answer); }
        }
        if (form == FeedbackForm.RECORDS) {
            item.answers().stream().filter(answer -> !answer.isBlank())
                    .forEach(answer -> row(item, answer));
        } else {
            good.forEach(answer -> demonstration(recorded, answer));
        }
    }

    /** A correction judges its own text as good and the reply as bad. It replaces the ratings of this reply. */
    private void addEach(RecordedReply recorded, List<Judgement> done) {
        List<String> answers = recorded.item().answers();
        for (Judgement each : Judgements.deciding(done)) {
            if (each.corrects()) { rated(recorded, each.text(), 1).put("redacted", redacted.contains(each.id())); }
            for (int i = 0; i < answers.size(); i++) {
                String answer = answers.get(i);
                double value = each.rating(i, answer);
                if (answer.isBlank() || answer.strip().equals(each.text()) || !Double.isFinite(value)) { continue; }
                rated(recorded, answer, value).put("redacted", recorded.redacted()).put("truncated",
                        recorded.item().truncated().contains(answer));
            }
        }
    }

    /** Adds the row of a judgement, and returns its rating. */
    private ObjectNode rated(RecordedReply recorded, String answer, double value) {
        demonstration(recorded, answer);
        if (form == FeedbackForm.REPLY_JUDGEMENTS) { pending.getLast().put("label", value > NEUTRAL); }
        return pending.getLast().putObject(FeedbackForm.RATING).put("value", value);
    }

    private void demonstration(RecordedReply recorded, String answer) {
        if (kinds.add(recorded.isClass()) && kinds.size() > 1) {
            Path folder = folder(file).path();
            throw new DataException(folder + " has feedback on classes and on replies, expected one kind: name "
                    + folder + "#classes or " + folder + "#replies");
        }
        if (recorded.isClass()) {
            pending.add(JsonText.MAPPER.createObjectNode().put("text", recorded.item().prompt().getLast().content())
                    .put("label", answer));
        } else {
            row(recorded.item(), answer);
        }
    }

    /** Adds a row with a prompt and a reply. Earlier replies get the weight 0, because nobody has rated them. */
    private ObjectNode row(Item item, String answer) {
        ObjectNode row = JsonText.MAPPER.createObjectNode();
        ArrayNode prompt = row.putArray("prompt");
        for (Message message : item.prompt()) {
            ObjectNode turn = JsonText.MAPPER.valueToTree(message.toMap());
            prompt.add(message.role() == Role.ASSISTANT ? turn.put("weight", 0) : turn);
        }
        row.set("completion", reply(answer));
        pending.add(row);
        return row;
    }

    private static JsonNode reply(String text) {
        return JsonText.MAPPER.valueToTree(Item.turns(List.of(Message.assistant(text))));
    }
}
