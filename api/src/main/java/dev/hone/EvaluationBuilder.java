package dev.hone;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.io.Log;
import dev.hone.eval.Evaluate;
import dev.hone.eval.Evaluation;
import dev.hone.reward.NamedReward;
import dev.hone.reward.rule.FieldMatch;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelSettings;

/**
 * Lets a model answer questions and scores the answers, as {@code hone evaluate} does. Without a check, a reward, a
 * metric or a judge, the score is {@code exact_match}. A builder is mutable and not thread-safe.
 *
 * @param <T> your type of the questions; for questions from a file or a query, a map of their other columns
 */
public final class EvaluationBuilder<T> implements EvaluationOptions.All<EvaluationBuilder<T>> {
    private static final List<String> SCORERS = List.of("reward", "reward_model", "guidelines", "metrics",
            "plugin_metrics", "judge",
            "judge_url");

    private final Inputs inputs = new Inputs();
    private final List<Inputs.Bound<NamedReward>> checks = new ArrayList<>();

    EvaluationBuilder() {}

    @Override public EvaluationBuilder<T> with(String key, Object value) {
        inputs.set(key, value);
        return this;
    }

    /** Compares with the model of another run on the same questions. */
    public EvaluationBuilder<T> against(Trained other) { return before(other); }

    /** Compares with a model in a folder on the same questions. */
    public EvaluationBuilder<T> against(Path other) { return before(other); }

    /** Compares with a model in a folder or on the hub on the same questions. */
    public EvaluationBuilder<T> against(String other) { return before(other); }

    /** Asks the questions in files. */
    public EvaluationBuilder<T> questions(Path... files) { return data(files); }

    /** Asks the questions of a query. Its columns are read like those of a file. */
    public EvaluationBuilder<T> questions(Query query) {
        inputs.query(Inputs.DATA, query);
        return this;
    }

    /** Asks for the last reply of each demonstration, which is the expected answer. */
    public EvaluationBuilder<Demonstration> questions(Collection<Demonstration> rows) {
        EvaluationBuilder<Demonstration> asked = questions(rows, row -> fromEnd(row, 2, Role.USER));
        return asked.history(row -> row.messages().subList(0, row.messages().size() - 2))
                .expected(row -> fromEnd(row, 1, Role.ASSISTANT));
    }

    /** Asks a question for each of your objects. Checks that you add afterwards get the object. */
    public <U> EvaluationBuilder<U> questions(Collection<? extends U> rows, Function<? super U, String> question) {
        return questions(RowSource.<U>of(rows), question);
    }

    /** Asks a question for each object of a stream. Checks that you add afterwards get the object. */
    public <U> EvaluationBuilder<U> questions(Stream<? extends U> rows, Function<? super U, String> question) {
        return questions(RowSource.<U>of(rows), question);
    }

    /**
     * Asks for a typed answer for each object, with decoding constrained to its type. The score {@code accuracy} is the
     * share of answers whose fields are all right.
     */
    public <U> EvaluationBuilder<U> examples(Collection<? extends U> rows, Function<? super U, String> question,
            Function<? super U, ?> answer) {
        EvaluationBuilder<U> asked = questions(rows, question);
        inputs.<U>expected(answer);
        return asked;
    }

    /** Like {@link #examples(Collection, Function, Function)}, with a record or another value as the input. */
    public <U> EvaluationBuilder<U> structuredExamples(Collection<? extends U> rows, Function<? super U, ?> input,
            Function<? super U, ?> answer) {
        return examples(rows, Values.<U>prompts(input), answer);
    }

    /** Calls {@link #structuredExamples}. Java selects this method if the input is a method reference that returns no string. */
    public <U> EvaluationBuilder<U> examples(Iterable<? extends U> rows, Function<? super U, ?> input,
            Function<? super U, ?> answer) {
        return structuredExamples(Values.<U>collection(rows), input, answer);
    }

    @SuppressWarnings("unchecked") // T is erased, and checks that were added before keep their kind of row
    private <U> EvaluationBuilder<U> questions(RowSource<U> rows, Function<? super U, String> question) {
        inputs.prompts(rows, question);
        return (EvaluationBuilder<U>) this;
    }

    private static String fromEnd(Demonstration row, int place, Role role) {
        List<Message> turns = row.messages();
        if (turns.size() < place || turns.get(turns.size() - place).role() != role) {
            throw new IllegalArgumentException("a question must end with a user's message and the expected reply");
        }
        return turns.get(turns.size() - place).content();
    }

    /** Sets the expected answer of each question, for built-in rewards and metrics: the column {@code answer}. */
    public EvaluationBuilder<T> expected(Function<? super T, ?> answer) { return column("answer", answer); }

    /** Adds a column to the questions, for built-in rewards or {@code groupBy}. */
    public EvaluationBuilder<T> column(String name, Function<? super T, ?> value) {
        inputs.column(name, value);
        return this;
    }

    /** Puts earlier turns, such as a system message, before each question. */
    public EvaluationBuilder<T> history(Function<? super T, List<Message>> turns) {
        inputs.history(turns);
        return this;
    }

    /** Adds built-in rewards or plug-ins by name, with options and weights: {@code "numeric_match"}. */
    @Override public EvaluationBuilder<T> reward(String... selections) {
        inputs.add("reward", List.of(selections));
        return this;
    }

    /** Adds a guideline that the rater checks. One that begins with "Never" or "Always" is hard. */
    public EvaluationBuilder<T> guideline(String sentence) {
        inputs.guidelines.add(sentence);
        return this;
    }

    /** Adds a guideline that an answer keeps if the function returns true. */
    public EvaluationBuilder<T> guideline(String sentence, Predicate<Completion> kept) {
        inputs.guideline(sentence, kept);
        return this;
    }

    /** Adds a score of your own. */
    public EvaluationBuilder<T> check(String name, RowReward<? super T> check) {
        checks.add(inputs.<T>reward(name, 1, check));
        return this;
    }

    /**
     * Evaluates, writes the answers and a report to {@code out}, and waits for the result.
     *
     * @throws dev.hone.config.ConfigException with all invalid and missing values
     * @throws dev.hone.text.DataException for an unusable row, with its number
     * @throws dev.hone.eval.GateException if a score is below {@code minScore}, or worse with {@code failIfWorse}
     */
    public Evaluation.Result run() { return BuilderNames.in(getClass(), this::evaluate); }

    /** Like {@link #run}, with the results as a type of this package. */
    public Evaluated results() { return new Evaluated(run()); }

    private Evaluation.Result evaluate() {
        Config config = Methods.reader(Evaluate.SETTINGS).bind(inputs.settings(), "Java program");
        inputs.followModel(config.get(ModelSettings.class).model());
        Inputs.Files files = inputs.write(config.get(ComparisonSettings.class).out());
        Map<String, Object> settings = inputs.settings(files);
        List<NamedReward> all = new ArrayList<>(checks.stream().map(check -> check.to(files)).toList());
        if (inputs.isTyped()) { all.addFirst(NamedReward.of("accuracy", new FieldMatch("answer", true))); }
        if (all.isEmpty() && SCORERS.stream().noneMatch(config.origins()::containsKey)) {
            settings.put("reward", "exact_match");
        }
        Evaluate evaluate = new Evaluate(settings, all);
        Worker<Evaluation.Result> worker = new Worker<>("hone-evaluation",
                () -> inputs.guidelines.during(() -> evaluate.run(Log.NOTICES)));
        Evaluation.Result result = worker.start().await(worker::interrupt);
        files.removeEarlier();
        return result;
    }
}
