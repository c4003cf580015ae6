package dev.hone.train.memory;

import module java.base;
import dev.hone.train.report.ReportPage;
import dev.hone.train.settings.ForecastSettings;
import dev.hone.train.settings.ForecastSettings.Sharding;
import dev.hone.train.settings.ModelRole;

/**
 * Forecasts of the same step on increasing numbers of devices. Each size uses the least sharding that fits in memory.
 *
 * @param settings of the run, with its range of devices
 * @param speed of a device
 */
public record ForecastScaling(ForecastSettings settings, ForecastSpeed speed, List<Size> sizes) {
    /** Maximum relative step time at which models get separate devices. */
    private static final double MAX_TIME_RATIO = 0.97;

    /**
     * The forecast for one number of devices.
     *
     * @param sharding of weights, gradients and optimizer state
     * @param parallel devices that generate the same completions together
     * @param placed models by device; empty if all devices have all models
     * @param memory bytes per device at the peak of a step
     * @param beginning peak bytes per device, including the time before the first step
     * @param seconds of a step by phase
     */
    public record Size(int devices, Sharding sharding, int parallel, List<Set<ModelRole>> placed, double memory,
            double beginning, Map<String, Double> seconds) {
        /** Seconds of the whole step. */
        public double step() { return seconds.values().stream().mapToDouble(Double::doubleValue).sum(); }
    }

    /**
     * Forecasts all sizes.
     *
     * @param room memory of a device in bytes
     * @param forecasts creates the forecast for some settings
     */
    public static ForecastScaling of(ForecastSettings settings, ForecastSpeed speed, double room,
            Function<ForecastSettings, Forecast> forecasts) {
        List<Size> sizes = new ArrayList<>();
        int last = settings.maxDevices().orElse(settings.devices());
        for (long devices = settings.devices(); devices < 2L * last; devices *= 2) {
            int count = (int) Math.min(devices, last);
            int parallel = settings.tensorParallelSize();
            List<Size> choices = new ArrayList<>();
            Arrays.stream(Sharding.values()).filter(each -> each.compareTo(settings.sharding()) >= 0)
                    .forEach(each -> choices
                            .add(size(settings.on(count, each, parallel, settings.placed()), forecasts)));
            int most = forecasts.apply(settings).mostParallel();
            for (int more = 2 * parallel; more <= Math.min(most, count); more *= 2) {
                if (count % more == 0) {
                    choices.add(size(settings.on(count, Sharding.ZERO3, more, settings.placed()), forecasts));
                }
            }
            sizes.add(placed(settings, choices.stream().filter(choice -> choice.memory() <= room).findFirst()
                    .orElse(choices.getLast()), room, forecasts));
        }
        return new ForecastScaling(settings, speed, sizes);
    }

    /**
     * Finds a faster placement of the models on separate devices.
     *
     * @param settings of a run on one number of devices
     * @return empty if no placement is faster
     */
    public static Optional<Size> apart(ForecastSettings settings, double room,
            Function<ForecastSettings, Forecast> forecasts) {
        return Optional.of(placed(settings, size(settings, forecasts), room, forecasts))
                .filter(size -> settings.placed().isEmpty() && !size.placed().isEmpty());
    }

    /** Places models on separate devices if this is clearly faster or if they do not fit otherwise. */
    private static Size placed(ForecastSettings settings, Size together, double room,
            Function<ForecastSettings, Forecast> forecasts) {
        Sharding sharding = together.sharding() == Sharding.NONE ? Sharding.ZERO1 : together.sharding();
        return !settings.placed().isEmpty()
                ? together
                : ModelRole.placements(forecasts.apply(settings).companions()).stream()
                        .filter(choice -> together.devices() % choice.size() == 0)
                        .map(choice -> size(settings.on(together.devices(), sharding, together.parallel(), choice),
                                forecasts))
                        .filter(choice -> choice.memory() <= room)
                        .min(Comparator.comparingDouble(Size::step))
                        .filter(choice -> together.memory() > room || choice.step() < MAX_TIME_RATIO * together.step())
                        .orElse(together);
    }

    private static Size size(ForecastSettings settings, Function<ForecastSettings, Forecast> forecasts) {
        Forecast forecast = forecasts.apply(settings);
        return new Size(settings.devices(), settings.sharding(), settings.tensorParallelSize(), settings.placed(),
                forecast.stepping().total(), forecast.peak().total(), forecast.seconds());
    }

