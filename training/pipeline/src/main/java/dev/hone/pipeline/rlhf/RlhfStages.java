package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.config.YamlFile.Section;
import dev.hone.config.io.Notice;
import dev.hone.objective.registry.Objectives;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelineFile;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.rater.RatingStage;
import dev.hone.pipeline.rlhf.RlhfSettings.Method;
import dev.hone.pipeline.rlhf.StageDraft.Model;
import dev.hone.pipeline.rlhf.StageDraft.Planning;
import dev.hone.pipeline.stage.Gate;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.pipeline.teach.TeachSettings;
import dev.hone.pipeline.teach.TeachStage;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.train.choice.RlhfChoice;
import dev.hone.train.choice.RlhfStage;
import dev.hone.train.choice.TimeBudget;
import dev.hone.train.task.Task;

/**
 * The stages of RLHF: SFT, one or more rounds, and the comparison that chooses the result. A round has ratings, a reward
 * model, its test, and reinforcement learning. {@link RlhfChoice} has their chosen settings.
 *
 * @param overrides the job's flags
 * @param planning chooses the settings anew. Without it, the stages get those of the job, and no file is read.
 */
record RlhfStages(RlhfJob job, Overrides overrides, Optional<Planning> planning) {
    static final String DEMONSTRATIONS = "demonstrations";
    static final String SFT = "sft";
    static final String RATE = "rate";
    static final String IMITATE = "imitate";
    static final String REWARD = "reward";
    private static final String COST = "cost";
    static final String GATE = "gate";
    private static final String COMPARE = CompareStage.NAME;
    /** The keys with which all stages sample like the policy. */
    private static final List<String> SAMPLING = List.of("max_completion_length", "max_length", "chat_template",
            "chat_template_kwargs", "system_prompt");
    private static final List<String> TEMPLATE = List.of("chat_template", "chat_template_kwargs", "system_prompt");

    RlhfStages {
        if (job.chosen().quantised()) { overrides = overrides.with(RlhfChoice.settings(RlhfChoice.QUANTISATION)); }
    }

    /** The possible stages by name. */
    static Map<String, Stage> kinds(RlhfSettings settings, Method method) {
        Map<String, Stage> kinds = new LinkedHashMap<>();
        if (!settings.demonstrations().isEmpty()) { kinds.put(DEMONSTRATIONS, training(SFT)); }
        if (settings.teaches()) { kinds.put(TeachStage.NAME, new TeachStage()); }
        if (settings.hasSft()) { kinds.put(SFT, training(SFT)); }
        for (int round = 1; round <= Math.max(1, settings.ratingRounds()); round++) {
            if (settings.ratingRounds() > 0) { kinds.put(name(RATE, round), new RatingStage(Optional.empty())); }
            if (Rounds.mayImitate(settings, round)) { kinds.put(name(IMITATE, round), training(SFT)); }
            if (settings.trainsRewardModel()) { kinds.put(name(REWARD, round), training(REWARD)); }
            if (method.limitsCosts()) { kinds.put(COST, training(COST)); }
            if (settings.hasGate(!settings.preferences().isEmpty())) { kinds.put(name(GATE, round), new Gate()); }
            kinds.put(name(method.command(), round), training(method.command()));
        }
        kinds.put(COMPARE, new CompareStage(Optional.empty(), List.of()));
        return kinds;
    }

    /** @param ownTemplate whether the stage's model does not use the policy's chat template */
    private Section flags(String name, Stage kind, boolean ownTemplate) {
        List<String> unshared = new ArrayList<>(ownTemplate ? TEMPLATE : List.of());
        boolean tests = overrides.values(name, kind.reader(), List.of()).keys().contains("gate_data");
        if (kind instanceof TrainingStage && hasGate() && !tests) { unshared.add("gate_accuracy"); }
        Section given = overrides.values(name, kind.reader(), unshared);
        if (name.equals(SFT) && count(StageRows.PREFERRED) == 0 && !teaches()) {
            Section replaced = overrides.values(DEMONSTRATIONS, kind.reader(), unshared);
            for (String key : replaced.keys()) {
                if (!given.keys().contains(key)) { given = given.with(key, replaced, key); }
            }
        }
        return given.without(given.keys().stream().filter(key -> isUnchecked(name) && key.contains("verdict"))
                .toArray(String[]::new));
    }

