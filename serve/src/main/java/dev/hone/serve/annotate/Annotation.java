package dev.hone.serve.annotate;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notice;
import dev.hone.config.io.TryParse;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.Route;
import dev.hone.text.Message;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.RatingRules;
import dev.hone.text.annotation.SyncedLog;
import dev.hone.text.data.Passage;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.settings.ColumnSettings;

/**
 * Serves records to annotators and stores their judgements in a folder: {@code records.jsonl}, the log
 * {@code annotations.jsonl}, and the rows for training, which follow the log within a second. A model can write the
 * answers ahead of the annotators.
 */
public final class Annotation implements AnnotationService, AutoCloseable {
    /** Records that a model keeps ready. */
    private static final int AHEAD = 24;
    private static final int BATCH = 8;
    /** Number of times that a prompt is answered until its answers differ. */
    private static final int TRIES = 4;
    private static final int LATEST = 50;
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final AnnotationSettings settings;
    private final RatingRules rules;
    private final Task task;
    /** The open logs. Unless the task is a review, the first one has the records. */
    private final List<SyncedLog> logs = new ArrayList<>();
    private final Optional<Corrections> corrections;
    private final Annotations annotations;
    private final Deque<List<Message>> prompts = new ArrayDeque<>();
    private final List<List<Message>> all = new ArrayList<>();
    private final Map<List<Message>, Integer> tries = new HashMap<>();
    /** The variables of the chat template that the data sets for a prompt. */
    private final Map<List<Message>, Map<String, Object>> variables = new HashMap<>();
    /** The answers of a {@link RatingFolder}, by the ids of their records. */
    private final Map<String, AnswerSet> sets = new LinkedHashMap<>();
    /** The records whose answers a run has replaced. Their ratings stay in the rows for training. */
    private final List<Item> retired = new ArrayList<>();
    /** Only the annotation of a {@link RatingFolder} has an end. */
    private final Optional<Round> round;
    private final Consumer<String> notes;
    private final Thread worker;
    private volatile Optional<AnswerWriter> writer;
    private volatile String news = "";
    private final OutFolder claim;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final TrainingFiles files;
    /** The last undo of each annotator, so that a repeated request takes back nothing more. */
    private final Map<String, Map.Entry<String, Judgement>> undos = new HashMap<>();
    /** Why the rows or the answers are not written at present. */
    private volatile String trouble = "";
    /** The number of prompts that the model is answering. */
    private volatile int answering;
    private int batches;
    private boolean warned;

    /**
     * Reads the data, and the annotations in the folder.
     *
     * @param writer writes answers for prompts that have too few
     * @param notes receives messages for the operator
     */
    public Annotation(AnnotationSettings given, ColumnSettings columns, Optional<AnswerWriter> writer,
            Consumer<String> notes) {
        this.settings = new RatingFolder(given.out()).keepsTruncated()
                ? Config.with(given, Map.of("keep_truncated", true))
                : given.continued();
        this.rules = settings.rules();
        this.writer = writer;
        this.notes = notes;
        OutFolder.keepPrivate(settings.out(), settings.data());
        this.claim = settings.isReview() ? OutFolder.none() : OutFolder.claim(settings.out(), notes, OutFiles.RATINGS);
        try {
            if (settings.isReview()) {
                Corrections found = new Corrections(settings, logs::add, notes);
                this.task = Task.REVIEW;
                this.corrections = Optional.of(found);
                this.annotations = new Annotations(task, settings, InstantSource.system(), found::log,
                        new OpenRecords(found.openRecords()), found.former());
                annotations.add(found.items());
            } else {
                readSets();
                Map<String, Item> stored = new LinkedHashMap<>();
                AnnotationFolder folder = new AnnotationFolder(settings.out());
                logs.add(SyncedLog.open(folder.records(), row -> {
                    Item item = Item.of(row);
                    stored.put(item.id(), item);
                }, notes));
                List<Item> data = settings.data().isEmpty()
                        ? sets.values().stream().filter(set -> !set.isEqual()).map(AnswerSet::item).toList()
                        : ItemReader.read(settings.data(), columns, variables::put, notes);
                this.task = settings.task().orElseGet(() -> usual(
                        Stream.concat(stored.values().stream(), data.stream()).toList(),
                        writer.isPresent() || !sets.isEmpty(), settings.newPrompts()));
                this.corrections = Optional.empty();
                this.annotations = open(folder, task, settings, logs::add, notes);
                take(stored, task == Task.TREE ? Trees.roots(settings.newPrompts(), data) : data);
                mentionCorrections();
                (task == Task.YES_NO || task == Task.SCALE
                        ? rules.asking(settings.question(), settings.highest())
                        : rules).write(settings.out());
            }
        } catch (RuntimeException refused) {
            logs.forEach(SyncedLog::close);
            claim.close();
            throw refused;
        }
        this.round = sets.isEmpty()
                ? Optional.empty()
                : Optional.of(new Round(new RatingFolder(settings.out()), annotations, InstantSource.system()));
        this.files = new TrainingFiles(settings, task, annotations, sets, retired);
        this.worker = Thread.ofPlatform().name("annotation").daemon().start(this::work);
    }

