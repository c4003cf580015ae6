package dev.hone.tensor;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.JarFiles;
import org.bytedeco.javacpp.Loader;

/**
 * Finds and opens the CUDA libraries that libtorch for GPUs links to. They are opened before libtorch, because the JVM
 * aborts if libtorch is loaded with only some of them. The launcher's {@code build.sh} searches the same folders.
 *
 * @param found the file of each library in the user's folders
 * @param older the folders that were skipped because they hold an older CUDA
 */
record CudaLibraries(Map<String, Path> found, List<Path> older) {
    /** The environment variable with folders to search first. */
    static final String SETTING = "HONE_CUDA_LIBS";

    /** A library and the Python package that contains it. */
    record Library(String file, String wheel) {}

    /** Each library comes after those that it links to. */
    static final List<Library> NEEDED = needed();
    /** Libraries that are loaded later by name: for some elementwise ops, for decompositions and for NCCL's binding. */
    private static final List<String> LATER = List.of("libnvrtc.so.13", "libcusolver.so.12", "libcusolverMg.so.12",
            "libcudnn_graph.so.9", "libcudnn_ops.so.9", "libcudnn_adv.so.9", "libcudnn_cnn.so.9");
    private static final List<String> OLDER = List.of("libcudart.so.12", "libcudart.so.11.0");
    private static final List<String> INSIDE = List.of("", "lib", "lib64", "targets/x86_64-linux/lib",
            "extras/CUPTI/lib64");

    private static List<Library> needed() {
        return JarFiles.text(CudaLibraries.class, "cuda-libraries.txt").lines().filter(line -> !line.startsWith("#"))
                .map(line -> line.split(":")).map(parts -> new Library(parts[0], parts[1])).toList();
    }

    /** The folders to search, the preferred one first. */
    static List<Path> roots(Map<String, String> environment) {
        return Stream.concat(
                Stream.of(SETTING, "LD_LIBRARY_PATH", "VIRTUAL_ENV", "CONDA_PREFIX", "CUDA_HOME", "CUDA_PATH")
                        .flatMap(name -> Stream.of(environment.getOrDefault(name, "").split(":")))
                        .filter(folder -> !folder.isEmpty()).map(Path::of),
                children(Path.of("/usr/local"), "cuda").stream()).distinct().toList();
    }

    /**
     * Searches folders for the libraries. A folder with CUDA 12 is skipped as a whole, because some of its files have
     * the same names as those of CUDA 13.
     */
    static CudaLibraries search(List<Path> roots) {
        Map<String, Path> found = new HashMap<>();
        List<Path> older = new ArrayList<>();
        for (Path root : roots) {
            List<Path> folders = folders(root);
            if (find(folders, NEEDED.getFirst().file()).isEmpty()
                    && OLDER.stream().anyMatch(name -> find(folders, name).isPresent())) {
                older.add(root);
                continue;
            }
            Stream.concat(NEEDED.stream().map(Library::file), LATER.stream())
                    .forEach(name -> find(folders, name).ifPresent(file -> found.putIfAbsent(name, file)));
        }
        return new CudaLibraries(found, older);
    }

    /** The folders with libraries in a toolkit, a Python environment, or the folder {@code nvidia} of the latter. */
    private static List<Path> folders(Path root) {
        List<Path> wheels = new ArrayList<>(List.of(root, root.resolve("nvidia")));
        children(root.resolve("lib"), "python").forEach(python -> wheels.add(python.resolve("site-packages/nvidia")));
        return Stream.concat(INSIDE.stream().map(root::resolve),
                wheels.stream().flatMap(folder -> Stream.of("cu13", "cudnn", "nccl", "cuda_runtime")
                        .map(wheel -> folder.resolve(wheel).resolve("lib"))))
                .filter(Files::isDirectory).toList();
    }

    private static List<Path> children(Path folder, String prefix) {
        return AtomicFiles.childrenIfReadable(folder).stream()
                .filter(child -> child.getFileName().toString().startsWith(prefix)).toList();
    }

    private static Optional<Path> find(List<Path> folders, String name) {
        return folders.stream().map(folder -> folder.resolve(name)).filter(Files::isRegularFile).findFirst();
    }

    /** Whether the Maven artifacts supply all libraries, because the user's are incomplete. Versions are not mixed. */
    private boolean fromJars() {
        return NEEDED.stream().allMatch(library -> inJar(library.file()).isPresent())
                && !NEEDED.stream().allMatch(library -> found.containsKey(library.file()));
    }

    /** Whether a Maven artifact supplies a library, so that JavaCPP must unpack the files that belong to it. */
    boolean usesJars() {
        return NEEDED.stream().map(Library::file).anyMatch(name -> !found.containsKey(name) && inJar(name).isPresent());
    }

    private static Optional<URL> inJar(String name) {
        return Optional.ofNullable(CudaLibraries.class.getResource("/org/bytedeco/cuda/linux-x86_64/" + name));
    }

    /** Opens the libraries for the life of the process, and returns those that are missing or damaged. */
    List<String> open() {
        Map<String, Path> installed = fromJars() ? Map.of() : found;
        List<String> missing = new ArrayList<>();
        for (Library library : NEEDED) {
            String name = library.file();
            Optional<Path> file = Optional.ofNullable(installed.get(name))
                    .or(() -> inJar(name).map(CudaLibraries::unpack));
            if (!open(file.map(Path::toString).orElse(name))) { missing.add(name); }
        }
        if (missing.isEmpty()) {
            LATER.stream().filter(installed::containsKey).forEach(name -> open("" + installed.get(name)));
        }
        return missing;
    }

    /**
     * Opens libtorch's solvers and decompositions, if cuSOLVER is there. libtorch asks for this library by name at the
     * first such op, but JavaCPP does not unpack it.
     */
    static void openLinearAlgebra() {
        String file = "/org/bytedeco/pytorch/linux-x86_64-gpu/libtorch_cuda_linalg.so";
        Optional.ofNullable(CudaLibraries.class.getResource(file)).ifPresent(found -> open(unpack(found).toString()));
    }

    /** Opens NVRTC; empty if it is missing. */
    static Optional<SymbolLookup> compiler() {
        String name = "libnvrtc.so.13";
        boolean opened = open(name) || inJar(name).filter(file -> open(unpack(file).toString())).isPresent();
        return opened ? Optional.of(SymbolLookup.libraryLookup(name, Arena.global())) : Optional.empty();
    }

    private static Path unpack(URL library) {
        try {
            return Loader.cacheResource(library).toPath();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot unpack " + library + ": free some space in " + Engine.cache(), e);
        }
    }

    /** @param library a path, or a name that the system's loader resolves */
    private static boolean open(String library) {
        try {
            SymbolLookup.libraryLookup(library, Arena.global());
            return true;
        } catch (IllegalArgumentException absent) {
            return false;
        }
    }

    /** The Python packages that contain some libraries, separated by spaces. */
    static String wheels(List<String> files) {
        return NEEDED.stream().filter(library -> files.contains(library.file())).map(Library::wheel).distinct()
                .collect(Collectors.joining(" "));
    }
}