    private static boolean isUnchecked(String stage) {
        return stage.equals(DEMONSTRATIONS) || stage.startsWith(IMITATE);
    }

    /** The first round has no number, so its stages stay finished if the user adds a round. */
    static String name(String stage, int round) { return round == 1 ? stage : stage + "-" + round; }

    private RlhfSettings named() { return job.settings(); }

    private RlhfSettings local() { return planning.map(Planning::local).orElse(named()); }

    private Consumer<String> notes() { return planning.map(Planning::notes).orElse(_ -> {}); }

    private int count(String rows) { return job.rows().count(rows); }

    private int rounds() { return job.rows().obstacle().isPresent() ? 0 : Math.max(1, named().ratingRounds()); }

    private boolean hasSft() {
        return teaches() || named().hasSft() && count(StageRows.DEMONSTRATIONS) + count(StageRows.PREFERRED) > 0;
    }

    private boolean teaches() { return named().teaches() && rounds() > 0; }

    private boolean hasGate() {
        return named().hasGate(count(StageRows.PAIRS) + count(StageRows.heldOut(StageRows.PAIRS)) > 0);
    }

    private Model input() { return new Model(named().model().toString(), local().model()); }

    private Model afterSft() { return hasSft() ? input().trainedIn(SFT) : input(); }

    /** The policy of each round starts from this model, because a ruined policy seldom recovers. */
    private Model start(int round) {
        if (round == 0) { return afterSft(); }
        return imitates(round) ? afterSft().trainedIn(name(IMITATE, round)) : start(round - 1);
    }

    private boolean imitates(int round) {
        return job.rounds().imitated().contains(round) && Rounds.mayImitate(named(), round);
    }

    private Model rewardBase() {
        return named().rewardBase().filter(_ -> job.chosen().baseReplaced().isEmpty()).map(Path::toString)
                .or(job.chosen()::encoderName)
                .map(name -> new Model(name, local().rewardBase().orElse(Path.of(name))))
                .orElseGet(() -> start(named().imitates() ? 1 : 0));
    }

    private Optional<Model> rewardModel(int round) {
        return named().trainsRewardModel()
                ? Optional.of(rewardBase().trainedIn(name(REWARD, round)))
                : named().rewardModel().map(name -> new Model(name.toString(), local().rewardModel().orElseThrow()));
    }

    private Optional<Model> costModel() {
        return job.method().limitsCosts() ? Optional.of(rewardBase().trainedIn(COST)) : Optional.empty();
    }

    /** Without a source of rewards, only SFT runs. */
    List<StageDraft> all() {
        List<StageDraft> stages = new ArrayList<>(teaches() ? taught() : hasSft() ? sft(input()) : List.of());
        for (int round = 1; round <= rounds(); round++) { stages.addAll(round(round)); }
        if (rounds() > 0) { stages.add(compare(stages)); }
        // Each possible result must meet the model in service.
        planning.ifPresent(_ -> StageDraft.compareWithServed(
                stages.stream().filter(stage -> results().contains(stage.name())).toList(),
                Stream.of(local().preferences(), local().demonstrations(), local().prompts()).flatMap(List::stream)
                        .toList(),
                notes()));
        return stages;
    }

    /** The pipeline's file for {@link #all} stages. */
    PipelineFile.Content content(List<StageDraft> stages) {
        Map<String, Object> shared = Results.row("out", PipelineFile.FOLDER, PipelineFile.RESULT, results());
        overrides.take(TimeBudget.KEY).ifPresent(budget -> shared.put(TimeBudget.KEY, budget));
        return new PipelineFile.Content(shared, stages.stream().map(StageDraft::section).toList(), StageDraft.ORIGIN);
    }

    private List<StageDraft> round(int round) {
        List<StageDraft> stages = new ArrayList<>();
        if (named().ratingRounds() > 0) { stages.add(rate(round)); }
        if (imitates(round)) { stages.add(imitate(round)); }
        if (named().trainsRewardModel()) { stages.add(reward(round)); }
        if (round == 1 && job.method().limitsCosts()) { stages.add(scorer(stage(COST).data(StageRows.SAFETY))); }
        if (hasGate()) {
            stages.add(gate(round));
        } else if (named().rewardModel().isPresent()) {
            notes().accept("no gate tests the reward model: give pairs as --preferences for that");
        }
        stages.add(policy(round));
        // The rules can raise the policy's limits for long prompts.
        if (named().ratingRounds() > 0) { stages.getFirst().copy(SAMPLING, stages.getLast()); }
        return stages;
    }

