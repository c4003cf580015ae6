package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.GpuCheck;
import dev.hone.pipeline.io.Results;
import dev.hone.tensor.Capability;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.EngineException;
import dev.hone.tensor.FastPath;
import dev.hone.tensor.Gpu;
import dev.hone.tensor.Machine;
import dev.hone.tensor.SelfTest;
import dev.hone.tensor.collective.ProcessGroup;
import dev.hone.tensor.natives.NativeKernels;
import dev.hone.tensor.system.Platform;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.report.RunManifest;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** {@code hone doctor}: whether this machine is ready, and how fast it is; or whether a model is intact. */
public final class DoctorCommand extends Command {
    static final String FAST_PATH = "fast path";
    private static final String PAGE = "hone-report.md";
    private static final double GIBIBYTE = 1L << 30;
    private static final double LITTLE_MEMORY = 2;
    private static final double LITTLE_DISK = 1;
    /** Ratio of speeds from which a difference is reported; smaller ones may be noise. */
    private static final double MUCH_FASTER = 1.5;
    private static final Duration SELF_TEST = Duration.ofSeconds(1);

    @SettingGroup("Checks")
    record Settings(
            @Setting(value = "false", doc = "Print a JSON object instead of text.")
            boolean json,
            @Setting(names = Setting.Names.MODEL, doc = "Check this model or adapter instead of the machine: whether it"
                    + " opens, and gives the outputs that its run has stored.")
            Optional<Path> model,
            @Setting(value = "false", doc = "Also run short trainings, and write a page for an issue. With model, the"
                    + " runs use this model.")
            boolean report,
            @Setting(doc = "File for the page of report; by default " + PAGE + ".")
            Optional<Path> out) {
        Settings {
            new Checks().require(report || out.isEmpty(), "out", out, "no value without report",
                    "Add --report, or remove it.").done();
        }
    }

    public DoctorCommand() { super("doctor", List.of(Settings.class)); }

    /**
     * The result of a check: {@code ok}, {@code warning}, or {@code failed} if Hone cannot run. Problems include
     * advice.
     */
    record Finding(String subject, String value, String verdict, String advice) {
        boolean failed() { return verdict.equals("failed"); }

        static Finding ok(String subject, String value) { return new Finding(subject, value, "ok", ""); }

        /** Returns {@code ok}, or a warning with the advice. */
        static Finding check(String subject, String value, boolean well, String advice) {
            return well ? ok(subject, value) : new Finding(subject, value, "warning", advice);
        }
    }

    @Override public OutFolder claim(Call call, Consumer<String> notes) {
        Settings settings = call.get(Settings.class);
        return OutFolder.claimFile(Optional.of(settings.out().orElse(Path.of(PAGE))).filter(_ -> settings.report()));
    }

    @Override public int run(Call call, Terminal terminal) {
        if (call.get(Settings.class).report()) { return report(call.get(Settings.class), terminal); }
        Map<String, Object> json = Results.row("hone", RunManifest.version());
        List<Finding> findings = call.get(Settings.class).model().map(ModelFindings::of).orElseGet(() -> machine(json));
        json.put("findings", findings);
        if (call.get(Settings.class).json()) {
            terminal.result(indented(json));
        } else {
            findings.forEach(finding -> printFinding(finding, terminal));
        }
        return findings.stream().anyMatch(Finding::failed) ? 1 : 0;
    }

    private static String indented(Object value) {
        return JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build().writeValueAsString(value);
    }

    /** Prints the page first, so that a folder that is not writable does not lose it. */
    private static int report(Settings settings, Terminal terminal) {
        DoctorReport report = DoctorReport.run(settings.model(), terminal::note);
        ReportPage page = new ReportPage(report);
        String text = PrivateText.local(settings.model().stream().toList()).removeFrom(page.text());
        terminal.result(settings.json() ? indented(report) : text.strip());
        Path file = settings.out().orElse(Path.of(PAGE));
        AtomicFiles.createFolder(AtomicFiles.folderOf(file));
        AtomicFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
        terminal.note("wrote " + file + ". Hone has sent nothing. Please read the page, and paste it into an issue.");
        return page.passes() ? 0 : 1;
    }