    /** Serves the answers that wait in a folder, with its stored rules. */
    public static Annotation of(RatingFolder folder, Consumer<String> notes) {
        return new Annotation(ConfigReader.record(AnnotationSettings.class, Map.of("out", folder.path().toString())),
                ColumnSettings.defaults(), Optional.empty(), notes);
    }

    private void readSets() {
        new RatingFolder(settings.out()).asked().forEach(set -> sets.putIfAbsent(set.item().id(), set));
        boolean ranksOnly = settings.data().isEmpty() && writer.isEmpty() && settings.newPrompts() == 0
                && settings.task().orElse(Task.RANK) == Task.RANK;
        new Checks().require(sets.isEmpty() || ranksOnly, "out", settings.out(),
                "a folder without the answers of a comparison or of hone rlhf",
                "To rank these answers, leave out data, model and task. Otherwise name a new folder.").done();
    }

    private static Task usual(List<Item> items, boolean writes, int newPrompts) {
        if (newPrompts > 0 || items.stream().anyMatch(item -> item.prompt().isEmpty())) { return Task.TREE; }
        int most = items.stream().mapToInt(item -> item.answers().size()).max().orElse(0);
        return writes || most > 1 ? Task.RANK : most == 1 ? Task.YES_NO : Task.WRITE;
    }

    private static Annotations open(AnnotationFolder folder, Task task, AnnotationSettings settings,
            Consumer<SyncedLog> opened, Consumer<String> notes) {
        Consumer<String> requireTask = former -> new Checks().require(former.equals(task.text()), "task", task.text(),
                former + ", as before in " + settings.out(), "Use a different out folder for a different task.").done();
        if (folder.isRecorded()) { requireTask.accept(AnnotationFolder.RECORDED_TASK); }
        List<Judgement> former = new ArrayList<>();
        SyncedLog log = SyncedLog.open(folder.judgements(), row -> {
            requireTask.accept(row.path("task").asString(task.text()));
            former.add(Judgement.of(row));
        }, notes);
        opened.accept(log);
        return new Annotations(task, settings, InstantSource.system(), _ -> log,
                new OpenRecords(settings.out().resolve("open.jsonl")), former);
    }

    private void mentionCorrections() {
        Stream.concat(settings.data().stream(), Stream.of(settings.out().toString()))
                .filter(input -> TryParse.path(AnnotationFolder.withoutPart(input))
                        .filter(path -> !AnnotationFolder.below(path).isEmpty()).isPresent())
                .findFirst()
                .ifPresent(input -> notes.accept("the task " + task.text() + " does not show the corrections in "
                        + input + ". To accept or reject them, or to choose a class, use --task review"));
    }