    /** The stages whose model can be the result, the latest first. */
    private List<String> results() {
        List<String> names = new ArrayList<>(hasSft() ? List.of(SFT) : List.of());
        for (int round = 1; round <= rounds(); round++) {
            if (imitates(round)) { names.add(name(IMITATE, round)); }
            names.add(name(job.method().command(), round));
        }
        return names.reversed();
    }

    /** The preferred answers come after the demonstrations, because a model writes like the rows that it saw last. */
    private List<StageDraft> sft(Model base) {
        int demonstrations = count(StageRows.DEMONSTRATIONS);
        int preferred = count(StageRows.PREFERRED);
        RlhfStage role = new RlhfStage.Sft(demonstrations + preferred);
        if (demonstrations == 0) { return List.of(stage(SFT).model(base).data(StageRows.PREFERRED).choose(role)); }
        if (preferred == 0) { return List.of(stage(SFT).model(base).data(StageRows.DEMONSTRATIONS).choose(role)); }
        return List.of(stage(DEMONSTRATIONS).model(base).data(StageRows.DEMONSTRATIONS).choose(role),
                stage(SFT).model(base.trainedIn(DEMONSTRATIONS)).data(StageRows.PREFERRED).choose(role));
    }

    /** SFT learns the replies that keep the guidelines. Demonstrations come first, because they improve the model's own samples. */
    private List<StageDraft> taught() {
        List<StageDraft> stages = new ArrayList<>();
        int shown = count(StageRows.DEMONSTRATIONS);
        if (shown > 0) {
            stages.add(stage(DEMONSTRATIONS).model(input()).data(StageRows.DEMONSTRATIONS)
                    .choose(new RlhfStage.Sft(shown)));
        }
        Model student = shown > 0 ? input().trainedIn(DEMONSTRATIONS) : input();
        StageDraft teach = guided(sampling(TeachStage.NAME, StageRows.PROMPTS)).model(student)
                .maxCompletionLength(answerTokens());
        named().teacher()
                .ifPresent(name -> teach.model("teacher", new Model(name.toString(), local().teacher().orElseThrow())));
        if (!named().teacherUrl().isEmpty()) { teach.set("teacher_url", named().teacherUrl()); }
        if (!named().hasTeacher()) { teach.set(RlhfChoice.PRACTICE_TEMPERATURE); }
        stages.add(teach.complete());
        int replies = teach.settings(TeachSettings.class).prompts(count(StageRows.PROMPTS));
        StageDraft sft = stage(SFT).model(student).data(StageRows.PREFERRED);
        if (count(StageRows.heldOut(StageRows.PREFERRED)) == 0) { sft.set(RlhfChoice.NO_SPLIT); }
        stages.add(replies(sft, "data", replies).choose(new RlhfStage.Sft(replies + count(StageRows.PREFERRED))));
        return stages;
    }

    /** Adds the rows of the stage {@code teach} to a key. */
    private StageDraft replies(StageDraft stage, String key, int expected) {
        String reference = PipelinePlan.reference(TeachStage.NAME);
        return stage.addRows(key, reference, planning.map(each -> new ExpectedRatings(each.rows(), 0, answerTokens())
                .standIn(TeachStage.NAME + "-" + key, RatingStage.PREFERRED, expected)).orElse(Path.of(reference)));
    }

    private StageDraft guided(StageDraft stage) {
        Path file = named().guidelines().orElseThrow();
        stage.model("guidelines", new Model(file.toString(), file));
        return named().rater().isEmpty() ? stage : stage.set("rater", named().rater());
    }