    static List<Finding> machine(Map<String, Object> json) {
        List<Finding> findings = new ArrayList<>(List.of(jdk(), processor(), memory(), heap()));
        try {
            Engine.EngineInfo engine = Engine.info();
            Gpu gpu = Gpu.here();
            findings.addAll(List.of(Finding.ok("natives", "libtorch " + engine.libtorch() + " for " + engine.platform()
                    + (gpu.loaded() ? ", GPU build" : ", CPU build")), cache(), blas(engine),
                    kernels(NativeKernels.choice()),
                    threads(engine)));
            findings.addAll(gpu(gpu));
            boolean full = gpu.devices() > 0 && Machine.memoryAvailable(Device.cuda(0)) / GIBIBYTE < LITTLE_MEMORY;
            if (!full && findings.stream().noneMatch(Finding::failed)) { findings.addAll(speed(json)); }
        } catch (EngineException broken) {
            findings.add(new Finding("natives", "not loaded", "failed",
                    Objects.requireNonNullElse(broken.getMessage(), broken.toString())));
        }
        return findings;
    }

    private static void printFinding(Finding finding, Terminal terminal) {
        terminal.result(String.format(Locale.ROOT, "%-8s %-10s %s", finding.verdict(), finding.subject(),
                finding.value()));
        if (!finding.advice().isEmpty()) { terminal.result(" ".repeat(9) + "→ " + finding.advice()); }
    }

    private static Finding jdk() {
        String value = Runtime.version() + " (" + System.getProperty("java.vendor") + "), "
                + System.getProperty("java.home");
        return Finding.ok("JDK", value);
    }

    private static Finding processor() {
        Machine here = Machine.here();
        int logical = here.processors();
        int cores = Machine.cores();
        String value = here.cpu() + ", " + cores + (cores == 1 ? " core" : " cores")
                + (logical == cores ? "" : " (" + logical + " hardware threads)");
        return Finding.check("processor", value, Machine.fastProcessor(), "This processor has no AVX2 instructions:"
                + " everything works, but several times slower. Use one made after 2015 for training.");
    }

    private static Finding memory() {
        double all = Machine.here().memoryBytes() / GIBIBYTE;
        double free = Machine.memoryAvailable() / GIBIBYTE;
        return Finding.check("memory", number("%.1f GiB, %.1f free", all, free), free >= LITTLE_MEMORY,
                "Close other programs: training the smallest models takes about 2 GiB.");
    }

    private static Finding heap() {
        double heap = Runtime.getRuntime().maxMemory() / GIBIBYTE;
        return Finding.check("Java heap", number("%.1f GiB at most (tensors live outside of it)", heap), heap > 0.4,
                "Data is read into the heap: give it more with HONE_HEAP, such as HONE_HEAP=2g.");
    }

    private static Finding cache() {
        Path cache = Engine.cache();
        try {
            double free = Files.getFileStore(cache).getUsableSpace() / GIBIBYTE;
            return Finding.check("cache", cache + number(" (native libraries are unpacked here), %.1f GiB free", free),
                    free >= LITTLE_DISK, "A new version of the native libraries needs about 1 GiB here: free some"
                            + " space.");
        } catch (IOException unknown) {
            return Finding.ok("cache", cache + " (native libraries are unpacked here)");
        }
    }

    private static Finding blas(Engine.EngineInfo engine) {
        boolean intel = engine.platform().endsWith("x86_64") && engine.platform().startsWith("linux");
        return Finding.check("BLAS", engine.blas(), !intel || engine.blas().equals("MKL"),
                "fp32 is several times faster with MKL: build with the mkl profile, which is on by default on Linux.");
    }

    static Finding kernels(NativeKernels.Choice choice) {
        boolean loaded = choice.library().isPresent();
        boolean offered = !NativeKernels.variants(Machine.instructions()).isEmpty();
        String compiler = Platform.HERE.system().equals(Platform.MACOS) ? "run xcode-select --install" : "install gcc";
        return Finding.check("kernels", (loaded ? "native, for " : "Java, because ") + choice.text(),
                loaded || !offered, "Generation is faster with the native kernels. Use a release archive,"
                        + " or " + compiler + " and run ./mvnw clean in the clone.");
    }

    private static Finding threads(Engine.EngineInfo engine) {
        int cores = Machine.cores();
        return Finding.check("threads", engine.threads() + " per op", engine.threads() <= cores,
                "More threads than the " + cores + " cores make every operation slower: set threads, or"
                        + " OMP_NUM_THREADS.");
    }

