package dev.hone.train.plan;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelSpec;
import dev.hone.model.family.Families;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.hub.Models;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.ComputeDType;
import dev.hone.train.plan.PlannedModel.Updates;
import dev.hone.train.plan.PlannedModel.Use;
import dev.hone.train.plan.PlannedModel.Weights;
import dev.hone.train.settings.CostSettings;
import dev.hone.train.settings.CriticSettings;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.FrozenReference;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.ReferenceSettings;
import dev.hone.train.settings.TeacherServer;
import dev.hone.train.settings.TeacherSettings;

/** Decides which models a run has, and which weights they share with the policy. */
final class ModelPlanner {
    private final JobSettings settings;
    private final boolean adapts;
    private final List<PlannedModel> models = new ArrayList<>();

    ModelPlanner(JobSettings settings) {
        this.settings = settings;
        this.adapts = settings.adapter().trainMode().adapts();
        add(Use.POLICY, Optional.empty(), Weights.ALL, Updates.OPTIMIZER);
    }

    List<PlannedModel> models() { return List.copyOf(models); }

    private void add(Use use, Optional<Path> named, Weights weights, Updates updates) {
        models.add(new PlannedModel(use, named, weights, updates));
    }

    void addOnline(OnlinePlan online, boolean readsReference) {
        Optional<PolicyGradientPlan> gradient = online.gradient();
        Optional<Path> named = settings.find(FrozenReference.class).flatMap(FrozenReference::refModel);
        Weights initial = adapts && named.isEmpty() ? Weights.NONE : copyOf(named);
        gradient.flatMap(PolicyGradientPlan::critic)
                .ifPresent(critic -> addCritics(critic, online));
        if (readsReference) { // a rival generates with the reference while the policy's adapter is on
            add(Use.REFERENCE, named, online.rival() ? copyOf(named) : initial, Updates.FROZEN);
        }
        if (gradient.flatMap(PolicyGradientPlan::mask).isPresent()) {
            add(Use.MASK, Optional.empty(), Weights.ALL, Updates.FOLLOWS_POLICY);
        }
        gradient.flatMap(PolicyGradientPlan::hint).ifPresent(hint -> {
            if (hint.teacherUpdateRate() == 0) {
                add(Use.TEACHER, named, initial, Updates.FROZEN);
            } else if (hint.teacherUpdateRate() < 1 || hint.teacherSyncSteps() > 1) { // otherwise the policy teaches
                add(Use.TEACHER, Optional.empty(), Weights.ALL, Updates.FOLLOWS_POLICY);
            }
        });
        for (Path folder : online.rewards().models()) {
            boolean shares = adapts && AdapterFolder.isAdapter(folder) && hasSameBase(folder);
            add(Use.REWARD, Optional.of(folder), shares ? Weights.NONE : Weights.ALL, Updates.FROZEN);
        }
    }

    private void addCritics(CriticSettings critic, OnlinePlan online) {
        boolean separate = critic.critic() == CriticSettings.Kind.SEPARATE;
        boolean automatic = separate && critic.criticInit() == CriticSettings.Start.AUTO
                && !online.gradient().orElseThrow().bins().areOn();
        Predicate<Path> fits = folder -> automatic && canStartCritic(folder);
        BiConsumer<Use, Optional<Path>> add = (use, named) -> add(use, named,
                separate ? ofCritic(named) : Weights.NONE, Updates.OPTIMIZER);
        add.accept(Use.CRITIC, critic.valueModel().or(() -> online.rewards().settings().rewardModel().filter(fits)));
        online.rewards().costSettings().filter(CostSettings::bounded).ifPresent(costs -> add.accept(Use.COST_CRITIC,
                costs.costValueModel().or(() -> costs.costModel().filter(fits))));
    }

