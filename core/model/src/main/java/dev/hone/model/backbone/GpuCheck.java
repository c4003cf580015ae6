package dev.hone.model.backbone;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Sha256;
import dev.hone.model.ModelException;
import dev.hone.tensor.Capability;
import dev.hone.tensor.CudaModule;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.FastPath;
import dev.hone.tensor.Gpu;
import dev.hone.tensor.OutOfMemory;
import dev.hone.tensor.kernel.Kernels;

/**
 * The self-check of a GPU, which compares tiny models with the CPU before the first model is opened. A
 * {@link FastPath} that disagrees is switched off. If plain ops disagree, the GPU is refused. The result is stored for
 * this GPU, driver and build of Hone.
 *
 * <p>A kernel that crashes makes the GPU unusable for its process. The check then stores only what it knows and ends the
 * process's work with an error. The next process continues the check.
 */
public final class GpuCheck {
    private static final System.Logger LOG = System.getLogger("dev.hone");
    private static final String PASSED = "plain ops agree";
    private static final String CRASHED = "a trial crashed";
    private static final String WITHOUT = "hone.gpu.without";
    private static final Set<Device> CHECKED = new HashSet<>();

    private final Device device;
    private final List<DType> dtypes;
    private final Function<Set<FastPath>, Kernels> kernels;
    private final Optional<GpuTrial> expected;

    /** @param kernels returns the device's kernels with some fast paths */
    GpuCheck(Device device, List<DType> dtypes, Function<Set<FastPath>, Kernels> kernels) {
        this.device = device;
        this.dtypes = dtypes;
        this.kernels = kernels;
        this.expected = Gpu.compares(device) ? Optional.of(GpuTrial.run(Device.CPU, DType.FLOAT32)) : Optional.empty();
    }

    /**
     * Checks a GPU unless its result is known, and logs the paths that are off. Other devices pass.
     *
     * @throws ModelException if plain ops disagree with the CPU
     */
    static void require(Device device) {
        if (device.kind() != Device.Kind.CUDA || Kernels.TRIED.isBound()) { return; } // bound during the check
        synchronized (CHECKED) {
            if (CHECKED.contains(device)) { return; }
            Map<FastPath, String> off = read(file(device)).map(stored -> apply(device, stored))
                    .orElseGet(() -> repeat(device));
            lines(device, off).forEach(line -> LOG.log(System.Logger.Level.WARNING, line));
        }
    }

    /** One line for each reason. */
    static List<String> lines(Device gpu, Map<FastPath, String> off) {
        Map<String, String> byReason = new LinkedHashMap<>();
        off.forEach((path, reason) -> byReason.merge(reason, path.label(), (first, next) -> first + ", " + next));
        return byReason.entrySet().stream()
                .map(each -> "computing without " + each.getValue() + " on " + gpu + ", which is slower: "
                        + each.getKey())
                .toList();
    }

    /**
     * Checks a GPU and replaces the stored result.
     *
     * @return the paths that are switched off, each with the reason
     * @throws ModelException if plain ops disagree with the CPU
     */
    public static Map<FastPath, String> repeat(Device gpu) {
        synchronized (CHECKED) {
            GpuCheck check = new GpuCheck(gpu, dtypes(gpu), paths -> Kernels.with(gpu, paths));
            return apply(gpu,
                    check.run(unavailable(gpu), Gpu.compares(gpu) ? Optional.of(file(gpu)) : Optional.empty()));
        }
    }

    /** Float32, and the narrow type of a device that has one. */
    static List<DType> dtypes(Device device) {
        if (Capability.of(device).bf16()) { return List.of(DType.FLOAT32, DType.BFLOAT16); }
        return device.isCpu() ? List.of(DType.FLOAT32) : List.of(DType.FLOAT32, DType.FLOAT16);
    }

    /** The fast paths that the check tries on a GPU. */
    static Set<FastPath> available(Device gpu) { return without(unavailable(gpu).keySet()); }

    /** The paths that are not tried. They are a part of the key of a stored result. */
    private static Map<FastPath, String> unavailable(Device gpu) {
        Map<FastPath, String> off = new EnumMap<>(FastPath.class);
        if (!Capability.of(gpu).bf16()) {
            Stream.of(FastPath.FLASH_ATTENTION, FastPath.FLASH_DECODING)
                    .forEach(path -> off.put(path, "it needs compute capability 8.0"));
        }
        named(System.getProperty(WITHOUT, "")).forEach(path -> off.putIfAbsent(path, "-D" + WITHOUT + " is set"));
        CudaModule.problem(gpu).ifPresent(reason -> FastPath.compiled().forEach(path -> off.put(path, reason)));
        return off;
    }

    /** The paths in a list with commas. */
    static List<FastPath> named(String names) {
        List<String> known = Stream.of(FastPath.values()).map(path -> path.name().toLowerCase(Locale.ROOT)).toList();
        List<String> given = Stream.of(names.toLowerCase(Locale.ROOT).split(",")).map(String::strip)
                .filter(name -> !name.isEmpty()).toList();
        if (!known.containsAll(given)) {
            throw new ModelException(
                    "-D" + WITHOUT + " is '" + names + "', expected some of " + String.join(",", known));
        }
        return given.stream().map(name -> FastPath.values()[known.indexOf(name)]).toList();
    }

