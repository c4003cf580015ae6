package dev.hone;

import module java.base;

import dev.hone.config.io.JsonNodes;
import dev.hone.config.io.Log;
import dev.hone.model.HubFolder;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.guideline.ProgramGuidelines;
import dev.hone.rollout.constraint.TrainedAnswers;
import dev.hone.stored.StoredRun;
import dev.hone.text.Message;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.task.AnswerSchema;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** What a builder has collected: settings by key, and the program's rows for {@code data} and {@code eval_data}. */
final class Inputs {
    static final String DATA = "data";
    static final String EVAL_DATA = "eval_data";
    /** The column that leads from a row back to the program's object, such as {@code data:12}. */
    private static final String ROW = "hone_row";
    private static final String GUIDELINES = "guidelines";
    private static final String PROMPT = "prompt";
    private static final String SCHEMA = "answer-schema.json";
    private static final RowSource.Format<Record> RECORDS = (row, key, number) -> Values.columns(row);
    private static final RowSource.Format<Map<String, @Nullable Object>> COLUMNS = (row, key, number) -> row;

    private final Map<String, Object> settings = new LinkedHashMap<>();
    private final Map<String, Writer> sources = new LinkedHashMap<>();
    private final Set<String> withObjects = new HashSet<>();
    final ProgramGuidelines guidelines = new ProgramGuidelines();
    private @Nullable PromptFormat prompts;
    private boolean needsObjects;
    /** The answers of the training rows. */
    private @Nullable TypedAnswers<?> typed;
    private final List<TypedAnswers<?>> allTyped = new ArrayList<>();

    private interface Writer {
        RowSource.Written<?> write(Path out);
    }

    /** Creates something from the rows of a run, such as a reward that looks up their objects. */
    interface Bound<V> {
        V to(Files files);
    }

    /** The rows of one run by setting, the schema of their answers if these are typed, and the program's guidelines. */
    record Files(Map<String, RowSource.Written<?>> written, Optional<Path> schema, Optional<Path> guidelines) {
        private Object object(Map<String, String> columns) {
            String[] place = Values.present(ROW, columns.get(ROW)).split(":", 2);
            return Objects.requireNonNull(written.get(place[0])).objects().get(Integer.parseInt(place[1]) - 1);
        }

        /** Removes the rows of the runs that this one has replaced. */
        void removeEarlier() { written.values().forEach(rows -> RowSource.removeEarlier(rows.file())); }
    }

    /** The columns of a prompt: functions of the program's object. */
    private record PromptFormat(Function<Object, String> prompt, Function<Object, List<Message>> history,
            Map<String, Function<Object, ?>> others) implements RowSource.Format<Object> {
        @Override public Map<String, @Nullable Object> columns(Object row, String key, long number) {
            String text = Values.present(PROMPT, prompt.apply(row));
            List<Message> turns = new ArrayList<>(Values.list("history", history.apply(row)));
            turns.add(Message.user(text));
            Map<String, @Nullable Object> columns = new LinkedHashMap<>();
            columns.put(PROMPT, Values.json(PROMPT, turns));
            others.forEach((name, value) -> columns.put(name, Values.json(name, value.apply(row))));
            columns.put(ROW, key + ":" + number);
            return columns;
        }
    }

    void set(String key, Object value) {
        settings.put(key, Values.present("the value of " + key, value));
        sources.remove(key);
        if (key.equals(DATA)) { typed = null; }
        withObjects.remove(key);
    }

    /** Adds entries to a list. */
    void add(String key, List<String> entries) {
        List<Object> all = new ArrayList<>();
        Object earlier = settings.get(key);
        if (earlier != null) { all.addAll(earlier instanceof Collection<?> list ? list : List.of(earlier)); }
        all.addAll(entries);
        set(key, all);
    }

    boolean lists(String key, String entry) {
        return settings.get(key) instanceof Collection<?> list && list.contains(entry);
    }

    void records(String key, RowSource<Record> rows) { source(key, out -> rows.write(out, key, RECORDS, false)); }

    /** Sets demonstrations whose answers are values of one type. */
    <T> void examples(String key, RowSource<T> rows, Function<? super T, String> prompt,
            Function<? super T, ?> answer) {
        TypedAnswers<T> answers = new TypedAnswers<>(prompt, answer);
        RowSource.Format<T> format = (row, _,
                _) -> new TreeMap<>(Map.of("completion", answers.apply(row), PROMPT, prompt.apply(row)));
        source(key, out -> rows.write(out, key, format, false));
        allTyped.add(answers);
        if (key.equals(DATA)) { typed = answers; }
    }

    /** Adds the column {@code answer} to the prompts, with the text of a typed value. */
    <T> void expected(Function<? super T, ?> answer) {
        TypedAnswers<T> answers = new TypedAnswers<>(format().prompt(), answer);
        column("answer", answers);
        allTyped.add(answers);
        typed = answers;
    }

    /** Writes typed answers as the model in a folder has learned them. */
    void followModel(Path model) {
        if (typed != null && java.nio.file.Files.isDirectory(model)) {
            typed.follow(new TrainedAnswers(TrainedAnswers.of(model).schema(), TrainedAnswers.Names.JACKSON));
        }
    }

