package dev.hone.runtime;

import module java.base;
import dev.hone.config.LibraryCheck;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.rollout.constraint.AnswerType;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.ReplyIds;
import dev.hone.text.annotation.SyncedLog;

/**
 * Writes the prompts and replies of any model to a folder, and later the ratings and corrections of their users. {@code
 * hone train} and {@code hone annotate} read this folder as data. The recorder is thread-safe; close it after use.
 *
 * <pre>{@code
 * try (Recorder recorder = Recorder.open(Path.of("feedback"), text -> text.replaceAll("\\S+@\\S+", "[email]"))) {
 *     String id = recorder.record("support", question, model.answer(question));
 *     recorder.correct(id, "You can return it within 30 days.");
 * }
 * }</pre>
 *
 * <p>No method throws because the disk is full, the redactor fails or the recorder is closed. The recorder then writes
 * nothing, counts a {@linkplain #failures failure}, and logs a warning without the texts.
 */
public final class Recorder implements AutoCloseable {
    private static final String KEY = "folder";
    /** The annotators of the two kinds of feedback. They differ, so that a rating does not replace a correction. */
    private static final String RATING = "user's rating";
    private static final String CORRECTION = "user's correction";

    private final Path folder;
    private final Redactor redactor;
    private final ReplyIds ids;
    private final SyncedLog records;
    private final SyncedLog judgements;
    private final AtomicLong failures = new AtomicLong();
    /** The reasons for failures that have been logged since the last success of each log. */
    private final Map<SyncedLog, String> logged = new ConcurrentHashMap<>();
    private volatile boolean closed;

    private Recorder(Path folder, Redactor redactor, ReplyIds ids, SyncedLog records, SyncedLog judgements) {
        this.folder = folder;
        this.redactor = redactor;
        this.ids = ids;
        this.records = records;
        this.judgements = judgements;
    }

    /** Opens a folder, and writes all texts unchanged; see {@link #open(Path, UnaryOperator)}. */
    public static Recorder open(Path folder) { return open(folder, UnaryOperator.identity()); }

    /**
     * Opens a new folder, or continues that of an earlier recorder.
     *
     * @param redactor removes private text before it is written. It gets each message, argument of a tool call, reply
     *         and correction, but no names of classes. Several threads can call it at once.
     * @throws dev.hone.config.ConfigException if the folder has other content, or if another recorder or {@code hone
     *         annotate} writes to it
     * @throws UncheckedIOException if the folder cannot be written
     */
    public static Recorder open(Path folder, UnaryOperator<String> redactor) {
        LibraryCheck.require();
        AnnotationFolder files = new AnnotationFolder(folder);
        ReplyIds ids = new ReplyIds();
        try {
            files.markRecorded();
            SyncedLog records = SyncedLog.open(files.records(), KEY,
                    row -> ids.add(row.path("id").asString(""), row.path(AnnotationFolder.CLASS).asBoolean(false)),
                    Log.NOTICES);
            try {
                return new Recorder(folder, new Redactor(redactor), ids, records,
                        SyncedLog.open(files.judgements(), KEY, Judgement::of, Log.NOTICES));
            } catch (RuntimeException refused) {
                records.close();
                throw refused;
            }
        } catch (UncheckedIOException failure) {
            throw new UncheckedIOException("the recorder cannot write to " + folder + " (" + failure.getCause()
                    + "): name a writable folder on a disk with free space",
                    Objects.requireNonNull(failure.getCause()));
        }
    }

    /** An unused id, for a reply whose id is needed before it ends. */
    public static String newId() { return UUID.randomUUID().toString(); }

    /**
     * Records the reply to a question.
     *
     * @param model any name of the model
     * @return the id for {@link #rate(String, boolean)} and {@link #correct}
     */
    public String record(String model, String question, String reply) {
        return record(model, List.of(Message.user(question)), reply);
    }

    /**
     * Records the reply to a conversation. Its tool calls and their results are kept. A conversation with an image is not
     * recorded, because the redactor cannot check it.
     *
     * @return the id of the reply
     */
    public String record(String model, List<Message> prompt, String reply) {
        return record(newId(), model, prompt, reply, false);
    }

    /**
     * Like {@link #record(String, List, String)}, with an id of the caller or of the model's provider.
     *
     * @param truncated whether the length limit ended the reply. Such a reply never becomes a good example.
     * @return this id, or a new one if it is blank or belongs to another reply
     */
    public String record(String id, String model, List<Message> prompt, String reply, boolean truncated) {
        return store(id, reply, false, () -> {
            String text = redactor.text(reply);
            return new Item(id, prompt.stream().map(redactor::message).toList(), List.of(text), model,
                    truncated ? Set.of(text) : Set.of());
        });
    }

