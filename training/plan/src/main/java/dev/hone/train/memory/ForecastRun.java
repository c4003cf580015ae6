package dev.hone.train.memory;

import module java.base;
import dev.hone.model.layer.Quantisation;
import dev.hone.objective.registry.MethodKind;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.train.optim.LearningSettings;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.AdapterSettings;
import dev.hone.train.settings.CriticSettings;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.ModelRole;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RunSettings;
import dev.hone.train.settings.TeacherSettings;
import dev.hone.train.settings.TrainMode;
import dev.hone.train.settings.TrainingSettings;

/**
 * The inputs of a forecast. A search for the best layout changes the last three components and keeps the plan.
 *
 * @param parallel devices that generate the same completions together
 * @param placed the models of each device in a group; empty if each device has all models
 */
record ForecastRun(RunPlan plan, Hardware hardware, StepShape shape, Sharding sharding, int parallel,
        List<Set<ModelRole>> placed) {
    static ForecastRun of(RunPlan plan, Hardware hardware, StepShape shape) {
        TrainingSettings training = plan.settings().training();
        int parallel = plan.online().map(OnlinePlan::rollouts).map(RolloutSettings::tensorParallelSize).orElse(1);
        return new ForecastRun(plan, hardware, shape, training.sharding(), parallel,
                training.placed().size() <= hardware.devices() ? training.placed() : List.of());
    }

    static ForecastRun of(RunPlan plan, ForecastSettings settings, ForecastSpeed speed) {
        return new ForecastRun(plan, Hardware.of(settings, speed),
                new StepShape(settings.rows(), settings.maxLength(), settings.maxCompletionLength(), 1),
                settings.sharding(), settings.tensorParallelSize(), settings.placed());
    }

    TrainingSettings training() { return plan.settings().training(); }

    LearningSettings learning() { return plan.settings().learning(); }

    AdapterSettings adapter() { return plan.settings().adapter(); }

    TrainMode trainMode() { return adapter().trainMode(); }

    int devices() { return hardware.devices(); }

    int bytes() { return hardware.computed().bytes(); }

    int staleness() { return plan.online().map(OnlinePlan::staleness).orElse(0); }

    int valueLayers() {
        return plan.settings().find(CriticSettings.class).map(CriticSettings::numValueLayersUnfrozen).orElse(0);
    }

    /** Whether the run writes checkpoints before its end. */
    boolean checkpoints() {
        RunSettings run = plan.settings().run();
        return run.savesEvery(1, 1) != Long.MAX_VALUE;
    }

    /** Whether the adapter's input has dropout. */
    boolean drops() {
        return adapter().loraDropout() > 0 && training().dropout(plan.kind() == MethodKind.DEMONSTRATIONS);
    }

    boolean quantisesTeacher() {
        return plan.distillation().filter(teacher -> !teacher.codes().equals(Quantisation.NONE)).isPresent();
    }

    /** Bytes of a teacher's weight that is not quantised. */
    int teacherBytes() {
        return plan.distillation().map(TeacherSettings::teacherDtype).filter(type -> type != ComputeDType.AUTO)
                .map(type -> type.on(Device.CPU).bytes()).orElse(bytes());
    }
}