    /** Writes typed answers with the names with which a resumed run began. */
    void followRun(RunSettings run) {
        TrainedAnswers earlier = allTyped.isEmpty() || run.earlier().manifest().isEmpty()
                ? TrainedAnswers.NONE
                : StoredRun.answers(run.out().resolve(SCHEMA));
        for (TypedAnswers<?> answers : allTyped) { answers.follow(earlier); }
    }

    /** Whether the rows have answers that a function of the program gives. */
    boolean isTyped() { return typed != null; }

    void query(String key, Query query) { source(key, out -> RowSource.of(query).write(out, key, COLUMNS, false)); }

    /** Sets the prompts. Rewards that are added afterwards get these objects. */
    @SuppressWarnings("unchecked") // the format gets only objects of these rows
    <T> void prompts(RowSource<T> rows, Function<? super T, String> prompt) {
        if (needsObjects) {
            throw new IllegalStateException("the prompts are set after a function of the earlier prompts' objects:"
                    + " set them once, before rewards and environments");
        }
        prompts = new PromptFormat((Function<Object, String>) prompt, row -> List.of(), Map.of());
        objects(DATA, rows);
    }

    /** Sets rows with the same columns as the prompts. */
    void objects(String key, RowSource<?> rows) {
        format();
        source(key, out -> rows.write(out, key, format(), needsObjects));
        withObjects.add(key);
    }

    @SuppressWarnings("unchecked") // the builder's type parameter is the type of the prompts' objects
    void column(String name, Function<?, ?> value) {
        if (name.equals(PROMPT) || name.equals(ROW)) {
            throw new IllegalArgumentException("the column " + name + " is written by Hone: choose another name");
        }
        Map<String, Function<Object, ?>> others = new LinkedHashMap<>(format().others());
        others.put(name, (Function<Object, ?>) value);
        prompts = new PromptFormat(format().prompt(), format().history(), others);
    }

    @SuppressWarnings("unchecked") // as in column
    void history(Function<?, List<Message>> turns) {
        prompts = new PromptFormat(format().prompt(), (Function<Object, List<Message>>) turns, format().others());
    }

    private PromptFormat format() {
        if (prompts == null) {
            throw new IllegalStateException("there are no objects yet: first give them with prompts or questions");
        }
        return prompts;
    }

    private void source(String key, Writer writer) {
        set(key, List.of("rows-of-the-program.jsonl")); // lets the settings be checked before the rows are read
        sources.put(key, writer);
    }

    /** Finds the row for its columns: the program's object if there are such prompts now, otherwise the columns. */
    @SuppressWarnings("unchecked") // as in column
    <T> Bound<Function<Map<String, String>, T>> rows() {
        boolean objects = prompts != null;
        needsObjects |= objects;
        return files -> columns -> (T) (objects ? files.object(columns) : columns);
    }

    <T> Bound<NamedReward> reward(String name, double weight, RowReward<? super T> reward) {
        Bound<Function<Map<String, String>, T>> rows = rows();
        return files -> {
            Function<Map<String, String>, T> row = rows.to(files);
            return new NamedReward(name,
                    (RewardInput input) -> Score.of(reward.score(row.apply(input.facts()), new Completion(input))),
                    weight);
        };
    }

    void guideline(String sentence, Predicate<Completion> kept) {
        guidelines.add(sentence, input -> kept.test(new Completion(input)));
    }

    /** The settings, with a placeholder for each file that is not written yet. */
    Map<String, Object> settings() {
        Map<String, Object> all = new LinkedHashMap<>(settings);
        if (!guidelines.isEmpty()) { all.put(GUIDELINES, ProgramGuidelines.FILE); }
        if (withObjects.contains(DATA) && !format().others().isEmpty()) {
            all.putIfAbsent("prompt_field", PROMPT); // otherwise a column such as context would join the prompt
        }
        return all;
    }

    /** The settings with the written files. */
    Map<String, Object> settings(Files files) {
        Map<String, Object> all = settings();
        files.written().forEach((key, rows) -> all.put(key, List.of(rows.file())));
        files.guidelines().ifPresent(file -> all.put(GUIDELINES, file));
        files.schema().ifPresent(file -> all.putIfAbsent(AnswerSchema.KEY, file));
        return all;
    }

    /** Reads the program's rows on this thread, and writes them to the output folder. */
    Files write(Path out) {
        for (String key : List.of(DATA, EVAL_DATA)) {
            if (needsObjects && settings.containsKey(key) && !withObjects.contains(key)) {
                throw new IllegalStateException(key + " has no objects for the rewards that need one: give the rows"
                        + " with " + (key.equals(DATA) ? "prompts or questions" : "evalPrompts"));
            }
        }
        Map<String, RowSource.Written<?>> written = new LinkedHashMap<>();
        Optional<JsonNode> schema;
        Optional<Path> rules;
        Path file = out.resolve(SCHEMA);
        try (OutFolder _ = sources.isEmpty() && guidelines.isEmpty()
                ? OutFolder.none()
                : OutFolder.claim(out, Log.NOTICES, OutFiles.PROGRAM)) {
            sources.forEach((key, source) -> written.put(key, source.write(out)));
            rules = guidelines.write(out,
                    Optional.ofNullable(settings.get(GUIDELINES)).map(given -> Path.of(given.toString())));
            schema = Optional.ofNullable(typed).flatMap(TypedAnswers::schema);
            schema.ifPresent(each -> HubFolder.write(file, JsonNodes.object(each)));
        }
        return new Files(written, schema.map(_ -> file), rules);
    }
}
