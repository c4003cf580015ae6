package dev.hone.runtime;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.config.LibraryCheck;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.config.io.PrivateFolders;
import dev.hone.rollout.constraint.AnswerType;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.RecordedReply;
import dev.hone.text.annotation.SyncedLog;

/**
 * Writes the prompts and replies of any model to a folder, and later the ratings and corrections of their users. {@code
 * hone train} and {@code hone annotate} read this folder as data, and {@code hone ratings} compares the
 * {@linkplain ModelVersion versions} in it. The recorder is thread-safe; close it after use.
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

    private enum Kind {
        REPLY, CLASS, DECLINED
    }

    private final Path folder;
    private final Redactor redactor;
    private final CallerSecret callers;
    private final ReplyIds ids;
    private final SyncedLog records;
    private final SyncedLog judgements;
    private final AtomicLong failures = new AtomicLong();
    /** The reasons for failures that have been logged since the last success of each log. */
    private final Map<SyncedLog, String> logged = new ConcurrentHashMap<>();
    private final Map<String, ModelVersion> registered = new ConcurrentHashMap<>();
    /** The names and versions that have a record since the folder was opened. */
    private final Set<List<String>> serving = new HashSet<>();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    /** Gets the stored feedback without its texts, for the meters of Hone's own modules. */
    public interface Listener {
        /** @param score from 0 (bad) to 1 (good) */
        void rated(ModelVersion model, double score);

        void corrected(ModelVersion model);
    }

    private Recorder(Path folder, Redactor redactor, CallerSecret callers, ReplyIds ids, SyncedLog records,
            SyncedLog judgements) {
        this.folder = folder;
        this.redactor = redactor;
        this.callers = callers;
        this.ids = ids;
        this.records = records;
        this.judgements = judgements;
    }

    /** Opens a folder, and writes all texts unchanged; see {@link #open(Path, UnaryOperator)}. */
    public static Recorder open(Path folder) { return open(folder, UnaryOperator.identity()); }

    /**
     * Opens a new folder, or continues that of an earlier recorder. Other accounts cannot open the folder.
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
            files.markRecorded(); // refuses a folder with other content, whose rights then stay
            PrivateFolders.create(folder);
            SyncedLog records = SyncedLog.open(files.records(), KEY,
                    row -> ids.add(row.path("id").asString(""), row.path(AnnotationFolder.CLASS).asBoolean(false),
                            row.path("model").asString(""), RecordedReply.version(row)),
                    Log.NOTICES);
            try {
                return new Recorder(folder, new Redactor(redactor), CallerSecret.of(folder, System.getenv()), ids,
                        records,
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

    /** Gives this version to the later records that only name its model. Other such records have the version "unknown". */
    public void register(ModelVersion model) { registered.put(model.name(), model); }

    /** The registered version of a model, or else the version "unknown". */
    public ModelVersion version(String model) {
        return Optional.ofNullable(registered.get(model))
                .orElseGet(() -> ModelVersion.of(model, RecordedReply.UNKNOWN));
    }

    /** Like {@link #record(String, String, String)}, with the model's version. */
    public String record(ModelVersion model, String question, String reply) {
        return record(newId(), model, List.of(Message.user(question)), reply, false);
    }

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
        return record(id, version(model), prompt, reply, truncated);
    }

    /** Like {@link #record(String, String, List, String, boolean)}, with the model's version. */
    public String record(String id, ModelVersion model, List<Message> prompt, String reply, boolean truncated) {
        return store(id, model, reply, Kind.REPLY, () -> {
            String text = redactor.text(reply);
            return new Item(id, prompt.stream().map(redactor::message).toList(), List.of(text), model.name(),
                    truncated ? Set.of(text) : Set.of());
        });
    }

    /**
     * Records the class that a classifier has given a text.
     *
     * @return the id for {@link #rate(String, boolean)} and {@link #correct}
     */
    public String recordClass(String model, String text, String predicted) {
        return recordClass(version(model), text, predicted);
    }

    /** Like {@link #recordClass(String, String, String)}, with the model's version. */
    public String recordClass(ModelVersion model, String text, String predicted) {
        return storeClass(model, text, predicted, Kind.CLASS);
    }

    /**
     * Records a text that a classifier has declined. Its correction is trained like any other. It does not count as a
     * rating of the version, because the version gave no answer.
     *
     * @param guess the most probable class
     * @return the id for {@link #correct}
     */
    public String recordDeclined(ModelVersion model, String text, String guess) {
        return storeClass(model, text, guess, Kind.DECLINED);
    }

    private String storeClass(ModelVersion model, String text, String answer, Kind kind) {
        String id = newId();
        return store(id, model, answer, kind,
                () -> new Item(id, List.of(Message.user(redactor.text(text))), List.of(answer), model.name(),
                        Set.of()));
    }

    private String store(String wanted, ModelVersion model, String answer, Kind kind, Supplier<Item> redacted) {
        AtomicReference<String> id = new AtomicReference<>(unused(wanted));
        attempt(records, () -> {
            Item item = redacted.get();
            if (item.prompt().stream().anyMatch(turn -> Image.occursIn(turn.content()))) { return; }
            List<String> version = List.of(model.name(), model.version());
            synchronized (serving) { // two threads can bring the same id
                Map<String, Object> row = new RecordedReply(item, model.source(callers), Instant.now(),
                        kind != Kind.REPLY,
                        !item.answers().contains(answer), kind == Kind.DECLINED, !serving.contains(version)).json();
                id.set(unused(id.get()));
                row.put("id", id.get());
                records.appendWithoutSync(row);
                ids.add(id.get(), kind != Kind.REPLY, model.name(), model.version());
                serving.add(version);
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
        boolean stored = judge(id, RATING, List.of(score), "");
        if (stored) { listeners.forEach(listener -> listener.rated(ids.model(id), score)); }
        return stored;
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
        boolean stored = judge(id, CORRECTION, List.of(), text);
        if (stored) { listeners.forEach(listener -> listener.corrected(ids.model(id))); }
        return stored;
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

    @Internal
    public void listen(Listener listener) { listeners.add(listener); }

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