    /** Later rounds pair the last policy with its start, because two samples of a collapsed policy would tie. */
    private StageDraft rate(int round) {
        StageDraft stage = sampling(name(RATE, round), StageRows.PROMPTS)
                .model(round == 1 ? afterSft() : afterSft().trainedIn(name(job.method().command(), round - 1)))
                .set("rater", named().rater()).set("ratings", named().answersPerRound())
                .maxCompletionLength(answerTokens());
        if (round > 1) { stage.model("rival", start(round - 1)); }
        int earlier = job.rounds().earlierRatings() + (round - 1) * named().answersPerRound();
        if (earlier > 0) { stage.set("earlier_ratings", earlier); }
        return stage.complete();
    }

    private int answerTokens() {
        return named().maxCompletionLength().orElseGet(() -> job.rows().longestAnswer() == 0
                ? RlhfChoice.ANSWER_TOKENS.count()
                : new RlhfStage.Policy(job.rows().longestAnswer(), OptionalInt.empty(), false).completionLength());
    }

    /** Adds a file of the rating stages in these rounds to a key. */
    private StageDraft rated(StageDraft stage, String key, String file, int first, int last) {
        for (int round = first; round <= Math.min(last, named().ratingRounds()); round++) {
            String rate = name(RATE, round);
            String reference = PipelinePlan.reference(file.equals(Stage.ROWS) ? rate : rate + "/" + file);
            stage.addRows(key, reference,
                    planning.map(each -> new ExpectedRatings(each.rows(), named().answersPerRound(),
                            answerTokens()).standIn(rate, file)).orElse(Path.of(reference)));
        }
        return stage;
    }

    private StageDraft imitate(int round) {
        StageDraft stage = stage(name(IMITATE, round)).model(start(round - 1)).set(RlhfChoice.NO_SPLIT);
        if (job.rows().plain()) { stage.plainText(); }
        return rated(stage, "data", RatingStage.PREFERRED, round, round)
                .choose(new RlhfStage.Sft(named().answersPerRound() / 2));
    }

    /** Each reward model starts from its base, and learns all pairs so far. */
    private StageDraft reward(int round) {
        StageDraft stage = stage(name(REWARD, round)).data(StageRows.PAIRS).data(StageRows.EARLIER);
        if (job.rows().plain() && named().ratingRounds() > 0 && !job.chosen().encoder()) { stage.plainText(); }
        rated(stage, "data", Stage.ROWS, 1, round);
        return scorer(rated(stage, "eval_data", RatingStage.HELD_OUT, 1, round));
    }

    private StageDraft scorer(StageDraft stage) {
        return stage.model(rewardBase()).choose(new RlhfStage.RewardModel());
    }

    private StageDraft gate(int round) {
        String heldOut = StageRows.heldOut(StageRows.PAIRS);
        // A few pairs are not divided. They can all test the user's model, because no stage trains it.
        boolean few = !named().trainsRewardModel() && count(heldOut) < Task.heldOutOf(Task.LEAST_PROMPTS);
        StageDraft stage = stage(name(GATE, round)).rewardModel(rewardModel(round).orElseThrow()).rows("data", heldOut);
        if (few) { stage.rows("data", StageRows.PAIRS); }
        rated(stage.rows("data", StageRows.heldOut(StageRows.EARLIER)), "data", RatingStage.HELD_OUT, 1, round);
        rated(stage, "policy_data", RatingStage.HELD_OUT, round, round);
        costModel().ifPresent(model -> stage.costModel(model).rows("safety_data", StageRows.heldOut(StageRows.SAFETY)));
        return stage.set(named().rater().isEmpty() ? RlhfChoice.FAIL_IF_LENGTH_SUFFICES : RlhfChoice.PASS_IF_DOUBTFUL)
                .complete();
    }

    private StageDraft policy(int round) {
        StageDraft stage = sampling(name(job.method().command(), round), StageRows.PROMPTS).model(start(round));
        rewardModel(round).ifPresent(stage::rewardModel);
        if (stage.gives("reward_model")) {
            Notice.warning("settings", stage.name() + " uses a reward model that no gate tests. Give --reward_model"
                    + " instead, which also replaces the stage reward").sendTo(notes());
        }
        stage.addRewards(named().rules());
        if (named().followsGuidelines()) { guided(stage); }
        if (named().raterRewards()) {
            stage.set("ratings_folder", String.join("/", PipelineFile.FOLDER, AnnotationFolder.ROUNDS, stage.name()));
        }
        // With safety labels, the reward model punishes refusals. Imitation keeps them.
        if (costModel().isPresent() || stage.hasPtxSettings()) { stage.rows("ptx_data", StageRows.PREFERRED); }
        costModel().ifPresent(model -> stage.costModel(model).thresholdFrom(name(GATE, round)));
        if (named().maxCompletionLength().isPresent() || job.rows().longestAnswer() == 0) {
            stage.maxCompletionLength(answerTokens());
        }
        if (!job.rows().plain()) { stage.verdictAnswers(StageRows.heldOut(StageRows.PREFERRED)); }
        return stage.choose(new RlhfStage.Policy(job.rows().longestAnswer(), RatingBudget.completions(named()),
                named().ratings().isPresent()));
    }

