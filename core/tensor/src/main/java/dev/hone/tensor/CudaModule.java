package dev.hone.tensor;

import static java.lang.foreign.MemorySegment.NULL;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Sha256;
import dev.hone.tensor.system.NativeCalls;
import org.bytedeco.pytorch.global.torch;

/**
 * The kernels of {@code kernels.cu} on one GPU. NVRTC compiles them to machine code for this GPU, because a driver
 * refuses the PTX of a newer compiler. The code is kept on the disk.
 */
public final class CudaModule {
    /** Threads in a block. */
    public static final int THREADS = 256;
    /** Replaces the kernels of all devices within a call, so that tests can run their build for the CPU. */
    public static final ScopedValue<Launcher> TRIED = ScopedValue.newInstance();
    private static final Map<Device, Loading> LOADED = new ConcurrentHashMap<>();
    private static final int OUT_OF_MEMORY = 2;

    private final SymbolLookup driver = SymbolLookup.libraryLookup("libcuda.so.1", Arena.global());
    private final MethodHandle push = handle(driver, "cuCtxPushCurrent_v2", JAVA_INT, ADDRESS);
    private final MethodHandle pop = handle(driver, "cuCtxPopCurrent_v2", JAVA_INT, ADDRESS);
    private final MethodHandle launch = handle(driver, "cuLaunchKernel", JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT,
            JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, ADDRESS);
    /** {@code c10::cuda::CUDAStream::stream}, which the binding lacks. Such a stream only wraps a {@code c10::Stream}. */
    private final MethodHandle rawStream = handle(SymbolLookup.libraryLookup("libc10_cuda.so", Arena.global()),
            "_ZNK3c104cuda10CUDAStream6streamEv", ADDRESS, JAVA_LONG);
    private final Map<String, MemorySegment> functions = new HashMap<>();
    private final Device device;
    private final MemorySegment context;

    /** Starts kernels. */
    @FunctionalInterface
    public interface Launcher {
        /** @param arguments the structure {@code Arguments} */
        void launch(String kernel, int blocks, MemorySegment arguments);
    }

    private record Loading(Optional<Launcher> launcher, Optional<String> problem) {}

    private CudaModule(Device device, Arena arena) throws IOException {
        this.device = device;
        String source = source();
        byte[] code = code(source, CudaDriver.computeCapability(device.index()));
        MemorySegment answer = arena.allocate(ADDRESS);
        call("cuDevicePrimaryCtxRetain", answer, device.index());
        this.context = answer.get(ADDRESS, 0);
        call("cuCtxPushCurrent_v2", context);
        try {
            call("cuModuleLoadData", answer, Arena.global().allocateFrom(JAVA_BYTE, code));
            MemorySegment module = answer.get(ADDRESS, 0);
            for (Matcher name = Pattern.compile("KERNEL\\((hone_\\w+)").matcher(source); name.find();) {
                call("cuModuleGetFunction", answer, module, arena.allocateFrom(name.group(1)));
                functions.put(name.group(1), answer.get(ADDRESS, 0));
            }
        } finally {
            call("cuCtxPopCurrent_v2", answer);
        }
    }

    /** The kernels of a device; empty if it is no GPU or has a {@link #problem}. */
    public static Optional<Launcher> of(Device device) {
        if (TRIED.isBound()) { return Optional.of(TRIED.get()); }
        return device.kind() == Device.Kind.CUDA
                ? LOADED.computeIfAbsent(device, CudaModule::load).launcher
                : Optional.empty();
    }

    /** Why a GPU cannot run the kernels, with a remedy. */
    public static Optional<String> problem(Device gpu) {
        return LOADED.computeIfAbsent(gpu, CudaModule::load).problem;
    }

    private static Loading load(Device gpu) {
        Engine.start();
        try (Arena arena = Arena.ofConfined()) {
            return new Loading(Optional.of(new CudaModule(gpu, arena)::launch), Optional.empty());
        } catch (IOException | IllegalArgumentException | NoSuchElementException e) {
            return new Loading(Optional.empty(), Optional.of(String.valueOf(e.getMessage())));
        }
    }

    private void call(String function, Object... arguments) throws IOException {
        int error = NativeCalls.call(driver, function, arguments);
        if (error == OUT_OF_MEMORY) { throw failure(function, error); }
        if (error != 0) {
            throw new IOException("the driver refuses Hone's kernels (error " + error + " in " + function
                    + "). Update the driver, then run hone doctor");
        }
    }

