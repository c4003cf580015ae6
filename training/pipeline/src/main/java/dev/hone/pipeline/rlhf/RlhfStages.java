package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.objective.registry.Objectives;
import dev.hone.pipeline.rlhf.RlhfSettings.Method;
import dev.hone.pipeline.rlhf.StageDraft.Model;
import dev.hone.pipeline.stage.Gate;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.train.choice.RlhfStage;
import dev.hone.train.task.TaskReader;

/**
 * The stages of RLHF: SFT, a reward model, perhaps a cost model, their test, and reinforcement learning.
 * {@link RlhfStage} has the rules for their settings.
 *
 * @param named has the user's names of models
 * @param local has their folders
 */
record RlhfStages(RlhfSettings named, RlhfSettings local, RlhfData data, StageDraft.Common common) {
    static final String DEMONSTRATIONS = "demonstrations";
    private static final String SFT = "sft";
    private static final String REWARD = "reward";
    private static final String COST = "cost";
    private static final String GATE = "gate";

    /** The possible stages by name. */
    static Map<String, Stage> kinds(RlhfSettings settings, Method method) {
        Map<String, Stage> kinds = new LinkedHashMap<>();
        if (!settings.demonstrations().isEmpty()) { kinds.put(DEMONSTRATIONS, training(SFT)); }
        kinds.put(SFT, training(SFT));
        kinds.put(REWARD, training(REWARD));
        if (method.limitsCosts()) { kinds.put(COST, training(COST)); }
        kinds.put(GATE, new Gate());
        kinds.put(method.command(), training(method.command()));
        return kinds;
    }

    /** Without usable pairs, only SFT runs. */
    List<StageDraft> all() {
        Model base = new Model(named.model().toString(), local.model());
        List<StageDraft> stages = new ArrayList<>(sft(base));
        if (data.obstacle().isEmpty()) { stages.addAll(afterSft(base.trainedIn(SFT))); }
        // Each possible result must meet the model in service.
        StageDraft.compareWithServed(stages.stream().filter(stage -> results().contains(stage.name())).toList(),
                Stream.of(local.preferences(), local.demonstrations(), local.prompts()).flatMap(List::stream).toList());
        return stages;
    }

    private List<StageDraft> afterSft(Model sft) {
        Model rewardBase = named.rewardBase().map(name -> new Model(name.toString(), local.rewardBase().orElseThrow()))
                .orElse(sft);
        Model reward = rewardBase.trainedIn(REWARD);
        List<StageDraft> stages = new ArrayList<>(List.of(scorer(REWARD, StageRows.PAIRS, rewardBase)));
        Optional<Model> cost = Optional.of(rewardBase.trainedIn(COST)).filter(_ -> data.method().limitsCosts());
        if (cost.isPresent()) { stages.add(scorer(COST, StageRows.SAFETY, rewardBase)); }
        stages.addAll(List.of(gate(reward, cost), policy(sft, reward, cost)));
        return stages;
    }

    /** The result is the last model if it is better, and otherwise the SFT model. */
    List<String> results() {
        return data.obstacle().isEmpty() ? List.of(data.method().command(), SFT) : List.of(SFT);
    }

    /** The preferred answers come after the demonstrations, because a model writes like the rows that it saw last. */
    private List<StageDraft> sft(Model base) {
        int demonstrations = data.rows().count(StageRows.DEMONSTRATIONS);
        int preferred = data.rows().count(StageRows.PREFERRED);
        RlhfStage role = new RlhfStage.Sft(demonstrations + preferred);
        if (demonstrations == 0) { return List.of(stage(SFT).model(base).data(StageRows.PREFERRED).choose(role)); }
        if (preferred == 0) {
            return List
                    .of(stage(SFT).inPlaceOf(DEMONSTRATIONS).model(base).data(StageRows.DEMONSTRATIONS).choose(role));
        }
        // The first stage needs no verdict, because the pipeline compares its result with the base.
        return List.of(stage(DEMONSTRATIONS).model(base).data(StageRows.DEMONSTRATIONS).withoutVerdict().choose(role),
                stage(SFT).model(base.trainedIn(DEMONSTRATIONS)).data(StageRows.PREFERRED).choose(role));
    }

    /** An encoder reads the texts without a chat template. */
    private StageDraft scorer(String name, String rows, Model base) {
        StageDraft stage = stage(name).model(base).data(rows);
        if (TaskReader.isEncoder(base.standIn())) { stage.withoutTemplate(); }
        return stage.choose(new RlhfStage.RewardModel());
    }

    /** The gate uses the template that the reward model has saved. */
    private StageDraft gate(Model reward, Optional<Model> cost) {
        StageDraft stage = stage(GATE).rewardModel(reward).data(StageRows.heldOut(StageRows.PAIRS));
        cost.ifPresent(model -> stage.costModel(model).safetyData(StageRows.heldOut(StageRows.SAFETY)));
        return stage.withoutTemplate().failIfLengthSuffices().complete();
    }

    private StageDraft policy(Model sft, Model reward, Optional<Model> cost) {
        StageDraft stage = stage(data.method().command()).afterGate().model(sft).rewardModel(reward)
                .data(StageRows.PROMPTS).skipLongPrompts();
        // With safety labels, the reward model punishes refusals. Imitation keeps them.
        if (cost.isPresent() || stage.hasPtxSettings()) { stage.ptxData(StageRows.PREFERRED); }
        cost.ifPresent(model -> stage.costModel(model).thresholdFrom(GATE));
        named.maxCompletionLength().ifPresent(stage::maxCompletionLength);
        if (data.plain()) {
            stage.plainText();
        } else {
            stage.verdictAnswers(StageRows.heldOut(StageRows.PREFERRED));
        }
        return stage.choose(new RlhfStage.Policy(data.longestAnswer()));
    }

    private StageDraft stage(String name) {
        return new StageDraft(name, Objects.requireNonNull(kinds(named, data.method()).get(name)), common);
    }

    private static Stage training(String method) { return new TrainingStage(Objectives.find(method).orElseThrow()); }
}