    private void take(Map<String, Item> stored, List<Item> data) {
        if (sets.isEmpty()) {
            annotations.add(stored.values());
        } else {
            annotations.add(data);
            stored.values().stream().filter(item -> !sets.containsKey(item.id())).forEach(retired::add);
        }
        int few = 0;
        for (Item item : data) {
            if (item.answers().size() < task.answers()) {
                few++;
                all.add(item.prompt());
            } else if (stored.putIfAbsent(item.id(), item) == null) {
                logs.getFirst().append(item.json());
                annotations.add(List.of(item));
            }
        }
        if (writer.isEmpty() && sets.isEmpty()) {
            new Checks().require(!annotations.items().isEmpty(), "data", settings.data(),
                    few > 0
                            ? "records with at least " + task.answers() + " answers for the task " + task.text()
                            : task == Task.TREE ? "files with prompts, or new_prompts" : "files with prompts",
                    few > 0 ? "Give a --model that generates the answers, or choose another task." : "").done();
            if (few > 0) {
                notes.accept(few + " records have fewer than " + task.answers() + " answers and are left out: give a"
                        + " --model that writes them" + (task == Task.RANK
                                ? ". To compare two models, with equal answers as ties, give --model and --before"
                                : ""));
            }
        }
        refill();
    }

    /** Lets the model answer all prompts that it has not answered yet. */
    private void refill() {
        String model = writer.map(AnswerWriter::model).orElse("");
        Set<List<Message>> answered = annotations.items().stream().filter(item -> item.model().equals(model))
                .map(Item::prompt).collect(Collectors.toSet());
        synchronized (prompts) {
            prompts.clear();
            all.stream().filter(prompt -> !answered.contains(prompt)).forEach(prompts::add);
        }
    }

    public Task task() { return task; }

    /** Number of finished judgements. */
    public int done() {
        return annotations.annotators().values().stream()
                .mapToInt(counts -> counts.getOrDefault(Judgement.State.DONE, 0L).intValue()).sum();
    }

    /** Number of records that still need an annotator. */
    public int left() { return annotations.left(); }

    /** Whether all answers of a {@link RatingFolder} are rated or skipped. Other annotations have no end. */
    public boolean isComplete() { return round.isPresent() && annotations.isSettled(); }

    /** Whether the raters of a {@link RatingFolder} have finished. */
    public boolean isOver() { return round.filter(Round::isOver).isPresent(); }

    public int records() { return annotations.size(); }

    boolean has(String item) { return annotations.has(item); }

    /**
     * Replaces the model that generates the answers. Removes the old model's records that no annotator has seen, and
     * answers all prompts again.
     */
    public void change(AnswerWriter next) {
        synchronized (prompts) { // no answers of the former model may arrive between these steps
            String former = writer.map(AnswerWriter::model).orElse("");
            writer = Optional.of(next);
            annotations.retire(former);
            refill();
        }
    }

    /** Shows a message to all annotators, such as the progress of a training. */
    public void announce(String text) { news = text; }