    /** The rater judges if there is one, and otherwise the rewards of the last policy. */
    private StageDraft compare(List<StageDraft> earlier) {
        StageDraft policy = earlier.getLast();
        StageDraft stage = sampling(COMPARE, StageRows.heldOut(StageRows.PROMPTS)).model(input()).copy(SAMPLING, policy)
                .models("candidates", results().reversed().stream().map(input()::trainedIn).toList());
        if (named().followsGuidelines()) {
            guided(teaches() ? replies(stage, CompareStage.DEMONSTRATIONS, 1) : stage);
        } else if (named().rater().isEmpty()) {
            stage.rewardModel(rewardModel(rounds()).orElseThrow())
                    .copy(List.of(REWARD, "reward_model", "reward_label", "reward_weights"), policy);
        } else {
            stage.set("rater", named().rater());
            rewardModel(rounds()).filter(_ -> !named().rater().equals(Rater.PEOPLE))
                    .ifPresent(model -> stage.rewardModel(model).set(RlhfChoice.BEST_OF));
        }
        // The comparison cannot repeat these checks of the policy for another length.
        if (costModel().isEmpty()
                && Stream.of("verdict_questions", "verdict_baseline").noneMatch(policy.section()::containsKey)) {
            stage.model("update_base", start(rounds())).set(RlhfChoice.UPDATE_LENGTHS);
        }
        if (policy.gives("outlier_penalty")) { stage.copy(List.of("outlier_penalty"), policy); }
        stage.copy(List.of("penalise_copies"), policy);
        costModel().ifPresent(stage::costModel);
        if (!job.rows().plain()) { stage.rows("verdict_answers", StageRows.heldOut(StageRows.PREFERRED)); }
        stage.rows("preferences", StageRows.PAIRS).rows("preferences", StageRows.EARLIER);
        rated(stage, "preferences", Stage.ROWS, 1, rounds()).complete();
        planning.filter(_ -> !named().rater().isEmpty() || named().followsGuidelines()).ifPresent(each -> RatingBudget
                .plan(each.local(), earlier, stage, stage.comparedModels(), each.rows(), answerTokens())
                .forEach(notice -> notice.sendTo(each.notes())));
        return stage;
    }

    /** A stage in which models answer prompts. */
    private StageDraft sampling(String name, String prompts) {
        StageDraft stage = stage(name).data(prompts).set(RlhfChoice.SKIP_LONG_PROMPTS);
        if (named().dividesPrompts()) { stage.set("prompt_field", "prompt"); } // no column may join it a second time
        if (job.rows().plain()) { stage.plainText(); }
        return stage;
    }

    private StageDraft stage(String name) {
        Stage kind = Objects.requireNonNull(kinds(named(), job.method()).get(name));
        // An encoder reads plain texts, and the gate uses the template that the reward model has saved.
        boolean ownTemplate = kind instanceof Gate
                || kind.makes() == Stage.Makes.REWARD_MODEL && job.chosen().encoder();
        StageDraft stage = new StageDraft(name, kind, this, flags(name, kind, ownTemplate));
        if (!ownTemplate && !named().chatTemplate().isEmpty()) { stage.set("chat_template", named().chatTemplate()); }
        if (isUnchecked(name)) { return stage.set(RlhfChoice.NO_VERDICT); }
        return rounds() > 0 && kind.makes() == Stage.Makes.POLICY ? stage.set(RlhfChoice.DEFERRED_VERDICT) : stage;
    }

    private static Stage training(String method) { return new TrainingStage(Objectives.find(method).orElseThrow()); }
}