    private static List<Finding> gpu(Gpu gpu) {
        if (gpu.problem().isPresent()) {
            Gpu.Problem problem = gpu.problem().get();
            return List.of(new Finding("GPU", problem.cause(), "warning", problem.advice() + "."));
        }
        if (gpu.devices() == 0) { return List.of(Finding.ok("GPU", "none")); }
        List<Finding> findings = new ArrayList<>(List.of(
                Finding.ok("GPU", gpu.devices() + (gpu.devices() == 1 ? " CUDA device" : " CUDA devices")),
                Finding.ok("driver", Gpu.driverRelease().map(release -> release + ", ").orElse("") + "CUDA "
                        + Gpu.cuda(gpu.driver().orElse(0)) + "; libraries " + Gpu.librarySource())));
        for (int index = 0; index < gpu.devices(); index++) {
            findings.add(Finding.ok("cuda:" + index, Gpu.describe(Device.cuda(index))));
            double free = Machine.memoryAvailable(Device.cuda(index)) / GIBIBYTE;
            findings.add(Finding.check("GPU memory", number("%.1f GiB free on cuda:%d", free, index),
                    free >= LITTLE_MEMORY,
                    "Another process uses the GPU's memory: find it with nvidia-smi, or choose another --device."));
            if (free >= LITTLE_MEMORY) { findings.addAll(selfCheck(Device.cuda(index))); }
        }
        if (gpu.devices() > 1) {
            Optional<String> problem = ProcessGroup.ncclProblem();
            findings.add(Finding.check("NCCL", problem.map(cause -> "not used: " + cause)
                    .orElse("sums between GPUs"), problem.isEmpty(),
                    "Without it, gradients of several GPUs go through main memory, which is slower."));
        }
        return findings;
    }

    /** Runs the self-check again, even if its result is stored. */
    private static List<Finding> selfCheck(Device gpu) {
        try {
            Map<FastPath, String> off = GpuCheck.repeat(gpu);
            return Stream.concat(
                    Stream.of(Finding.check("self-check", gpu + (Gpu.compares(gpu)
                            ? " agrees with the CPU"
                            : " ran, but was not compared"), Gpu.compares(gpu), "Remove -Dhone.gpu.compare=false.")),
                    Stream.of(FastPath.values()).map(path -> Finding.check(FAST_PATH,
                            path.label() + (off.containsKey(path) ? ": off, because " + off.get(path) : ""),
                            !off.containsKey(path), "Results are right without it, but runs are slower.")))
                    .toList();
        } catch (ModelException wrong) {
            return List.of(new Finding("self-check", gpu + " cannot be used", "failed",
                    String.valueOf(wrong.getMessage())));
        }
    }

    /** Measures matrix products on the default device. */
    private static List<Finding> speed(Map<String, Object> json) {
        Device device = Device.best();
        if (Capability.of(device).onlyFp16()) { return speedWithoutBf16(device, json); }
        SelfTest.Rates rates = SelfTest.rates(device, SELF_TEST);
        json.put("gemm_gflops", rates);
        return List.of(Finding.ok("fp32", rate(rates.fp32())), Finding.ok("bf16", rate(rates.bf16())),
                dtype(Capability.of(device), rates));
    }

    private static List<Finding> speedWithoutBf16(Device gpu, Map<String, Object> json) {
        SelfTest.Rates rates = SelfTest.rates(gpu, SELF_TEST);
        double fp16 = SelfTest.rate(DType.FLOAT16, gpu, SELF_TEST.dividedBy(2));
        json.put("gemm_gflops", Results.row("fp32", rates.fp32(), "bf16", rates.bf16(), "fp16", fp16));
        return List.of(Finding.ok("fp32", rate(rates.fp32())), Finding.ok("fp16", rate(fp16)),
                Finding.check("dtype", "fp16, or fp32 for families that overflow: " + Capability.of(gpu).reason(),
                        rates.fp32() < MUCH_FASTER * fp16, "fp32 was measured faster: give it as --dtype."));
    }

    /** Compares the default number type with the measured speeds of fp32 and bf16. */
    static Finding dtype(Capability device, SelfTest.Rates rates) {
        double chosen = device.bf16() ? rates.bf16() : rates.fp32();
        double other = device.bf16() ? rates.fp32() : rates.bf16();
        return Finding.check("dtype", (device.bf16() ? "bf16" : "fp32") + ": " + device.reason(),
                other < MUCH_FASTER * chosen,
                (device.bf16() ? "fp32" : "bf16") + " was measured faster: give it as --dtype.");
    }

    private static String rate(double gflops) { return number("%,.0f GFLOP/s in matrix products", gflops); }

    private static String number(String format, Object... values) { return String.format(Locale.ROOT, format, values); }
}
