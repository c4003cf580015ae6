package dev.hone.train.memory;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.config.ConfigWriter;
import dev.hone.model.hub.ParameterCount;
import dev.hone.train.plan.OnlinePlan;
import dev.hone.train.plan.PlannedModel;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.SamplerSettings;
import dev.hone.train.settings.TrainMode;

/**
 * Proposes how to divide the devices of a run between inference servers and the trainer.
 *
 * @param room memory of a device in bytes
 * @param forecasts creates the forecast for some settings
 */
public record SamplerDivision(ForecastSettings settings, ForecastSpeed speed, ParameterCount policy, double room,
        Function<ForecastSettings, Forecast> forecasts) {
    /** Share of a device that a server uses for weights and cache. */
    private static final double USED = 0.9;
    /** Completions that a server decodes together: the default of {@code sampler_concurrency}. */
    private static final int SLOTS = ConfigReader.record(SamplerSettings.class, Map.of()).samplerConcurrency();
    /** Bytes per second at which the shared folder is written and read. */
    private static final double DISK = 2e9;
    /** With more devices than this, the trainer's share changes in larger steps. */
    private static final int TRIED = 32;

    /**
     * One division.
     *
     * @param samplers number of servers
     * @param each devices per server
     * @param trainer devices of the trainer
     * @param memory bytes on each device of the trainer
     * @param generation seconds in which the servers load new weights and generate the completions of a step
     * @param training seconds in which the trainer learns from them and writes new weights
     */
    public record Split(int samplers, int each, int trainer, Sharding sharding, double memory, double generation,
            double training) {
        /** @param overlaps whether the servers generate during training, as with {@code max_staleness} */
        public double step(boolean overlaps) {
            return overlaps ? Math.max(generation, training) : generation + training;
        }
    }

    /** Whether the run has several devices, and a method whose completions servers can generate. */
    public boolean applies() {
        RunPlan plan = forecasts.apply(settings).plan();
        return settings.devices() > 1 && plan.online().isPresent() && plan.model(PlannedModel.Use.MASK).isEmpty()
                && !settings.trainMode().virtual();
    }

    /** All divisions in which samplers and trainer fit their devices. */
    public List<Split> splits() {
        List<Split> splits = new ArrayList<>();
        int stride = Math.ceilDiv(settings.devices(), TRIED);
        for (int trainer = stride; trainer < settings.devices(); trainer += stride) {
            int devices = trainer;
            Arrays.stream(Sharding.values()).filter(sharding -> sharding.compareTo(settings.sharding()) >= 0)
                    .flatMap(sharding -> splits(devices, sharding)).findFirst().ifPresent(splits::add);
        }
        return splits;
    }

    /** The divisions with this trainer, the fastest first; none if the trainer does not fit. */
    private Stream<Split> splits(int trainer, Sharding sharding) {
        Map<String, Object> values = new LinkedHashMap<>(
                ConfigWriter.toMap(settings.on(trainer, sharding, 1, List.of())));
        values.put("max_staleness", 0); // the trainer needs no copies of the policy
        Forecast forecast = forecasts.apply(ConfigReader.record(ForecastSettings.class, values));
        double memory = forecast.moments().stream().filter(moment -> !moment.name().contains("generated"))
                .mapToDouble(Forecast.Moment::total).max().orElseThrow(); // evaluations adapt to the free memory
        if (memory > room) { return Stream.empty(); }
        Map<String, Double> phases = new HashMap<>(forecast.seconds());
        phases.remove("rollout");
        double training = phases.values().stream().mapToDouble(Double::doubleValue).sum() + transfer();
        int rest = settings.devices() - trainer;
        return IntStream.iterate(1, each -> each <= Math.min(rest, policy.parts()), each -> 2 * each)
                .filter(each -> rest % each == 0 && cached(each) >= 1)
                .mapToObj(each -> new Split(rest / each, each, trainer, sharding, memory,
                        transfer() + generation(rest / each, each), training))
                .sorted(Comparator.comparingDouble(Split::generation));
    }

    private double bytes(double numbers) { return numbers * settings.computed().bytes(); }

    /** Seconds to write or to read one version of the weights. */
    private double transfer() {
        return bytes(settings.trainMode() == TrainMode.LORA ? policy.adapter(settings.loraR()) : policy.parameters())
                / DISK;
    }

    private double sequenceBytes() {
        return bytes((double) settings.maxLength() * policy.cachedPerToken() + policy.load().state());
    }

    /** The number of sequences that fit into the cache of a server with this number of devices. */
    private double cached(int devices) {
        return Math.floor((USED * room * devices - bytes(policy.parameters())) / sequenceBytes());
    }

    /** Seconds for the completions of a step. Each token reads the weights and the cache, as in {@link Forecast}. */
    private double generation(int servers, int devices) {
        int completions = Math.ceilDiv(settings.rows(), servers);
        double rounds = Math.ceil(completions / Math.min(SLOTS, cached(devices)));
        double together = completions / rounds;
        double reading = (bytes(policy.parameters()) + together * sequenceBytes()) / speed.reading();
        double products = 2 * together * (policy.parameters() - policy.projected() + policy.worked()) / speed.reached();
        double sum = devices == 1
                ? 0
                : Forecast.LATENCY + 2.0 * (devices - 1) / devices * bytes(together * policy.load().hidden())
                        / settings.link();
        return rounds * settings.maxCompletionLength()
                * (Math.max(reading, products) / devices + 2 * policy.load().layers() * sum);
    }

    /** The fastest division without and with {@code max_staleness}, by column name; empty if none fits. */
    public List<Map<String, String>> table() {
        List<Split> splits = splits();
        RunPlan plan = forecasts.apply(settings).plan();
        boolean canOverlap = plan.online().flatMap(OnlinePlan::gradient).filter(each -> each.onPolicyReason().isEmpty())
                .isPresent();
        return Stream.of(false, canOverlap).distinct().flatMap(overlaps -> splits.stream()
                .min(Comparator.comparingDouble(split -> split.step(overlaps))).map(split -> row(split, overlaps))
                .stream()).toList();
    }

    private static Map<String, String> row(Split split, boolean overlaps) {
        Map<String, String> row = new LinkedHashMap<>();
        row.put("max_staleness", overlaps ? "1" : "0");
        row.put("samplers", String.valueOf(split.samplers()));
        row.put("devices each", String.valueOf(split.each()));
        row.put("trainer devices", String.valueOf(split.trainer()));
        row.put("sharding", split.sharding().name().toLowerCase(Locale.ROOT));
        row.put("GB each", ForecastScaling.number(split.memory() / 1e9));
        row.put("generation s", ForecastScaling.number(split.generation()));
        row.put("training s", ForecastScaling.number(split.training()));
        row.put("step s", ForecastScaling.number(split.step(overlaps)));
        return row;
    }

    /** The assumptions that {@link Forecast} does not make. */
    public static String assumptions() {
        return String.format(Locale.ROOT, "a sampler decodes up to %d completions together in %.0f %% of its memory;"
                + " weights pass through the shared folder at %.0f GB/s", SLOTS, 100 * USED, DISK / 1e9);
    }
}
