package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.tensor.safetensors.TensorInfo;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.Tensor;
import dev.hone.model.AdapterFolder;
import dev.hone.tensor.safetensors.SafetensorsException;
import dev.hone.tensor.safetensors.SafetensorsFile;
import org.jspecify.annotations.Nullable;

/**
 * An open checkpoint whose files match their digests. The tensors are memory-mapped, so loading them needs no second
 * copy in memory. Keep the checkpoint open as long as tensors that use its memory are in use.
 *
 * @param model the trained weights by name: the adapter's if the run trains an adapter, otherwise the model's
 * @param optimizer all other tensors of the run's state; one file per rank if the state is sharded
 * @param format version of the file format, for the package that converts it
 * @param reader see {@link #tensors}
 */
public record Checkpoint(Path folder, CheckpointState state, SafetensorsFile model, List<SafetensorsFile> optimizer,
        long format, Function<Predicate<String>, Map<String, Tensor>> reader) implements AutoCloseable {
    /** Settings and data that determine the result of the run. */
    public static final String RUN = "run.json";
    static final String MANIFEST = "manifest.json";
    static final String OPTIMIZER = "optimizer.safetensors";
    static final String STATE = "state.json";
    static final int FORMAT = 3;
    private static final Pattern OPTIMIZERS = Pattern.compile("optimizer(-rank-\\d+)?\\.safetensors");
    private static final String MODEL = "model.safetensors";
    /** Reserved names, not allowed for extra files. */
    static final List<String> RESERVED = List.of(MODEL, AdapterFolder.WEIGHTS, OPTIMIZER, STATE, MANIFEST);
    private static final String ADVICE = "The checkpoint is damaged or was edited: use another one.";

    /**
     * Content of {@code manifest.json}, which is written last.
     *
     * @param hone version of Hone that wrote the checkpoint
     * @param files all files except the manifest
     */
    record Manifest(long format, Optional<String> hone, long step, List<Entry> files) {}

    /** The part of the manifest that all formats share. */
    private record Writer(long format, Optional<String> hone) {}

    /** Size and digest of a file at the time it was written. The name has no path. */
    record Entry(String name, long bytes, String sha256) {}

    /**
     * Returns the name of the weights file. A checkpoint with an adapter configuration is also a valid adapter folder.
     */
    static String weights(Collection<String> names) {
        return names.contains(AdapterFolder.CONFIG) ? AdapterFolder.WEIGHTS : MODEL;
    }

    /** Checks that a file name cannot leave its folder. A damaged manifest can contain null. */
    static boolean plain(@Nullable String name) { return name != null && name.matches("[A-Za-z0-9_][A-Za-z0-9._-]{0,199}"); }

    /**
     * Checks a checkpoint's files against the sizes and SHA-256 digests in its manifest, and opens it.
     *
     * @param folder a folder named {@code checkpoint-STEP}
     * @throws CheckpointException if a file is missing, truncated or edited, or if the folder name has a different step
     */
    public static Checkpoint open(Path folder) {
        return open(folder, damaged -> { throw new CheckpointException(damaged); });
    }

    /**
     * Like {@link #open(Path)}, but accepts damage in files that resuming does not need and reports it to
     * {@code companions}.
     */
    static Checkpoint open(Path folder, Consumer<String> companions) {
        Manifest manifest = manifest(folder);
        Set<String> names = manifest.files.stream().map(Entry::name).collect(Collectors.toSet());
        List<String> optimizer = names.stream().filter(OPTIMIZERS.asMatchPredicate()).sorted().toList();
        Set<String> needed = new HashSet<>(List.of(weights(names), STATE, RUN));
        needed.addAll(optimizer);
        List<Entry> run = manifest.files.stream().filter(file -> needed.contains(file.name)).toList();
        run.forEach(file -> requireWhole(file, folder.resolve(file.name)));
        manifest.files.stream().filter(file -> !run.contains(file)).forEach(file -> {
            try {
                requireWhole(file, folder.resolve(file.name));
            } catch (CheckpointException damaged) {
                companions.accept(String.valueOf(damaged.getMessage()));
            }
        });
        CheckpointState state = read(folder.resolve(STATE), CheckpointState.class);
        String name = RunFiles.checkpoint(state.step());
        if (manifest.step != state.step() || !name.equals(String.valueOf(folder.toAbsolutePath().getFileName()))) {
            throw CheckpointException.of("the state of step " + state.step() + " and the manifest of step "
                    + manifest.step, "both of the step in the folder's name", folder,
                    "The checkpoint was renamed or edited: restore its name or use another one.");
        }
        List<SafetensorsFile> open = new ArrayList<>();
        try {
            open.add(tensors(folder.resolve(weights(names))));
            optimizer.forEach(file -> open.add(tensors(folder.resolve(file))));
            List<SafetensorsFile> parts = List.copyOf(open.subList(1, open.size()));
            return new Checkpoint(folder, state, open.getFirst(), parts, manifest.format,
                    wanted -> copies(parts, wanted));
        } catch (CheckpointException e) {
            open.forEach(SafetensorsFile::close);
            throw e;
        }
    }

    /**
     * Reads {@link #RUN} without opening the tensors.
     *
     * @throws CheckpointException if the file does not match its digest
     */
    static byte[] run(Path folder) {
        manifest(folder).files.stream().filter(file -> file.name.equals(RUN))
                .forEach(file -> requireWhole(file, folder.resolve(RUN)));
        return content(folder.resolve(RUN));
    }

    /** @throws CheckpointException if a newer version of Hone has written the checkpoint. A damaged one passes. */
    public static void requireNotNewer(Path folder) {
        Path file = folder.resolve(MANIFEST);
        CheckpointJson.readIfValid(file, Writer.class).filter(writer -> writer.format > FORMAT)
                .ifPresent(writer -> {
                    throw unknownFormat(writer, file);
                });
    }

    private static CheckpointException unknownFormat(Writer writer, Path file) {
        return CheckpointException.of("checkpoint format " + writer.format, "format " + FORMAT + " or older", file,
                writer.hone.map(version -> "It was written by Hone " + version + ": resume with that version or a"
                        + " newer one. This is Hone " + HoneVersion.here() + ".")
                        .orElse("It was written by another version of Hone: resume with that one."));
    }

    private static Manifest manifest(Path folder) {
        Path file = folder.resolve(MANIFEST);
        Writer writer = read(file, Writer.class);
        if (writer.format < 1 || writer.format > FORMAT) { throw unknownFormat(writer, file); }
        Manifest manifest = read(file, Manifest.class);
        List<String> names = manifest.files.stream().map(Entry::name).toList();
        if (!names.stream().allMatch(Checkpoint::plain)) {
            throw CheckpointException.of("a file name with other than letters, digits, '.', '_' and '-'",
                    "the name of a file in the same folder", file, ADVICE);
        }
        List<String> required = List.of(weights(names), OPTIMIZER, STATE);
        if (!names.containsAll(required)) {
            throw CheckpointException.of("the files " + names, "all of " + required, file, ADVICE);
        }
        return manifest;
    }

    private static void requireWhole(Entry written, Path file) {
        try {
            FileDigest found = FileDigest.of(file);
            if (found.bytes() != written.bytes || !found.sha256().equals(written.sha256)) {
                throw CheckpointException.of(found.bytes() + " bytes with the SHA-256 " + found.sha256(),
                        written.bytes + " with " + written.sha256 + " as listed in the manifest", file, ADVICE);
            }
        } catch (UncheckedIOException failure) {
            throw new CheckpointException(failure);
        }
    }

    private static <R extends Record> R read(Path file, Class<R> type) {
        return CheckpointJson.read(content(file), type, file);
    }

    private static byte[] content(Path file) {
        try {
            return Files.readAllBytes(file);
        } catch (IOException failure) {
            throw new CheckpointException(AtomicFiles.unreadable(file, failure));
        }
    }

    private static SafetensorsFile tensors(Path file) {
        try {
            return SafetensorsFile.open(file);
        } catch (SafetensorsException e) {
            throw new CheckpointException(e);
        }
    }

    /**
     * Copies all tensors except the weights into the open scope.
     *
     * @param wanted selects tensors by name
     */
    public Map<String, Tensor> tensors(Predicate<String> wanted) { return reader.apply(wanted); }

    private static Map<String, Tensor> copies(List<SafetensorsFile> files, Predicate<String> wanted) {
        Map<String, Tensor> tensors = new LinkedHashMap<>();
        for (SafetensorsFile file : files) {
            for (String name : file.names().stream().filter(wanted).toList()) {
                TensorInfo info = file.info(name);
                tensors.put(name, Tensors.copyOf(file.data(name), info.dtype(), info.shape()));
            }
        }
        return tensors;
    }

    /**
     * Reads an extra file of the checkpoint.
     *
     * @throws CheckpointException if the checkpoint has no file with this name
     */
    public byte[] file(String name) {
        Path file = folder.resolve(name);
        if (!plain(name) || !Files.isRegularFile(file)) {
            throw CheckpointException.of("no file '" + name + "'", "a file that was saved with the checkpoint", folder,
                    "Resume with the Hone version and the method that wrote the checkpoint.");
        }
        return content(file);
    }

    @Override public void close() {
        model.close();
        optimizer.forEach(SafetensorsFile::close);
    }
}