    private static Map<FastPath, String> apply(Device gpu, Map<FastPath, String> off) {
        FastPath.restrict(gpu, without(off.keySet()));
        CHECKED.add(gpu);
        return off;
    }

    private static Set<FastPath> without(Set<FastPath> off) {
        Set<FastPath> on = EnumSet.allOf(FastPath.class);
        on.removeAll(off);
        return on;
    }

    /**
     * Tries plain ops, then all fast paths together. If these disagree, it adds them one by one.
     *
     * @param file keeps the result, or what is known after a crash
     */
    Map<FastPath, String> run(Map<FastPath, String> unavailable, Optional<Path> file) {
        Optional<Map<FastPath, String>> unfinished = file.flatMap(stored -> read(stored, CRASHED));
        if (unfinished.isEmpty()) { file.ifPresent(stored -> stored.toFile().delete()); }
        Optional<String> plain = problem(Set.of());
        if (plain.isPresent()) {
            throw new ModelException("the self-check of " + device + " failed without any fast path: " + plain.get()
                    + ". Results on this GPU would be wrong. Check it with nvidia-smi, update the driver and the CUDA"
                    + " libraries, or set device to cpu. A simulated GPU needs -Dhone.gpu.compare=false");
        }
        Map<FastPath, String> off = new EnumMap<>(FastPath.class);
        off.putAll(unavailable);
        unfinished.ifPresent(off::putAll);
        if (unfinished.isPresent() || problem(without(off.keySet())).isPresent()) {
            requireAlive("a fast path", off, file);
            Set<FastPath> on = EnumSet.noneOf(FastPath.class);
            for (FastPath path : without(off.keySet())) {
                on.add(path);
                Optional<String> problem = problem(Set.copyOf(on));
                if (problem.isEmpty()) { continue; }
                on.remove(path);
                off.put(path, problem.get());
                requireAlive(path.label(), off, file);
            }
        }
        file.ifPresent(stored -> write(stored, off));
        return off;
    }

    /** Repeats the plain trial, so that the other paths are not blamed for a broken CUDA context. */
    private void requireAlive(String suspect, Map<FastPath, String> off, Optional<Path> file) {
        Optional<String> plain = problem(Set.of());
        if (plain.isEmpty()) { return; }
        file.ifPresent(stored -> write(stored, off, CRASHED));
        throw new ModelException(suspect + " crashed in the self-check, and this process can no longer use " + device
                + ": " + plain.get()
                + ". Run the same command again: the check continues and switches off only the path that crashes. It needs to write to "
                + Engine.cache());
    }

    private Optional<String> problem(Set<FastPath> paths) {
        for (DType dtype : dtypes) {
            try {
                GpuTrial found = ScopedValue.where(Kernels.TRIED, kernels.apply(paths))
                        .call(() -> GpuTrial.run(device, dtype));
                Optional<String> difference = expected.flatMap(found::difference);
                if (difference.isPresent()) { return difference; }
            } catch (RuntimeException | LinkageError e) {
                if (OutOfMemory.caused(e)) { throw e; } // it says nothing about the path
                return Optional.of(
                        "a trial ended with an error: "
                                + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
            }
        }
        return Optional.empty();
    }

    private static Path file(Device gpu) {
        String key = String.join("\n", Gpu.installation(gpu), build(GpuCheck.class), build(Kernels.class),
                unavailable(gpu).toString());
        return Engine.cache().resolve("hone-gpu-checks").resolve(Sha256.hex(key.getBytes(StandardCharsets.UTF_8)));
    }

    /** Identifies the build of a class by the name, size and time of its file, which also differ between snapshots. */
    private static String build(Class<?> type) {
        URL file = Objects.requireNonNull(type.getResource(type.getSimpleName() + ".class"));
        try {
            URLConnection connection = file.openConnection();
            return file + " " + connection.getContentLengthLong() + " " + connection.getLastModified();
        } catch (IOException unknown) {
            return file.toString();
        }
    }

    /** Reads a stored result; empty if there is none or it is damaged. */
    static Optional<Map<FastPath, String>> read(Path file) { return read(file, PASSED); }

    private static Optional<Map<FastPath, String>> read(Path file, String end) {
        try {
            List<String> lines = Files.readAllLines(file);
            if (lines.isEmpty() || !lines.getLast().equals(end)) { return Optional.empty(); }
            Map<FastPath, String> off = new EnumMap<>(FastPath.class);
            for (String line : lines.subList(0, lines.size() - 1)) {
                off.put(FastPath.valueOf(line.split(" ", 2)[0]), line.substring(line.indexOf(' ') + 1));
            }
            return Optional.of(off);
        } catch (IOException | IllegalArgumentException unusable) {
            return Optional.empty();
        }
    }

    static void write(Path file, Map<FastPath, String> off) { write(file, off, PASSED); }

    private static void write(Path file, Map<FastPath, String> off, String end) {
        StringBuilder text = new StringBuilder();
        off.forEach((path, reason) -> text.append(path).append(' ').append(reason).append('\n'));
        try {
            AtomicFiles.createFolder(AtomicFiles.folderOf(file));
            AtomicFiles.replace(file, (text + end + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (UncheckedIOException readOnly) {
            // the next process checks again
        }
    }
}