    private void work() {
        boolean end = false;
        while (!end) {
            Duration pause = PAUSE;
            try {
                if (write()) { pause = Duration.ZERO; }
                save(false);
                trouble = "";
            } catch (RuntimeException failure) {
                trouble = "The server cannot continue: " + failure.getMessage();
                Notice.warning("annotation", String.valueOf(failure.getMessage())).sendTo(notes);
                pause = PAUSE.multipliedBy(10);
            }
            try {
                end = closing.await(pause.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException never) {
                return;
            }
        }
    }

    /** Lets the model answer the next prompts if few records are ready. */
    private boolean write() {
        Optional<AnswerWriter> now = writer;
        List<List<Message>> next = new ArrayList<>();
        synchronized (prompts) {
            while (now.isPresent() && annotations.left() < AHEAD && next.size() < BATCH && !prompts.isEmpty()) {
                next.add(prompts.removeFirst());
            }
            answering = next.size();
        }
        if (next.isEmpty()) { return false; }
        List<Passage.Dialogue> dialogues = next.stream()
                .map(prompt -> new Passage.Dialogue(prompt, List.of(), variables.getOrDefault(prompt, Map.of())))
                .toList();
        List<List<AnswerWriter.Answer>> answers = now.orElseThrow().write(dialogues, batches++);
        synchronized (prompts) {
            answering = 0;
            if (now.equals(writer)) {
                add(next, answers, now.get().model());
            } else { // the model changed meanwhile: these prompts belong to the new one
                refill();
            }
        }
        return true;
    }

    private void add(List<List<Message>> asked, List<List<AnswerWriter.Answer>> answers, String model) {
        for (int i = 0; i < asked.size(); i++) {
            if (answers.get(i).size() < task.answers()) {
                again(asked.get(i));
                continue;
            }
            Item item = written(asked.get(i), answers.get(i), model);
            if (!item.truncated().isEmpty() && !warned) {
                warned = true;
                Notice.warning("truncated", "some answers reach the length limit" + (settings.keepTruncated()
                        ? ", and a model that is trained on them learns to stop early"
                        : ", and the training files have them only as bad examples") + ": raise --max_new_tokens")
                        .sendTo(notes);
            }
            logs.getFirst().append(item.json());
            annotations.add(List.of(item));
        }
    }

    /** A record with the answers of a model. */
    private static Item written(List<Message> prompt, List<AnswerWriter.Answer> answers, String model) {
        Item item = Item.of(prompt, answers.stream().map(AnswerWriter.Answer::text).toList(), model);
        return new Item(item.id(), item.prompt(), item.answers(), model, answers.stream()
                .filter(AnswerWriter.Answer::truncated).map(AnswerWriter.Answer::text).collect(Collectors.toSet()));
    }

    /** Puts a prompt whose answers are all the same at the end of the queue. */
    private void again(List<Message> prompt) {
        if (tries.merge(prompt, 1, Integer::sum) % TRIES == 0) {
            notes.accept("the model always gives the same answer to '" + prompt.getLast().content()
                    + "', which is left out: a higher --temperature gives more variety");
            return;
        }
        synchronized (prompts) {
            prompts.addLast(prompt);
        }
    }

    /** Writes the rows for training if there are new judgements. Returns the number of rows by file. */
    public Map<String, Integer> save() { return save(true); }

    private synchronized Map<String, Integer> save(boolean tidy) {
        return task == Task.REVIEW ? Map.of() : files.update(tidy); // training reads the reviews themselves
    }

    public List<Route> routes() { return AnnotationRoutes.of(_ -> this); }

    @Override public Map<String, Object> undo(String annotator, Optional<String> request) {
        round.ifPresent(Round::touch);
        synchronized (undos) {
            Judgement last = Optional.ofNullable(undos.get(annotator))
                    .filter(former -> request.equals(Optional.of(former.getKey())))
                    .map(Map.Entry::getValue).or(() -> annotations.undo(annotator))
                    .orElseThrow(() -> ApiException.badRequest("there is nothing to undo"));
            request.ifPresent(id -> undos.put(annotator, Map.entry(id, last)));
            return view(annotations.require(last.item()), annotator, Optional.of(last));
        }
    }

    @Override public void finish(String annotator, Optional<String> shown) {
        round.orElseThrow(() -> ApiException.badRequest("only a comparison or a round of hone rlhf can be finished"))
                .finish(shown);
        if (!isComplete()) {
            notes.accept(annotator.replaceAll("\\p{Cc}", " ") + " has ended the round after " + done() + " ratings");
        }
    }

    @Override public Map<String, Object> about() {
        return Json.object("task", task.text(), "question", settings.question(), "scale", settings.highest(),
                "guidelines", rules.guidelines(), "writes", writer.isPresent(), "keep_truncated",
                settings.keepTruncated(), "ranks_only", !sets.isEmpty());
    }

    @Override public Map<String, Object> status(String annotator) {
        int records;
        int unanswered;
        int left;
        synchronized (prompts) {
            records = annotations.size();
            unanswered = unanswered();
            left = annotations.left();
        }
        Map<String, Map<Judgement.State, Long>> counts = annotations.annotators();
        Map<Judgement.State, Long> byState = counts.getOrDefault(annotator, Map.of());
        Agreement agreement = annotations.agreement();
        return Json.object("total", records + unanswered, "left", left + unanswered, "pairs", annotations.pairs(),
                "result", Json.orNull(round.flatMap(Round::result)), "mine",
                byState.getOrDefault(Judgement.State.DONE, 0L), "drafts",
                byState.getOrDefault(Judgement.State.DRAFT, 0L),
                "skipped", byState.getOrDefault(Judgement.State.SKIPPED, 0L), "news",
                trouble.isEmpty() ? news : trouble, "annotators",
                counts.entrySet().stream().map(each -> Json.object("name", each.getKey(), "done",
                        each.getValue().getOrDefault(Judgement.State.DONE, 0L))).toList(),
                "round", Json.orNull(round.map(Round::json)),
                "agreement", Json.orNull(Optional.of(agreement).filter(each -> each.compared() > 0)
                        .map(each -> Json.object("compared", each.compared(), "share", each.share(), "alpha",
                                Double.isNaN(each.alpha()) ? Json.orNull(Optional.empty()) : each.alpha()))));
    }

    /** The number of prompts that the model has yet to answer. */
    private int unanswered() {
        synchronized (prompts) {
            return writer.isPresent() ? prompts.size() + answering : 0;
        }
    }

    @Override public Map<String, Object> latest(String annotator) {
        round.ifPresent(Round::revise);
        return Json.object("latest", annotations.latest(annotator, LATEST).stream()
                .map(judgement -> view(annotations.require(judgement.item()), annotator, Optional.of(judgement)))
                .toList());
    }

    @Override public Map<String, Object> next(String annotator, Optional<String> queue) {
        String name = queue.orElse("");
        Annotations.Queue chosen = switch (name) {
            case "" -> Annotations.Queue.OPEN;
            case "held" -> Annotations.Queue.HELD;
            case "draft" -> Annotations.Queue.DRAFT;
            case "skipped" -> Annotations.Queue.SKIPPED;
            default -> throw ApiException.badField("queue", "queue is '" + name + "', expected draft, skipped or held");
        };
        return annotations.next(annotator, chosen)
                .map(item -> view(item, annotator, annotations.entered(item.id(), annotator)))
                .orElseGet(() -> Json.object("item", Json.orNull(Optional.empty()), "waiting", unanswered() > 0,
                        "complete", isComplete(), "held", annotations.needing(annotator), "status", status(annotator)));
    }

    private Map<String, Object> view(Item item, String annotator, Optional<Judgement> judgement) {
        List<Integer> order = annotations.order(item, annotator);
        List<String> answers = order.stream().map(item.answers()::get).toList();
        return Json.object("item", item.id(), "prompt", Item.turns(item.prompt()), "answers", answers, "truncated",
                answers.stream().map(item.truncated()::contains).toList(), "judgement",
                Json.orNull(judgement.map(each -> JudgementForm.view(each, order))), "review",
                Json.orNull(corrections.map(all -> all.view(item.id()))), "annotator", annotator, "replaces",
                annotations.judgement(item.id(), annotator).map(Judgement::id).orElse(""), "round",
                Json.orNull(round.map(Round::json)));
    }

    @Override public Optional<String> judge(String annotator, Fields form) {
        round.ifPresent(Round::touch);
        Item item = annotations.require(form.requiredText("item"));
        Judgement judgement = JudgementForm.read(form, item, annotator, annotations.order(item, annotator), task,
                settings.highest());
        try {
            annotations.submit(corrections.map(all -> all.complete(judgement)).orElse(judgement),
                    form.text("replaces"));
        } catch (UncheckedIOException full) {
            Notice.warning("not_saved", String.valueOf(full.getMessage())).sendTo(notes);
            throw ApiException.of(503, "the annotation could not be stored: " + full.getMessage());
        }
        return round.flatMap(Round::lateness).filter(_ -> judgement.state() == Judgement.State.DONE);
    }

    /** Writes the rows for training and releases the folder. */
    @Override public void close() {
        closing.countDown(); // no interrupt, which would close the files
        boolean interrupted = false;
        while (worker.isAlive()) {
            try {
                worker.join();
            } catch (InterruptedException later) {
                interrupted = true;
            }
        }
        interrupted |= Thread.interrupted(); // join leaves the flag set if the worker has already ended
        try {
            save();
        } finally {
            logs.forEach(SyncedLog::close);
            claim.close();
            if (interrupted) { Thread.currentThread().interrupt(); }
        }
    }
}