    /** With {@code zero3}, the passes of two trained models would gather and free the same matrices. */
    private Weights ofCritic(Optional<Path> named) {
        boolean shares = adapts && settings.training().sharding() != ForecastSettings.Sharding.ZERO3
                && named.map(this::hasSameBase).orElse(true);
        return shares ? Weights.TRAINED : Weights.ALL;
    }

    /** Whether a reward model can replace a copy of the policy: it reads the same tokens, and needs no more memory. */
    private boolean canStartCritic(Path folder) {
        boolean adapter = AdapterFolder.isAdapter(folder);
        if (adapter && (!adapts || settings.adapter().trainMode().virtual() || !AdapterFolder.scores(folder))) {
            return false;
        }
        Path weights = AdapterFolder.weights(folder);
        Path policyWeights = AdapterFolder.weights(settings.model().model());
        if (!Files.exists(weights.resolve("config.json")) || !Files.exists(policyWeights.resolve("config.json"))) {
            return false; // a pipeline checks its stages before their models exist
        }
        HubConfig scorer = adapter ? AdapterFolder.scoring(folder, weights) : HubConfig.read(weights);
        HubConfig policy = HubConfig.read(policyWeights);
        if (!scorer.modelType().equals(policy.modelType()) || !ScoreConfig.scores(scorer)
                || ScoreConfig.labels(scorer) != 1 || ScoreConfig.roleEmbeddings(scorer)) {
            return false;
        }
        ModelSpec.Size found = Families.of(scorer).spec().apply(scorer).size();
        ModelSpec.Size expected = Families.of(policy).spec().apply(policy).size();
        return found.hidden() <= expected.hidden() && found.layers() <= expected.layers()
                && found.vocabulary() >= expected.vocabulary() && found.positions() >= expected.positions()
                && SharedVocabulary.difference(settings.text(), AdapterFolder.text(folder), false).isEmpty();
    }

    /** Adds the reference of a method on labelled data. */
    void addReference(boolean follows) {
        Optional<Path> named = settings.find(ReferenceSettings.class).flatMap(ReferenceSettings::refModel);
        if (follows) {
            add(Use.REFERENCE, named,
                    adapts && settings.training().sharding() != ForecastSettings.Sharding.ZERO3
                            ? Weights.TRAINED
                            : copyOf(named),
                    Updates.FOLLOWS_POLICY);
        } else {
            add(Use.REFERENCE, named, named.isPresent() ? Weights.ALL : Weights.NONE, Updates.CACHED);
        }
    }

    /** Adds the teacher of a distillation, unless a server has it. */
    void addTeacher(TeacherSettings teacher) {
        if (settings.own(TeacherServer.class).named()) { return; }
        if (teacher.teacherTopK() == 0 && teacher.teacherUpdateRate() > 0) {
            add(Use.TEACHER, Optional.empty(), Weights.ALL, Updates.FOLLOWS_POLICY);
            return;
        }
        boolean shares = adapts && teacher.codes().equals(Quantisation.NONE)
                && teacher.teacherDtype() == ComputeDType.AUTO
                && teacher.teacherModel().map(this::hasSameBase).orElse(true);
        add(Use.TEACHER, teacher.teacherModel(), shares ? Weights.NONE : Weights.ALL,
                teacher.teacherTopK() > 0 ? Updates.CACHED : Updates.FROZEN);
    }

    /** A second model from the policy's folder shares the layers that stay frozen. */
    private Weights copyOf(Optional<Path> named) {
        boolean same = named.map(folder -> isSame(folder, settings.model().model())).orElse(true);
        return same && settings.learning().numLayersUnfrozen() >= 0 ? Weights.TRAINED : Weights.ALL;
    }

    private boolean hasSameBase(Path folder) {
        Path base = AdapterFolder.weights(settings.model().model());
        return AdapterFolder.isAdapter(folder)
                ? Models.sharesBase(folder, base, settings.adapter().codes())
                : isSame(folder, base);
    }

    private static boolean isSame(Path one, Path other) {
        return one.toAbsolutePath().normalize().equals(other.toAbsolutePath().normalize());
    }
}
