package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.text.DataException;
import dev.hone.train.choice.RunEstimate;
import dev.hone.train.memory.MemoryNeed;

/**
 * The time, the memory and the disk space of a whole pipeline.
 *
 * @param faults the messages of stages without an estimate; in a run, these stages report them
 * @param overrun the warning for a {@code time_budget} that is too short
 */
public record PipelineEstimate(PipelineSite site, List<StageNeed> stages, List<String> faults,
        Optional<Notice> overrun) {
    /** The code of information that the short output of {@code hone rlhf} also has. */
    public static final String SUMMARY = "summary";

    public static Notice summary(String text) { return new Notice(Notice.Level.INFO, SUMMARY, text); }

    public enum Resource {
        GPU_MEMORY("GPU memory"), MAIN_MEMORY("main memory"), DISK("disk space");

        private final String label;

        Resource(String label) { this.label = label; }
    }

    /** A stage needs more bytes of a resource than the site has. */
    public record Shortfall(StageNeed stage, Resource resource, double needed, double available) {
        public String text() {
            String place = switch (resource) {
                case GPU_MEMORY -> stage.memory().hardware().name() + " has ";
                case MAIN_MEMORY -> "the host has ";
                case DISK -> "the disk of --out has room for ";
            };
            return stage.title() + " lacks " + StageNeed.size(needed - available) + " of " + resource.label
                    + (resource == Resource.DISK ? ": the pipeline then needs " : ": it needs ")
                    + StageNeed.size(needed)
                    + ", and " + place + StageNeed.size(available);
        }
    }

    /** The shortfalls of all stages, in their order. */
    public List<Shortfall> shortfalls() {
        return stages.stream().flatMap(stage -> {
            MemoryNeed memory = stage.memory();
            return Stream.of(
                    new Shortfall(stage, Resource.GPU_MEMORY, memory.hardware().onHost() ? 0 : memory.least(),
                            memory.hardware().memory()),
                    new Shortfall(stage, Resource.MAIN_MEMORY, memory.leastOnHost(site.ranksOnHost(stage.devices())),
                            site.mainMemory()),
                    new Shortfall(stage, Resource.DISK, stage.diskPeak() > 0 ? bytes(stage, Resource.DISK) : 0,
                            site.disk()));
        }).filter(each -> each.needed > each.available).toList();
    }

    /** @throws DataException with the faults, if a stage has no estimate */
    public PipelineEstimate requireComplete() {
        if (!faults.isEmpty()) { throw new DataException(String.join("\n", faults)); }
        return this;
    }

    /** The estimate of the other stages. */
    public PipelineEstimate without(Set<String> names) {
        return new PipelineEstimate(site, stages.stream().filter(stage -> !names.contains(stage.name())).toList(),
                faults, overrun);
    }

    /** Whether all stages have an estimate and enough of each resource. */
    public boolean fits() { return faults.isEmpty() && shortfalls().isEmpty(); }

    /** The expected peak on one GPU, on one host, or on the disk together with the earlier stages. */
    private double bytes(StageNeed stage, Resource resource) {
        return switch (resource) {
            case GPU_MEMORY -> stage.memory().hardware().onHost() ? 0 : stage.memory().expected();
            case MAIN_MEMORY -> stage.memory().expectedOnHost(site.ranksOnHost(stage.devices()));
            case DISK -> stage.diskPeak()
                    + stages.subList(0, stages.indexOf(stage)).stream().mapToDouble(StageNeed::diskKept).sum();
        };
    }

    /** The expected peak of all stages. */
    public double bytes(Resource resource) {
        return stages.stream().mapToDouble(stage -> bytes(stage, resource)).max().orElse(0);
    }

    private Stream<Resource> used() { return Stream.of(Resource.values()).filter(resource -> bytes(resource) > 0); }

    /** The rows and steps of each training, and then the totals if all stages have an estimate. */
    public List<Notice> notices() {
        List<Notice> lines = new ArrayList<>();
        stages.forEach(stage -> stage.named(RunEstimate::lines).forEach(lines::add));
        if (!faults.isEmpty() || stages.isEmpty()) { return lines; }
        lines.add(summary("plan: the whole pipeline takes "
                + (stages.stream().allMatch(stage -> stage.seconds().isPresent()) ? "about " : "more than ")
                + RunEstimate.text(stages.stream().mapToDouble(stage -> stage.seconds().orElse(0)).sum())
                + stages.stream().map(stage -> stage.name() + " " + time(stage))
                        .collect(Collectors.joining(", ", " (", ")"))));
        lines.add(summary(used().map(resource -> StageNeed.size(bytes(resource)) + " of " + resource.label)
                .collect(Collectors.joining(", ", "plan: the whole pipeline uses up to ", ""))));
        overrun.ifPresent(lines::add);
        return lines;
    }

    /** The seconds of the stages that have a time. */
    public Map<String, Double> seconds() {
        return stages.stream().filter(stage -> stage.seconds().isPresent())
                .collect(Collectors.toMap(StageNeed::name, stage -> stage.seconds().getAsDouble()));
    }

    /** The expected requests of the trainings to their judges. */
    public List<Notice> judgeRequests() {
        return stages.stream().flatMap(stage -> stage.named(RunEstimate::judgeRequests)).toList();
    }

    public List<Map<String, String>> table() {
        return stages.stream().map(stage -> {
            Map<String, String> row = new LinkedHashMap<>(Map.of("stage", stage.name()));
            row.put("devices", Integer.toString(stage.devices()));
            row.put("time", time(stage));
            used().forEach(resource -> row.put(resource.label,
                    bytes(stage, resource) > 0 ? StageNeed.size(bytes(stage, resource)) : "-"));
            return row;
        }).toList();
    }

    private static String time(StageNeed stage) {
        return stage.seconds().isPresent() ? RunEstimate.text(stage.seconds().getAsDouble()) : "unknown";
    }
}