    private static IllegalStateException failure(String place, int error) {
        return new IllegalStateException(
                "CUDA error: " + (error == OUT_OF_MEMORY ? "out of memory" : "number " + error) + " in " + place);
    }

    private static String source() throws IOException {
        try (InputStream text = Objects.requireNonNull(CudaModule.class.getResourceAsStream("kernels.cu"))) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The driver does not check the length of code, so a stored file counts only if its name is its hash. */
    private static byte[] code(String source, CudaDriver.Version gpu) throws IOException {
        String key = String.join("\n", source, gpu.toString(), Engine.version(), Engine.build().libraries());
        Path folder = Engine.cache().resolve("hone-gpu-kernels")
                .resolve(Sha256.hex(key.getBytes(StandardCharsets.UTF_8)));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                byte[] stored = Files.readAllBytes(file);
                if (file.endsWith(Sha256.hex(stored))) { return stored; }
            }
        } catch (IOException absent) {
            // compiled below
        }
        byte[] code = compile(source, gpu);
        try {
            AtomicFiles.createFolder(folder);
            AtomicFiles.replace(folder.resolve(Sha256.hex(code)), code);
        } catch (UncheckedIOException readOnly) {
            // the next process compiles again
        }
        return code;
    }

    private static byte[] compile(String source, CudaDriver.Version gpu) throws IOException {
        String remedy = ". Run pip install -U nvidia-cuda-nvrtc in an active virtual environment, then hone doctor";
        SymbolLookup nvrtc = CudaLibraries.compiler()
                .orElseThrow(() -> new IOException("libnvrtc.so.13 is missing" + remedy));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment holder = arena.allocate(ADDRESS);
            NativeCalls.call(nvrtc, "nvrtcCreateProgram", holder, arena.allocateFrom(source),
                    arena.allocateFrom("kernels.cu"), 0, NULL, NULL);
            MemorySegment program = holder.get(ADDRESS, 0);
            MemorySegment options = arena.allocate(ADDRESS, 3);
            options.setAtIndex(ADDRESS, 0, arena.allocateFrom("-arch=sm_" + gpu.major() + gpu.minor()));
            options.setAtIndex(ADDRESS, 1, arena.allocateFrom("-default-device"));
            options.setAtIndex(ADDRESS, 2, arena.allocateFrom("--no-cache")); // the cache of the driver
            boolean compiled = NativeCalls.call(nvrtc, "nvrtcCompileProgram", program, 3, options) == 0;
            String reader = compiled ? "nvrtcGetCUBIN" : "nvrtcGetProgramLog";
            MemorySegment size = arena.allocate(JAVA_LONG);
            NativeCalls.call(nvrtc, reader + "Size", program, size);
            MemorySegment result = arena.allocate(size.get(JAVA_LONG, 0) + 1);
            NativeCalls.call(nvrtc, reader, program, result);
            NativeCalls.call(nvrtc, "nvrtcDestroyProgram", holder);
            if (compiled) { return result.toArray(JAVA_BYTE); }
            throw new IOException("NVRTC cannot compile for compute capability " + gpu + " ("
                    + result.getString(0).lines().findFirst().orElse("no reason given") + ")" + remedy);
        }
    }

    private static MethodHandle handle(SymbolLookup library, String name, MemoryLayout result,
            MemoryLayout... arguments) {
        return Linker.nativeLinker().downcallHandle(library.findOrThrow(name),
                FunctionDescriptor.of(result, arguments));
    }

    /** Uses libtorch's current stream, so the kernel keeps its place among other ops and in a CUDA graph. */
    private void launch(String kernel, int blocks, MemorySegment arguments) {
        int error;
        try (Arena arena = Arena.ofConfined(); var current = torch.getCurrentStream((byte) device.index())) {
            MemorySegment function = Objects.requireNonNull(functions.get(kernel));
            MemorySegment stream = (MemorySegment) rawStream.invokeExact(current.address());
            error = (int) push.invokeExact(context);
            if (error == 0) {
                error = (int) launch.invokeExact(function, blocks, 1, 1, THREADS, 1, 1, 0, stream,
                        arena.allocateFrom(ADDRESS, arguments), NULL);
                int _ = (int) pop.invokeExact(arena.allocate(ADDRESS));
            }
        } catch (Throwable e) {
            throw new IllegalStateException(kernel + " could not be launched", e);
        }
        if (error != 0) { throw failure(kernel, error); }
    }
}