    /**
     * Records the class that a classifier has given a text.
     *
     * @return the id for {@link #rate(String, boolean)} and {@link #correct}
     */
    public String recordClass(String model, String text, String predicted) {
        String id = newId();
        return store(id, predicted, true,
                () -> new Item(id, List.of(Message.user(redactor.text(text))), List.of(predicted), model,
                        Set.of()));
    }

    private String store(String wanted, String answer, boolean isClass, Supplier<Item> redacted) {
        AtomicReference<String> id = new AtomicReference<>(unused(wanted));
        attempt(records, () -> {
            Item item = redacted.get();
            if (item.prompt().stream().anyMatch(turn -> Image.occursIn(turn.content()))) { return; }
            Map<String, Object> row = item.json();
            row.put("time", Instant.now().toString());
            if (isClass) { row.put(AnnotationFolder.CLASS, true); }
            if (!item.answers().contains(answer)) { row.put(AnnotationFolder.REDACTED, true); }
            synchronized (ids) { // two threads can bring the same id
                id.set(unused(id.get()));
                row.put("id", id.get());
                records.appendWithoutSync(row);
                ids.add(id.get(), isClass);
            }
        });
        return id.get();
    }

    private String unused(String id) { return id.isBlank() || ids.contains(id) ? newId() : id; }

    /**
     * Rates a reply or a class. A later rating replaces this one.
     *
     * @return true if the rating is on the disk; false if the id is {@linkplain #contains unknown}, or after a failure
     */
    public boolean rate(String id, boolean good) { return rate(id, good ? 1.0 : 0.0); }

    /**
     * Like {@link #rate(String, boolean)}, with a score. For one to five stars, pass {@code (stars - 1) / 4.0}.
     *
     * @param score from 0 to 1: above 0.5 is good, and below 0.5 is bad
     * @throws IllegalArgumentException if the score is outside this range
     */
    public boolean rate(String id, double score) {
        if (!(score >= 0 && score <= 1)) {
            throw new IllegalArgumentException(
                    "the score is " + score + ", expected a number from 0 (bad) to 1 (good)");
        }
        return judge(id, RATING, List.of(score), "");
    }

    /**
     * Stores the right answer or class. It outweighs the rating, and a later correction replaces it.
     *
     * @param answer a text, the name of a class, an enum constant, or another {@linkplain AnswerType typed answer}
     * @return true if the correction is on the disk; false if the id is {@linkplain #contains unknown}, or after a failure
     * @throws IllegalArgumentException if the answer is a blank text
     * @throws dev.hone.config.ConfigException if the type of the answer cannot be described
     */
    public boolean correct(String id, Object answer) {
        String text = AnswerType.ofValue(answer).text("", answer).strip();
        if (text.isEmpty()) {
            throw new IllegalArgumentException("the corrected answer is blank: to reject a reply, rate it instead");
        }
        return judge(id, CORRECTION, List.of(), text);
    }

    private boolean judge(String id, String annotator, List<Double> scores, String text) {
        return ids.contains(id) && attempt(judgements, () -> {
            Judgement judgement = new Judgement(newId(), id, annotator, Instant.now(), Judgement.State.DONE, List.of(),
                    false, text.isEmpty() || ids.isClass(id) ? text : redactor.text(text), scores, 0);
            Map<String, Object> row = judgement.json(AnnotationFolder.RECORDED_TASK, "", List.of(0));
            if (!judgement.text().equals(text)) { row.put(AnnotationFolder.REDACTED, true); }
            records.sync(); // feedback is of no use without its reply
            judgements.append(row);
        });
    }

    /** Returns whether a write succeeded. Only the first of equal failures in a row is logged. */
    private boolean attempt(SyncedLog log, Runnable write) {
        String reason = "it is closed";
        try {
            if (!closed) {
                write.run();
                logged.remove(log);
                return true;
            }
        } catch (Redactor.Failure failure) {
            reason = String.valueOf(failure.getMessage());
        } catch (UncheckedIOException failure) {
            reason = failure.getCause() + ". Free some space on this disk, and the recorder continues";
        } catch (RuntimeException failure) {
            reason = failure.getClass().getName(); // its message can quote a prompt
        }
        failures.incrementAndGet();
        if (!reason.equals(logged.put(log, reason))) {
            Log.notice(Notice.warning("not_saved", "the recorder of " + folder + " loses "
                    + (log.equals(records) ? "replies: " : "feedback: ") + reason));
        }
        return false;
    }

    /** Whether the folder has a reply or a class with this id. */
    public boolean contains(String id) { return ids.contains(id); }

    /** The number of replies, ratings and corrections that could not be written since the folder was opened. */
    public long failures() { return failures.get(); }

    public Path folder() { return folder; }

    /** Writes all replies to the disk, and releases the folder. */
    @Override public synchronized void close() {
        if (closed) { return; }
        try (records; judgements) {
            attempt(records, records::sync);
            closed = true;
        }
    }
}
