package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.model.ModelException;
import dev.hone.pipeline.plan.PipelineEstimate.Resource;
import dev.hone.pipeline.plan.PipelineEstimate.Shortfall;
import dev.hone.text.DataException;
import dev.hone.train.choice.RunEstimate;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.ForecastSettings.DeviceKind;

/**
 * Refuses a pipeline that does not fit. It plans the whole pipeline again for each remedy, and names the first that fits.
 *
 * @param command the command that takes the flags of a remedy
 */
public record PipelineFit(PipelineEstimate estimate, String command, Variants variants) {
    private static final List<DeviceKind> GPUS = List.of(DeviceKind.RTX4090, DeviceKind.A100_40, DeviceKind.A100_80,
            DeviceKind.H200);
    private static final String MODE = "train_mode";
    private static final int LEAST_GENERATIONS = 4;

    /** Plans the same pipeline with further flags, or on other machines. */
    public interface Variants {
        /** @return empty if the flags would discard a training */
        Optional<PipelineEstimate> with(Map<String, Object> flags, PipelineSite site);
    }

    /** The plan of a file with all its stages. */
    public static PipelineFit of(PipelinePlan plan, PipelineSite site) {
        return new PipelineFit(new StageEstimator(plan, site, StageEstimator.Rows.READ).estimate(_ -> true),
                "hone pipeline " + plan.file(), (flags, other) -> Optional
                        .of(new StageEstimator(plan.with(flags), other, StageEstimator.Rows.READ).estimate(_ -> true)));
    }

    /** @throws ModelException with the stages, the missing amounts and a remedy */
    public void require() {
        problem().ifPresent(text -> { throw new ModelException(text); });
    }

    public Optional<String> problem() {
        List<Shortfall> shortfalls = estimate.shortfalls();
        if (shortfalls.isEmpty()) { return Optional.empty(); }
        return Optional.of(shortfalls.stream().map(Shortfall::text)
                .collect(Collectors.joining("\n  ", "the pipeline does not fit, and no stage has run:\n  ", "\n"))
                + flags().or(this::largerHost).or(this::largerGpus).map(remedy -> "All stages fit " + remedy + ".")
                        .orElse("None of the tried settings and GPUs fits all stages. Use a smaller model."));
    }

    private boolean lacks(Resource resource) {
        return estimate.shortfalls().stream().anyMatch(each -> each.resource() == resource);
    }

    /** Tries single changes, and then all together. If a flag for all stages fails, only the short ones get it. */
    private Optional<String> flags() {
        List<Map<String, Object>> changes = changes();
        Map<String, Object> all = new TreeMap<>();
        for (Map<String, Object> change : changes) {
            for (Map<String, Object> flags : List.of(change, ofShortStages(change))) {
                Optional<PipelineEstimate> changed = tried(flags, estimate.site())
                        .filter(each -> missing(each) < missing(estimate));
                if (changed.isEmpty()) { continue; }
                if (changed.get().fits()) { return Optional.of(words(flags)); }
                all.putAll(flags);
                break;
            }
        }
        return all.size() > 1 && fits(all, estimate.site()) ? Optional.of(words(all)) : Optional.empty();
    }

    private static double missing(PipelineEstimate of) {
        return of.shortfalls().stream().mapToDouble(each -> each.needed() - each.available()).sum();
    }

    /** The changes that harm the result least come first. */
    private List<Map<String, Object>> changes() {
        List<Map<String, Object>> changes = new ArrayList<>();
        if (lacks(Resource.DISK)) {
            changes.addAll(List.of(Map.of("save_total_limit", 1), Map.of("save_total_limit", 1, "save_steps", 0),
                    Map.of("save_dtype", "bf16")));
        }
        if (lacks(Resource.DISK) || lacks(Resource.MAIN_MEMORY)) { changes.add(Map.of("merge_adapter", false)); }
        if (lacks(Resource.GPU_MEMORY) || lacks(Resource.MAIN_MEMORY)) {
            changes.addAll(List.of(Map.of(MODE, "lora"), Map.of(MODE, "qlora")));
            estimate.shortfalls().stream().flatMap(each -> each.stage().training().stream())
                    .flatMap(PipelineFit::shorterRows).distinct().forEach(changes::add);
        }
        return changes;
    }

    private static Stream<Map<String, Object>> shorterRows(RunEstimate training) {
        RunPlan run = training.plan();
        if (run.online().isEmpty()) {
            return Stream
                    .of(Map.of("max_length", run.settings().data().maxLength().orElse(DataSettings.USUAL_LENGTH) / 2));
        }
        return Stream.of(Map.of("num_generations", Math.min(run.samples(), LEAST_GENERATIONS)),
                Map.of("max_completion_length", run.online().get().rollouts().maxCompletionLength() / 2));
    }

    private Map<String, Object> ofShortStages(Map<String, Object> change) {
        Map<String, Object> flags = new TreeMap<>();
        estimate.shortfalls().stream().map(Shortfall::stage).filter(StageNeed::trains)
                .forEach(stage -> change.forEach((key, value) -> flags.put(stage.name() + "." + key, value)));
        return flags;
    }

    private Optional<String> largerHost() {
        PipelineSite site = estimate.site();
        double memory = lacks(Resource.MAIN_MEMORY) ? roundedUp(estimate, Resource.MAIN_MEMORY) : site.mainMemory();
        double disk = lacks(Resource.DISK) ? roundedUp(estimate, Resource.DISK) : site.disk();
        StringJoiner text = new StringJoiner(" and ", "with ", "");
        if (lacks(Resource.MAIN_MEMORY)) { text.add(StageNeed.size(memory) + " of main memory"); }
        if (lacks(Resource.DISK)) { text.add(StageNeed.size(disk) + " of free disk space"); }
        return Optional.of(text.toString())
                .filter(_ -> !lacks(Resource.GPU_MEMORY) && fits(Map.of(), site.with(memory, disk)));
    }

    private static double roundedUp(PipelineEstimate of, Resource resource) {
        return 1e9 * Math.ceil(of.bytes(resource) / 1e9);
    }

    private Optional<String> largerGpus() {
        return GPUS.stream().map(kind -> tried(Map.of(), estimate.site().on(kind))).flatMap(Optional::stream)
                .filter(PipelineEstimate::fits).findFirst()
                .map(rented -> "on " + rented.stages().getFirst().memory().hardware().name() + ", with "
                        + StageNeed.size(roundedUp(rented, Resource.MAIN_MEMORY)) + " of main memory and "
                        + StageNeed.size(roundedUp(rented, Resource.DISK)) + " of free disk space");
    }

    private boolean fits(Map<String, Object> flags, PipelineSite site) {
        return tried(flags, site).filter(PipelineEstimate::fits).isPresent();
    }

    /** Empty if the pipeline would refuse the flags. */
    private Optional<PipelineEstimate> tried(Map<String, Object> flags, PipelineSite site) {
        try {
            return variants.with(flags, site).filter(changed -> changed.faults().isEmpty());
        } catch (ConfigException | DataException | ModelException refused) {
            return Optional.empty();
        }
    }

    private String words(Map<String, Object> flags) {
        return "if you run " + command + " with " + String.join(" ", TrainingChoice.flags(new TreeMap<>(flags)));
    }
}
