package dev.hone.eval;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.Internal;
import dev.hone.config.io.Notice;
import dev.hone.eval.judge.JudgeSettings;
import dev.hone.eval.judge.PairJudge;
import dev.hone.hub.Hub;
import dev.hone.model.GgufFolder;
import dev.hone.reward.FatalRewardException;
import dev.hone.reward.NamedReward;
import dev.hone.reward.References;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.Score;
import dev.hone.reward.answer.AnswerGrader;
import dev.hone.reward.answer.FieldAccuracy;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.judge.chat.AnswerPair;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.metric.Diversity;
import dev.hone.reward.metric.SetMetric;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.reward.rule.AnswerRules;
import dev.hone.tensor.Engine;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.data.PromptText;
import dev.hone.train.loop.Evaluator;
import dev.hone.train.loop.ModelEvaluation;
import dev.hone.train.loop.Resources;
import dev.hone.train.offline.RewardQuality.Interval;
import dev.hone.train.report.Advice;
import dev.hone.train.report.GuidelineReport;
import dev.hone.train.report.Metric;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.WarningLog;
import dev.hone.train.settings.ComparisonSettings;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RewardSettings;
import dev.hone.train.verdict.BlindRating;
import dev.hone.train.verdict.Difference;
import dev.hone.train.verdict.Findings;
import dev.hone.train.verdict.GuidelineTable;
import dev.hone.train.verdict.Witness;

/**
 * Evaluates a model: generates answers to questions and scores them with rules, text metrics, reward models, services
 * or Java checks. Optionally compares the scores with another model or an earlier evaluation.
 */
public final class Evaluation {
    static final String REWARD_MODEL = "model";
    static final String TOTAL = "reward";
    private static final String JUDGE = "judge";

    private final ModelSettings model;
    private final DataSettings data;
    private final RewardSettings rewards;
    private final ComparisonSettings comparison;
    private final EvaluationSettings settings;
    private final JudgeSettings judge;
    private final List<RewardRules.Chosen> chosen;
    private final List<RewardRules.Chosen> costs;
    private final List<NamedReward> given;
    private final Map<String, Decoding> decodings;
    private final List<NamedMetric> textMetrics;
    /** The names of the checks with a negative weight, and of the cost. */
    private final Set<String> penalties = new HashSet<>();
    /** The names of the checks with the weight 0, whose changes are neither better nor worse. */
    private final Set<String> unweighted = new HashSet<>();
    /** The name of the judge's win rate, which differs from that of the reward {@code judge}. */
    private final String judgeScore;
    /** The meaning of the checks' sum in the verdict. */
    private final Metric task;
    /** Whether {@link #withScore} must still choose a score. */
    private final boolean unscored;

    /**
     * @param given checks in Java
     * @throws dev.hone.config.ConfigException for invalid settings, before any file is read
     */
    public Evaluation(ModelSettings model, DataSettings data, RewardSettings rewards, ComparisonSettings comparison,
            EvaluationSettings settings, JudgeSettings judge, List<NamedReward> given) {
        this(model, data, rewards, comparison, settings, judge, given, given.isEmpty() && rewards.chosen().isEmpty()
                ? DefaultScore.ofClassifier(model.model())
                : Optional.empty());
    }

