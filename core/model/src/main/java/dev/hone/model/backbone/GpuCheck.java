package dev.hone.model.backbone;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Sha256;
import dev.hone.model.ModelException;
import dev.hone.tensor.Capability;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.FastPath;
import dev.hone.tensor.Gpu;
import dev.hone.tensor.kernel.Kernels;

/**
 * The self-check of a GPU, which compares tiny models with the CPU before the first model is opened. A
 * {@link FastPath} that disagrees is switched off. If plain ops disagree, the GPU is refused. The result is stored for
 * this GPU, driver and build of Hone.
 */
public final class GpuCheck {
    private static final System.Logger LOG = System.getLogger("dev.hone");
    private static final String PASSED = "plain ops agree";
    private static final Set<Device> CHECKED = new HashSet<>();

    private final Device device;
    private final List<DType> dtypes;
    private final Function<Set<FastPath>, Kernels> kernels;
    private final GpuTrial expected = GpuTrial.run(Device.CPU, DType.FLOAT32);

    /** @param kernels returns the device's kernels with some fast paths */
    GpuCheck(Device device, List<DType> dtypes, Function<Set<FastPath>, Kernels> kernels) {
        this.device = device;
        this.dtypes = dtypes;
        this.kernels = kernels;
    }

    /**
     * Checks a GPU unless its result is known, and logs one line for each path that is off. Other devices pass.
     *
     * @throws ModelException if plain ops disagree with the CPU
     */
    static void require(Device device) {
        if (device.kind() != Device.Kind.CUDA || Kernels.TRIED.isBound()) { return; } // bound during the check
        synchronized (CHECKED) {
            if (CHECKED.contains(device)) { return; }
            Map<FastPath, String> off = read(file(device)).orElseGet(() -> repeat(device));
            apply(device, off);
            off.forEach((path, reason) -> LOG.log(System.Logger.Level.WARNING,
                    "computing without " + path.label() + " on " + device + ", which is slower: " + reason));
        }
    }

    /**
     * Checks a GPU and replaces the stored result.
     *
     * @return the paths that are switched off, each with the reason
     * @throws ModelException if plain ops disagree with the CPU
     */
    public static Map<FastPath, String> repeat(Device gpu) {
        synchronized (CHECKED) {
            Path file = file(gpu);
            boolean bf16 = Capability.of(gpu).bf16();
            if (Gpu.compares(gpu)) { file.toFile().delete(); }
            Map<FastPath, String> off = new GpuCheck(gpu,
                    bf16 ? List.of(DType.FLOAT32, DType.BFLOAT16) : List.of(DType.FLOAT32),
                    paths -> Kernels.with(gpu, paths)).run();
            if (!bf16) {
                Stream.of(FastPath.FLASH_ATTENTION, FastPath.FLASH_DECODING)
                        .forEach(path -> off.put(path, "it needs compute capability 8.0"));
            }
            if (Gpu.compares(gpu)) { write(file, off); }
            apply(gpu, off);
            return off;
        }
    }

    private static void apply(Device gpu, Map<FastPath, String> off) {
        FastPath.restrict(gpu, without(off.keySet()));
        CHECKED.add(gpu);
    }

    private static Set<FastPath> without(Set<FastPath> off) {
        Set<FastPath> on = EnumSet.allOf(FastPath.class);
        on.removeAll(off);
        return on;
    }

    /** Tries plain ops, then all fast paths together. If these disagree, it adds them one by one. */
    Map<FastPath, String> run() {
        Optional<String> plain = problem(Set.of());
        if (plain.isPresent()) {
            throw new ModelException("the self-check of " + device + " failed without any fast path: " + plain.get()
                    + ". Results on this GPU would be wrong. Check it with nvidia-smi, update the driver and the CUDA"
                    + " libraries, or set device to cpu. A simulated GPU needs -Dhone.gpu.compare=false");
        }
        Map<FastPath, String> off = new EnumMap<>(FastPath.class);
        if (problem(without(Set.of())).isEmpty()) { return off; }
        Set<FastPath> on = EnumSet.noneOf(FastPath.class);
        for (FastPath path : FastPath.values()) {
            on.add(path);
            problem(Set.copyOf(on)).ifPresent(reason -> off.put(path, reason));
            on.removeAll(off.keySet());
        }
        return off;
    }

    private Optional<String> problem(Set<FastPath> paths) {
        for (DType dtype : dtypes) {
            try {
                GpuTrial found = ScopedValue.where(Kernels.TRIED, kernels.apply(paths))
                        .call(() -> GpuTrial.run(device, dtype));
                Optional<String> difference = found.difference(expected);
                if (difference.isPresent() && Gpu.compares(device)) { return difference; }
            } catch (RuntimeException | LinkageError e) {
                String message = String.valueOf(e.getMessage());
                if (message.contains("out of memory")) { throw e; } // says nothing about the path
                return Optional.of("a trial ended with an error: " + message.lines().findFirst().orElse(""));
            }
        }
        return Optional.empty();
    }

    private static Path file(Device gpu) {
        String key = String.join("\n", Gpu.installation(gpu), build(GpuCheck.class), build(Kernels.class));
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
    static Optional<Map<FastPath, String>> read(Path file) {
        try {
            List<String> lines = Files.readAllLines(file);
            if (lines.isEmpty() || !lines.getLast().equals(PASSED)) { return Optional.empty(); }
            Map<FastPath, String> off = new EnumMap<>(FastPath.class);
            for (String line : lines.subList(0, lines.size() - 1)) {
                off.put(FastPath.valueOf(line.split(" ", 2)[0]), line.substring(line.indexOf(' ') + 1));
            }
            return Optional.of(off);
        } catch (IOException | IllegalArgumentException unusable) {
            return Optional.empty();
        }
    }

    static void write(Path file, Map<FastPath, String> off) {
        StringBuilder text = new StringBuilder();
        off.forEach((path, reason) -> text.append(path).append(' ').append(reason).append('\n'));
        try {
            AtomicFiles.createFolder(AtomicFiles.folderOf(file));
            AtomicFiles.replace(file, (text + PASSED + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (UncheckedIOException readOnly) {
            // the next process checks again
        }
    }
}