    /** The rows of the table, by column name. */
    public List<Map<String, String>> table(double room) {
        return sizes.stream().map(size -> {
            Map<String, String> row = new LinkedHashMap<>();
            row.put("devices", String.valueOf(size.devices()));
            row.put("sharding", size.sharding().name().toLowerCase(Locale.ROOT));
            if (joint()) { row.put("tensor_parallel_size", String.valueOf(size.parallel())); }
            if (apart()) {
                row.put("model_placement", size.placed().isEmpty()
                        ? "together"
                        : String.join(",", ModelRole.text(size.placed())));
            }
            row.put("GB each", fitting(size.memory(), room));
            if (begins(room)) { row.put("GB to begin", fitting(size.beginning(), room)); }
            size.seconds().forEach((phase, seconds) -> row.put(phase + " s", number(seconds)));
            row.put("step s", number(size.step()));
            row.put("rows/s", number(settings.rows() / size.step()));
            row.put("rows/s each", number(settings.rows() / size.step() / size.devices()));
            return row;
        }).toList();
    }

    private boolean joint() { return sizes.stream().anyMatch(size -> size.parallel() > 1); }

    private static String fitting(double bytes, double room) {
        return number(bytes / 1e9) + (bytes <= room ? "" : " (too much)");
    }

    /** Whether the steps fit on some device but the preparation before them does not. */
    private boolean begins(double room) {
        return sizes.stream().anyMatch(size -> size.memory() <= room && size.beginning() > room);
    }

    private boolean apart() { return sizes.stream().anyMatch(size -> !size.placed().isEmpty()); }

    static String number(double value) {
        return String.format(Locale.ROOT, value < 1 ? "%.3f" : value < 10 ? "%.2f" : "%,.0f", value);
    }

    /** The assumptions of the forecast and their sources. */
    public Map<String, String> assumptions() {
        Map<String, String> lines = new LinkedHashMap<>();
        lines.put("matrix products", String.format(Locale.ROOT, "%,.0f TFLOP/s (%s), of which a step reaches %.0f %%;"
                + " torchtitan measured 33 to 39 %% on H100", speed.products() / 1e12, speed.source(),
                100 * speed.efficiency()));
        lines.put("reading weights",
                String.format(Locale.ROOT, "%,.0f GB/s (%s)", speed.reading() / 1e9, speed.source()));
        lines.put("between devices", BigDecimal.valueOf(settings.link() / 1e9).stripTrailingZeros().toPlainString()
                + " GB/s in all-reduces (" + settings.linkSource()
                + "); communication does not overlap with computation, and sharded weights (zero3) are gathered for"
                + " every pass and once for each step's generation");
        if (joint()) {
            lines.put("tensor_parallel_size",
                    String.format(Locale.ROOT, "two all-reduces per layer and token, each at least %.0f µs with NCCL"
                            + " (8 bytes took 37 µs on eight RTX 4090, NVIDIA/nccl issue 1530, and 10 on two A100,"
                            + " NVIDIA/nccl-tests issue 331); with Gloo they take milliseconds",
                            1e6 * Forecast.LATENCY));
        }
        lines.put("a step",
                String.format(Locale.ROOT, "%,d rows on any number of devices, %d tokens each, %d of them in the"
                        + " completion; all completions are equally long", settings.rows(), settings.maxLength(),
                        settings.maxCompletionLength()));
        return lines;
    }

    /** A page with the table and charts. */
    public ReportPage page(double room) {
        double[] devices = sizes.stream().mapToDouble(Size::devices).toArray();
        Map<String, double[]> times = new LinkedHashMap<>();
        times.put("step", sizes.stream().mapToDouble(Size::step).toArray());
        sizes.getLast().seconds().keySet().forEach(phase -> times.put(phase,
                sizes.stream().mapToDouble(size -> size.seconds().getOrDefault(phase, 0.0)).toArray()));
        Size last = sizes.getLast();
        return new ReportPage("hone plan",
                String.format(Locale.ROOT, "A step of %s takes %s s on %d devices and %s s on %d",
                        settings.objective(), number(sizes.getFirst().step()), sizes.getFirst().devices(),
                        number(last.step()),
                        last.devices()))
                .subtitle(
                        settings.model() + " on " + settings.device().name().toLowerCase(Locale.ROOT).replace('_', '-'))
                .curves("Seconds per step", "devices", devices, times)
                .curves("GB on each device", "devices", devices,
                        Map.of("memory", sizes.stream().mapToDouble(size -> size.memory() / 1e9).toArray()))
                .table("Numbers", table(room)).facts("Assumed", assumptions());
    }
}