    private Evaluation(ModelSettings model, DataSettings data, RewardSettings rewards, ComparisonSettings comparison,
            EvaluationSettings settings, JudgeSettings judge, List<NamedReward> checks, Optional<DefaultScore> usual) {
        this.model = model;
        boolean named = !settings.answerField().equals(ExpectedAnswer.FACT) && !settings.answerField().isEmpty();
        this.data = named ? data.withCompletionField(settings.answerField()) : data;
        this.rewards = rewards;
        this.comparison = comparison;
        this.settings = settings;
        this.judge = judge;
        this.chosen = rewards.chosen();
        this.costs = RewardSettings.chosen(settings.costModel(), settings.cost());
        this.given = usual.map(score -> List.of(score.check())).orElse(List.copyOf(checks));
        this.task = usual.map(DefaultScore::metric)
                .orElse(rewards.guidelines().isPresent() && chosen.size() + given.size() == 1
                        ? Metric.KEPT
                        : Metric.REWARD);
        settings.schema(); // refuses an unusable schema before a model opens
        this.decodings = Decoding.parse(settings.decodings());
        boolean judged = judge.judge().isPresent() || !judge.judgeUrl().isEmpty();
        boolean onlyChecks = settings.allMetrics().isEmpty() && !judged;
        this.unscored = onlyChecks && chosen.isEmpty() && given.isEmpty();
        if (onlyChecks && !unscored) { rewards.require(given); }
        Set<String> names = new TreeSet<>();
        Stream.concat(chosen.stream().map(each -> Map.entry(each.name(), each.weight())),
                given.stream().map(each -> Map.entry(each.name(), each.weight())))
                .forEach(check -> {
                    names.add(check.getKey());
                    if (check.getValue() <= 0) { (check.getValue() < 0 ? penalties : unweighted).add(check.getKey()); }
                });
        boolean checked = !names.isEmpty();
        if (!costs.isEmpty()) { penalties.add(Arena.COST); }
        boolean unique = names.size() == chosen.size() + given.size()
                && (costs.isEmpty() || !names.contains(Arena.COST))
                && (!names.contains(TOTAL) || names.size() == 1 && penalties.isEmpty());
        this.textMetrics = settings.allMetrics().stream().map(metric -> metric.apartFrom(names)).toList();
        this.judgeScore = names.contains(JUDGE) ? "pair_judge" : JUDGE;
        textMetrics.forEach(each -> names.add(each.key()));
        if (judged) { names.add(judgeScore); }
        if (checked || names.size() == 1) { names.add(TOTAL); }
        boolean compares = comparison.before().isPresent() || settings.earlier().isPresent();
        new Checks().require(data.evalData().isEmpty() && data.evalSplit() == 0,
                data.evalData().isEmpty() ? "eval_split" : "eval_data",
                data.evalData().isEmpty() ? data.evalSplit() : data.evalData(), "nothing",
                "Give the prompts as data.")
                .require(!named || Set.of("", settings.answerField()).contains(data.completionField()), "answer_field",
                        settings.answerField(), "no value together with completion_field",
                        "Both name the column with the expected answer.")
                .require(unique, "reward", "two scores with one name", "a different name for each check",
                        "Rename one with as=NAME. The sum is called reward, and the cost is called cost.")
                .require(costs.size() < 2, "cost", settings.cost(), "one cost function, or cost_model")
                .require(costs.isEmpty() || checked, "reward", "nothing", "a reward or reward_model",
                        "Costs are reported next to a reward.")
                .require(rewards.gateData().isEmpty(), "gate_data", rewards.gateData(), "nothing",
                        "hone gate checks a reward model.")
                .require(comparison.before().isEmpty() || settings.earlier().isEmpty(), "earlier", settings.earlier(),
                        "no value together with before", "Compare with one of them at a time.")
                .require(compares || !settings.failIfWorse(), "fail_if_worse", true, "before or earlier",
                        "fail_if_worse needs another model or an earlier evaluation to compare with.")
                .require(compares || !judged, JUDGE, judge.label(), "before or earlier",
                        "A judge compares the answers of two models.")
                .require(unscored || names.containsAll(settings.limits().keySet()), "min_score", settings.minScore(),
                        "scores of this evaluation: " + String.join(", ", names))
                .done();
    }

    /** @param config has the {@link Evaluate#SETTINGS} */
    @Internal
    public static Evaluation of(Config config, List<NamedReward> given) {
        return new Evaluation(config.get(ModelSettings.class), config.get(DataSettings.class),
                config.get(RewardSettings.class),
                config.get(ComparisonSettings.class), config.get(EvaluationSettings.class),
                config.get(JudgeSettings.class), given);
    }

    /** If the settings name no score, this reads the questions and chooses one. */
    @Internal
    public Evaluation withScore() {
        return unscored
                ? new Evaluation(model, data, rewards, comparison, settings, judge, List.of(),
                        Optional.of(DefaultScore.ofAnswers(model.model(), data)))
                : this;
    }

    /**
     * The result of an evaluation.
     *
     * @param answers in the order of the questions
     * @param expected answers of each question; empty if its row has no answer
     * @param others answers to the same questions from another model or an earlier evaluation
     * @param scores of each check and text metric
     * @param findings problems with questions and answers that affect the scores
     * @param after metrics of the model's answers, under the names of training
     * @param before metrics of the other model; empty without one
     * @param wins win rate of the model against the other one
     * @param decodings answers of each further decoding, by its name
     * @param verdict of the comparison; empty without another model or an earlier evaluation
     */
    public record Result(List<Answer> answers, List<List<String>> expected, List<Optional<Answer>> others,
            List<ScoreSummary> scores, List<Finding> findings, Map<String, Double> after, Map<String, Double> before,
            Optional<Wins> wins, Map<String, List<Answer>> decodings, Optional<RunVerdict> verdict) {
        /** Returns the main metrics by name. */
        public Map<String, Double> numbers() {
            Map<String, Double> numbers = new LinkedHashMap<>();
            after.forEach((name, value) -> {
                if (name.startsWith(TOTAL) && !name.contains("std")) {
                    Optional.ofNullable(before.get(name)).ifPresent(old -> numbers.put(name + "_before", old));
                    numbers.put(name, value);
                }
            });
            scores.stream().filter(score -> !score.settings().isEmpty())
                    .forEach(score -> numbers.put(score.name(), score.value()));
            wins.ifPresent(each -> numbers.put("win_rate", each.rate()));
            return numbers;
        }

        private Result with(List<Answer> judged, Stream<ScoreSummary> more) {
            return new Result(judged, expected, others, Stream.concat(scores.stream(), more).toList(), findings, after,
                    before, wins, decodings, verdict);
        }

        /** The verdict's estimate of the needed rows replaces that of the main score, so that there is only one. */
        private Result with(Findings found, Verdict written) {
            OptionalLong needed = found.task().difference().stream().filter(_ -> found.task().doubt().isPresent())
                    .mapToLong(Difference::rowsNeeded).findAny();
            return new Result(answers, expected, others,
                    scores.stream().map(score -> score.equals(total()) ? score.needing(needed) : score).toList(),
                    findings, after, before, wins, decodings, Optional.of(written.published()));
        }

        /** The sum of all checks, or the first score if there are fewer than two checks. */
        ScoreSummary total() {
            return scores.stream().filter(score -> score.name().equals(TOTAL)).findFirst().orElse(scores.getFirst());
        }

        /** The comparison by reward and cost; empty without a cost or without another model. */
        public Optional<Arena> arena() { return Arena.of(answers, others); }

        /** The verdict in one sentence, or the main score if there is nothing to compare with. */
        public String headline() {
            return verdict.map(RunVerdict::headline).orElseGet(() -> total().judged() == 0
                    ? "No question has a score"
                    : "Result: " + total().name() + " is " + ScoreSummary.number(total().value()));
        }

        /** The name for the rows of the data. */
        String rows() { return isOfClassifier() ? "rows" : "questions"; }

        boolean hasFields() {
            return isOfClassifier() || scores.stream().anyMatch(score -> score.name().matches("accuracy|field_match"));
        }

        /** Whether a classifier has answered rows with known classes. */
        @Internal
        public boolean isOfClassifier() { return after.containsKey("calibration_error"); }

        /** The accuracy of each field of the answers, with the confusions. Questions without an expected answer are left out. */
        public FieldAccuracy fields() {
            int[] known = IntStream.range(0, answers.size()).filter(i -> !expected.get(i).isEmpty()).toArray();
            return FieldAccuracy.of(IntStream.of(known).mapToObj(i -> expected.get(i).getFirst()).toList(),
                    IntStream.of(known).mapToObj(i -> answers.get(i).finalAnswer()).toList());
        }

        /** The scores for a terminal, and the {@link #fields} if the answers are classes or are scored by them. */
        @Internal
        public List<String> lines() {
            List<String> lines = new ArrayList<>(); // for a classifier, only the verdict has the number of needed rows
            scores.forEach(score -> lines.addAll(score.lines(rows(), !isOfClassifier())));
            if (!hasFields()) { return lines; }
            for (String name : List.of("calibration_error", "micro_f1", "answered_share", "answered_accuracy")) {
                Optional.ofNullable(after.get(name))
                        .ifPresent(value -> lines.add(name.replace('_', ' ') + " " + ScoreSummary.number(value)));
            }
            lines.addAll(fields().lines());
            return lines;
        }

        /** Returns the score of a check or text metric. */
        public ScoreSummary score(String name) {
            return scores.stream().filter(score -> score.name().equals(name)).findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("no score " + name + ": there are "
                            + scores.stream().map(ScoreSummary::name).collect(Collectors.joining(", "))));
        }
    }

    /**
     * The win rate of the model over all questions: the answer with the higher score wins.
     *
     * @param by the deciding reward: the reward model if there is one, otherwise the sum of all rewards
     * @param rate share of wins, plus half of the ties
     * @param interval of the rate, 95 %
     * @param ties share of equal scores
     * @param pairs number of compared pairs
     */
    public record Wins(String by, double rate, Interval interval, double ties, int pairs) {}

    /**
     * Runs the evaluation and writes {@code evaluation.json}, {@code answers.jsonl} and {@code report.html}.
     *
     * @param notes receives progress messages
     * @throws GateException if a score is below its limit, after the results are written
     */
    public Result run(Consumer<String> notes) {
        OutFolder.keepPrivate(comparison.out(), data.data());
        try (OutFolder _ = OutFolder.claim(comparison.out(), notes, OutFiles.EVALUATION)) {
            return WarningLog.during(comparison.out(), notes, withScore()::evaluate);
        }
    }

    private Result evaluate(Consumer<String> notes) {
        if (model.threads() > 0) { Engine.threads(model.threads()); }
        Optional<List<StoredAnswer>> earlier = settings.earlier().map(EvaluationFiles::read);
        List<AutoCloseable> owned = new ArrayList<>();
        try {
            Judges judges = Judges.in(comparison.out(), notes);
            Optional<PairJudge> pairJudge = PairJudge.open(judge, judges, owned);
            List<NamedReward> checks = checks(judges, owned);
            Responder responder = responder(checks);
            Optional<Responder.Answered> before = comparison.before()
                    .map(each -> responder.answered(each, Map.of(), notes).main());
            Responder.Decoded now = responder.answered(model.model(), decodings, notes);
            List<Question> questions = now.main().questions();
            Result compared = result(now, before, earlier.map(stored -> responder.rescored(stored, now.main())));
            Optional<GuidelineTable> table = KeepsAll.table(checks, compared, questions,
                    answer -> Objects.requireNonNull(responder.inputs().get(answer)));
            GuidelineReport guidelines = table.map(GuidelineTable::report).orElse(GuidelineReport.NONE);
            Result scored = grouped(pairJudge.map(each -> judged(each, compared, questions)).orElse(compared),
                    questions);
            Findings checked = EvaluationVerdict.of(scored, questions, judgeScore, task,
                    Witness.knows(chosen.stream().filter(each -> each.weight() != 0).toList(), model.model()),
                    isFirstMetricLower()).and(table.stream().flatMap(GuidelineTable::checks));
            Optional<BlindRating> rating = comparison.before()
                    .map(other -> new BlindRating(comparison.out(), model.model(), other));
            Findings found = rating.map(each -> each.settle(checked)).orElse(checked);
            Verdict verdict = found.written(rating.filter(_ -> found.awaitsRating())
                    .map(each -> each.ask(questions.stream().map(question -> question.prompt().prompt().messages()),
                            data.chatTemplate(), ""))
                    .orElse(Advice.NONE));
            Result result = before.isPresent() || earlier.isPresent() ? scored.with(found, verdict) : scored;
            warn(result.findings(), notes);
            Optional<String> other = comparison.before().or(settings::earlier).map(path -> Hub.named(path.toString()));
            EvaluationFiles.write(comparison.out(), result, now.main(), Hub.named(model.model().toString()), other);
            if (other.isPresent() || RunVerdict.read(comparison.out()).isPresent()) { verdict.write(comparison.out()); }
            EvaluationReport.page(result, name(model.model()),
                    comparison.before().or(settings::earlier).map(Evaluation::name), other.map(_ -> verdict),
                    guidelines)
                    .write(comparison.out().resolve("report.html"));
            guidelines.write(comparison.out());
            guidelines.lines().forEach(notes);
            return result;
        } catch (FatalRewardException failure) {
            if (comparison.before().isPresent() || earlier.isPresent()) {
                Verdict.ofFailedJudge(failure).write(comparison.out());
            }
            throw failure;
        } finally {
            Resources.close(owned);
        }
    }

    private static void warn(List<Finding> findings, Consumer<String> notes) {
        findings.forEach(finding -> Notice.warning("evaluation", finding.toString()).sendTo(notes));
    }

    /** Opens the rewards, and the cost with the weight 0. */
    private List<NamedReward> checks(Judges judges, List<AutoCloseable> owned) {
        List<NamedReward> checks = new ArrayList<>();
        chosen.forEach(each -> checks.add(judges.openChecked(each, owned)));
        checks.addAll(given);
        costs.forEach(each -> checks.add(new NamedReward(Arena.COST, judges.openChecked(each, owned).function(), 0)));
        return checks.stream().map(Evaluation::strict).toList();
    }

    /** An answer that cannot be read is wrong, or it would hide the loss of right answers. Guidelines count only together. */
    private static NamedReward strict(NamedReward check) {
        if (check.function() instanceof GuidelineReward guidelines) {
            return new NamedReward(check.name(), new KeepsAll(guidelines), check.weight());
        }
        if (!(check.function() instanceof AnswerRules.NumericMatch rule)) { return check; }
        RewardFunction function = input -> {
            Score score = rule.score(input);
            return score.equals(Score.unusable(AnswerGrader.UNREADABLE)) ? Score.of(0) : score;
        };
        return new NamedReward(check.name(), function, check.weight());
    }

    private Responder responder(List<NamedReward> checks) {
        return new Responder(model, data, comparison,
                checks.isEmpty() ? Optional.empty() : Optional.of(rewards.rewards(checks)), settings,
                new IdentityHashMap<>());
    }

    /** Adds the verdicts of a judge. */
    private Result judged(PairJudge by, Result result, List<Question> questions) {
        int[] both = IntStream.range(0, questions.size()).filter(i -> result.others().get(i).isPresent()).toArray();
        PairJudge.Result found = by.compare(Arrays.stream(both).mapToObj(i -> new AnswerPair(
                questions.get(i).dialogue(), result.answers().get(i).finalAnswer(),
                result.others().get(i).orElseThrow().finalAnswer(),
                by.reference(questions.get(i).facts(), result.expected().get(i)))).toList());
        Copies copies = Copies.among(Arrays.stream(both).mapToObj(questions::get).toList());
        ScoreSummary score = ScoreSummary.of(judgeScore, found.scores(), List.of(), copies).with(by.describe(found));
        List<Answer> answers = new ArrayList<>(result.answers());
        for (int k = 0; k < both.length; k++) {
            answers.set(both[k], answers.get(both[k]).with(judgeScore, found.scores().get(k)));
        }
        return result.with(answers, Stream.of(score));
    }

    /** Adds the scores of each group of questions, under names such as {@code judge/privacy}. */
    private Result grouped(Result result, List<Question> questions) {
        if (settings.groupBy().isEmpty()) { return result; }
        Map<String, List<Integer>> groups = Question.groups(questions, settings.groupBy());
        Set<String> names = new LinkedHashSet<>();
        result.answers().forEach(answer -> names.addAll(answer.scores().keySet()));
        List<ScoreSummary> scores = new ArrayList<>();
        for (String name : names) {
            groups.forEach((group, rows) -> scores.add(summary(name, rows.stream().map(result.answers()::get).toList(),
                    rows.stream().map(result.others()::get).toList(),
                    Copies.among(rows.stream().map(questions::get).toList()))
                    .named(name + "/" + group)));
        }
        return result.with(result.answers(), scores.stream());
    }

    /**
     * Creates an evaluator for training. It reports the means of the checks and the text metrics as {@code eval_NAME};
     * {@code metric_for_best_model} can name one. Resources of the checks, such as reward models, remain open until the
     * program ends.
     *
     * @param notes receives warnings about the questions
     */
    Evaluator evaluator(Consumer<String> notes) {
        return (policy, reading) -> {
            List<AutoCloseable> opened = new ArrayList<>();
            Judges judges = Judges.in(comparison.out(), notes);
            Optional<PairJudge> pairJudge = PairJudge.open(judge, judges, opened);
            List<NamedReward> checks = checks(judges, opened);
            Responder responder = responder(checks);
            Responder.Asked asked = responder.asked(model.model(), notes);
            warn(findings(asked.questions(), asked.text()), notes);
            List<Optional<Answer>> others = Collections.nCopies(asked.questions().size(), Optional.empty());
            Optional<List<Optional<Answer>>> opponent = comparison.before().filter(_ -> pairJudge.isPresent())
                    .map(folder -> responder(List.of()).answered(folder, Map.of(), notes).main().answers().stream()
                            .map(Optional::of).toList());
            AtomicBoolean first = new AtomicBoolean(true);
            return () -> {
                Responder.Answered answered = responder.answered(policy, asked);
                if (first.getAndSet(false)) { warn(unanswered(answered), notes); }
                List<ScoreSummary> scores = new ArrayList<>(scores(answered, others));
                opponent.ifPresent(answers -> scores.add(winRate(pairJudge.orElseThrow(), answered, answers)));
                opened.forEach(each -> { if (each instanceof JudgeReward chat) { chat.reportUsage(); } });
                Map<String, Double> metrics = new LinkedHashMap<>();
                scores.stream().filter(score -> Double.isFinite(score.value()))
                        .forEach(score -> metrics.put("eval_" + score.name(), score.value()));
                metrics.put("eval_questions_without_score", (double) scores.stream()
                        .mapToInt(score -> score.questions() - score.judged()).max().orElse(0));
                return new ModelEvaluation.Result(loss(scores, checks.size()), metrics);
            };
        };
    }

    private ScoreSummary winRate(PairJudge by, Responder.Answered now, List<Optional<Answer>> others) {
        return judged(by, new Result(now.answers(), now.questions().stream().map(Question::expected).toList(), others,
                List.of(), List.of(), Map.of(), Map.of(), Optional.empty(), Map.of(), Optional.empty()),
                now.questions())
                .score(judgeScore).named("win_rate");
    }

    /** Returns the negated sum of the checks; without checks the first text metric, or else the win rate. */
    private double loss(List<ScoreSummary> scores, int checks) {
        if (checks == 0) {
            double first = scores.getFirst().value();
            return isFirstMetricLower() ? first : -first;
        }
        return -scores.get(hasSum(checks) ? checks : 0).atLeast(); // the checks are followed by their sum
    }

    private boolean isFirstMetricLower() { return textMetrics.stream().limit(1).anyMatch(NamedMetric::lowerIsBetter); }

    /** Whether the weighted sum is a separate score. */
    private boolean hasSum(int checks) { return checks > 1 || !penalties.isEmpty(); }

    /** Returns the hub name of a cached model, otherwise its folder or its GGUF file. */
    static String name(Path folder) {
        Path source = GgufFolder.weights(folder).orElse(folder);
        return Hub.nameOf(source).map(found -> found.toString().replaceFirst("@[^:]*", ""))
                .orElse(source.toString().replaceFirst("@[0-9a-f]{40}$", ""));
    }

    private Result result(Responder.Decoded decoded, Optional<Responder.Answered> before,
            Optional<List<Optional<Answer>>> earlier) {
        Responder.Answered now = decoded.main();
        List<Question> questions = now.questions();
        List<Optional<Answer>> others = IntStream.range(0, questions.size()).mapToObj(i -> before
                .map(each -> each.answers().get(i))
                .or(() -> earlier.flatMap(all -> all.get(i))))
                .toList();
        boolean compares = before.isPresent() || earlier.isPresent();
        List<Finding> findings = new ArrayList<>(unanswered(now));
        findings.addAll(findings(questions, now.text()));
        findings.addAll(now.findings(comparison.maxCompletionLength()));
        findings.addAll(ScoreFindings.of(questions, now.answers(), others,
                textMetrics.stream().anyMatch(metric -> metric.key().equals("exact_match"))));
        if (compares) { findings.addAll(now.unpaired(others)); }
        List<ScoreSummary> scores = new ArrayList<>(scores(now, others));
        Map<String, Double> metrics = metrics(now);
        Map<String, List<Answer>> further = new LinkedHashMap<>();
        decoded.further().forEach((decoding, answered) -> {
            scores(answered, Collections.nCopies(questions.size(), Optional.empty()))
                    .forEach(score -> scores.add(score.named(score.name() + "@" + decoding)));
            metrics(answered).forEach((name, value) -> metrics.put(name + "@" + decoding, value));
            further.put(decoding, answered.answers());
        });
        return new Result(now.answers(), questions.stream().map(Question::expected).toList(), others,
                List.copyOf(scores), List.copyOf(findings), metrics,
                before.map(this::metrics).orElse(Map.of()),
                compares
                        ? EvaluationVerdict.wins(rewards.rewardModel().isPresent() && !penalties.contains(REWARD_MODEL)
                                ? REWARD_MODEL
                                : TOTAL, now.answers(), others, Copies.among(questions))
                        : Optional.empty(),
                further,
                Optional.empty());
    }

    /** Summarises a check. A penalty is better if it falls, and a gain does not count if many answers lost their score. */
    private ScoreSummary summary(String name, List<Answer> answers, List<Optional<Answer>> others, Copies copies) {
        ScoreSummary score = ScoreSummary.of(name, scores(answers, name),
                others.stream().map(other -> other.map(answer -> answer.score(name))).toList(), copies);
        if (unweighted.contains(name)) { return score.undirected(); }
        ScoreSummary directed = penalties.contains(name) ? score.lowerIsBetter() : score;
        return Regressions.losesScores(name, answers, others) ? directed.withoutGain() : directed;
    }

    private List<Finding> findings(List<Question> questions, PromptText text) {
        boolean compared = !rewards.reward().isEmpty() || !given.isEmpty() || !textMetrics.isEmpty();
        return QuestionReport.of(questions, text, data,
                compared ? comparison.maxCompletionLength() : Integer.MAX_VALUE, settings.trainData());
    }

    /** Finds the questions without an expected answer, if a text metric or a check needed one. */
    private List<Finding> unanswered(Responder.Answered now) {
        Score missing = References.missing(ExpectedAnswer.FACT);
        return Finding.of("questions without an expected answer",
                now.places(i -> now.questions().get(i).expected().isEmpty()
                        && (!textMetrics.isEmpty() || now.answers().get(i).scores().containsValue(missing))));
    }

    private List<ScoreSummary> scores(Responder.Answered now, List<Optional<Answer>> others) {
        List<ScoreSummary> scores = new ArrayList<>();
        Set<String> names = new LinkedHashSet<>();
        now.answers().forEach(answer -> names.addAll(answer.scores().keySet()));
        if (hasSum(names.size())) { names.add(TOTAL); }
        Copies copies = Copies.among(now.questions());
        names.forEach(name -> scores.add(summary(name, now.answers(), others, copies)));
        textMetrics.forEach(metric -> scores.add(score(metric, now, others, copies)));
        return List.copyOf(scores);
    }

    private Map<String, Double> metrics(Responder.Answered answered) {
        Map<String, Double> metrics = new LinkedHashMap<>(answered.metrics());
        if (settings.diversity()) {
            Diversity.of(answered.answers().stream().map(Answer::finalAnswer).toList(), true)
                    .forEach((name, value) -> metrics.put("diversity/" + name, value));
        }
        return metrics;
    }

    private static List<Score> scores(List<Answer> answers, String name) {
        return answers.stream().map(answer -> answer.score(name)).toList();
    }

    /** Computes a text metric of the whole set. Questions without an expected answer are excluded and counted. */
    private ScoreSummary score(NamedMetric kind, Responder.Answered now, List<Optional<Answer>> others, Copies copies) {
        List<List<String>> expected = now.questions().stream().map(Question::expected).toList();
        List<List<String>> references = expected.stream().filter(each -> !each.isEmpty()).toList();
        SetMetric metric = kind.maker().apply(references);
        int[] sizes = references.stream().mapToInt(List::size).distinct().toArray();
        ScoreSummary score = ScoreSummary.ofSet(kind.key(), metric,
                NamedMetric.counts(metric, now.answers().stream().map(Optional::of).toList(), expected),
                NamedMetric.counts(metric, others, expected), copies,
                "the row has no " + settings.answerField() + " to compare with",
                comparison.seed()).with(metric.signature(sizes.length == 1 ? sizes[0] : 0));
        return kind.lowerIsBetter() ? score.lowerIsBetter() : score;
    }

    /**
     * Checks the scores against the limits in the settings.
     *
     * @throws GateException with all scores that miss their limits
     */
    public void require(Result result) {
        for (RewardRules.Chosen check : chosen) {
            if (Judges.judge(check).isPresent() && result.score(check.name()).judged() == 0) {
                throw new JudgeException("scored no answer", result.score(check.name()).missing());
            }
        }
        List<String> faults = Regressions.faults(result, settings, textMetrics, judgeScore, unweighted);
        if (!faults.isEmpty()) {
            throw new GateException("the evaluation failed: " + String.join("; ", faults) + ". See "
                    + comparison.out().resolve("report.html"));
        }
    }
}
