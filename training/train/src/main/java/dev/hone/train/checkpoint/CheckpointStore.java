package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Sha256;
import dev.hone.tensor.Machine;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsException;
import dev.hone.tensor.safetensors.SafetensorsWriter;

/**
 * Writes the checkpoints of a run in the background, one at a time, and keeps the newest ones and the best. Each
 * checkpoint is written to a temporary folder, synced and renamed, with a digest of every file. A killed process or a
 * full disk therefore never damages older checkpoints.
 *
 * <p>Each folder {@code checkpoint-STEP/} contains {@code model.safetensors}, {@code optimizer.safetensors},
 * {@code state.json}, the extra files and {@code manifest.json}. If the extra files include
 * {@code adapter_config.json}, the weights are those of an adapter, in {@code adapter_model.safetensors}. The file
 * {@code best} contains the name of the best checkpoint. The writer must hold the {@link OutFolder}; use
 * {@link CheckpointFolder} to read at the same time.
 */
public final class CheckpointStore implements AutoCloseable {
    /** Part of the free memory that copies may use. */
    private static final double SHARE = 0.8;

    private final CheckpointFolder folder;
    private final int keepLast;
    private final TensorFiles tensorFiles;
    private final boolean writes;
    private final CheckpointParts parts;
    private final ExecutorService background = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("hone-checkpoint").daemon().factory());
    private final AtomicReference<Optional<CheckpointException>> failure = new AtomicReference<>(Optional.empty());
    private final Set<Long> broken = ConcurrentHashMap.newKeySet();
    private final HostCopy modelCopy = new HostCopy();
    private final HostCopy optimizerCopy = new HostCopy();
    private LongSupplier freeMemory = Machine::memoryAvailable;
    private Future<Path> inFlight = CompletableFuture.completedFuture(Path.of(""));
    private boolean closed;
    private long saves;
    private volatile Layout layout = weights -> weights;
    private UnaryOperator<Checkpoint> conversion = UnaryOperator.identity();

    /** Arranges the copied tensors as the files of a model folder. Its methods run on the background thread. */
    public interface Layout {
        /** The tensors of the weights file. */
        List<SafetensorsEntry> weights(List<SafetensorsEntry> weights);

        /** Further files of the model, by name, with tensors from the run's state. */
        default Map<String, List<SafetensorsEntry>> extraFiles(List<SafetensorsEntry> state) { return Map.of(); }
    }

    /** Writes and syncs a file of tensors. */
    @FunctionalInterface
    interface TensorFiles {
        SafetensorsWriter.Written write(Path file, List<SafetensorsEntry> entries);
    }

    private CheckpointStore(CheckpointFolder folder, int keepLast, TensorFiles tensorFiles,
            boolean writes, CheckpointParts parts) {
        this.folder = folder;
        this.keepLast = keepLast;
        this.tensorFiles = tensorFiles;
        this.writes = writes;
        this.parts = parts;
    }

    /**
     * Opens a folder for writing. Creates it if it is missing and removes incomplete files of killed processes. Of
     * several ranks that share the optimizer state, the first one calls this. Each rank saves its part at the same
     * time.
     *
     * @param folder output folder of the run
     * @param keepLast number of newest checkpoints to keep, at least 1; the best one is kept in addition
     * @param warnings receives problems that do not stop a save, also from the background thread
     * @throws CheckpointException if the folder is not writable
     */
    public static CheckpointStore open(Path folder, int keepLast, Consumer<String> warnings, Collective ranks) {
        return open(folder, keepLast, warnings, SafetensorsWriter::write, new CheckpointParts(ranks));
    }

    static CheckpointStore open(Path folder, int keepLast, Consumer<String> warnings, TensorFiles tensorFiles,
            CheckpointParts parts) {
        if (keepLast < 1) {
            throw new IllegalArgumentException("found keepLast " + keepLast + ", expected at least 1");
        }
        try {
            AtomicFiles.createFolder(folder);
            new RunFolder(folder).clearLeftovers(warnings);
        } catch (UncheckedIOException unwritable) {
            throw new CheckpointException(unwritable);
        }
        return new CheckpointStore(new CheckpointFolder(folder, warnings), keepLast, tensorFiles, true, parts);
    }

    /**
     * Opens the store of another process, for a rank that adds its part of the optimizer state to each checkpoint.
     */
    public static CheckpointStore reading(Path folder, Consumer<String> warnings, Collective ranks) {
        return new CheckpointStore(new CheckpointFolder(folder, warnings), 1, SafetensorsWriter::write,
                false, new CheckpointParts(ranks));
    }

    /** Sets the layout of later checkpoints. By default the weights are written as they are given. */
    public void layout(Layout chosen) { layout = chosen; }

    /** Sets the function through which each checkpoint passes when it is opened. */
    public void conversion(UnaryOperator<Checkpoint> chosen) { conversion = chosen; }

    /** Returns whether this store writes checkpoints. */
    public boolean writes() { return writes; }

    /**
     * Copies the tensors, starts writing a checkpoint in the background and returns. If the copies would need most of
     * the free memory, it writes the tensors one by one instead and returns when they are written. Waits first for a
     * save in progress. Replaces an existing checkpoint of the same step.
     *
     * @param model trained weights by name
     * @param optimizer all other tensors that are needed to resume
     * @param extras small files to add, such as configuration and tokenizer, by name without a path
     * @return the checkpoint's folder; if the save fails, an {@link ExecutionException} with a
     *     {@link CheckpointException} as its cause
     * @throws CheckpointException if an earlier save failed and the error was not yet thrown, or if there is too little
     *     memory for the copies. No save was started in this case, so the caller can try again.
     */
    public synchronized Future<Path> saveAsync(CheckpointState state, Map<String, Tensor> model,
            Map<String, Tensor> optimizer, Map<String, byte[]> extras) {
        if (modelCopy.missing(model) + optimizerCopy.missing(optimizer) > SHARE * freeMemory.getAsLong()) {
            return saveDirectly(state, model, optimizer, extras);
        }
        return save(state, extras, () -> modelCopy.fill(model), () -> optimizerCopy.fill(optimizer));
    }

    /** @param bytes returns the free memory for copies */
    void freeMemory(LongSupplier bytes) { freeMemory = bytes; }

    /**
     * Like {@link #saveAsync}, for the end of training: writes the tensors without copying them first and waits for the
     * result.
     */
    public synchronized void saveLast(CheckpointState state, Map<String, Tensor> model, Map<String, Tensor> optimizer,
            Map<String, byte[]> extras) {
        saveDirectly(state, model, optimizer, extras);
    }

    private Future<Path> saveDirectly(CheckpointState state, Map<String, Tensor> model, Map<String, Tensor> optimizer,
            Map<String, byte[]> extras) {
        Future<Path> saved = save(state, extras, () -> {
            modelCopy.close();
            optimizerCopy.close();
            return HostCopy.lent(model);
        }, () -> HostCopy.lent(optimizer));
        awaitFlight();
        return saved;
    }

    private Future<Path> save(CheckpointState state, Map<String, byte[]> extras,
            Supplier<List<SafetensorsEntry>> model, Supplier<List<SafetensorsEntry>> optimizer) {
        if (closed) {
            throw new IllegalStateException(
                    "the checkpoint store of " + folder.folder() + " is used after it was closed");
        }
        if (!writes()) { return give(state.step(), optimizer); }
        Map<String, byte[]> checked = checked(extras);
        awaitIdle();
        long save = saves++;
        List<SafetensorsEntry> weights = model.get();
        List<SafetensorsEntry> moments = optimizer.get();
        inFlight = background.submit(() -> write(state, save, weights, moments, checked));
        return inFlight;
    }

    private Future<Path> give(long step, Supplier<List<SafetensorsEntry>> optimizer) {
        if (parts.ranks().size() == 1) { return inFlight; }
        awaitFlight();
        long save = saves++;
        List<SafetensorsEntry> moments = optimizer.get();
        inFlight = background.submit(() -> parts.give(save, folder.path(step), file -> tensors(file, moments)));
        return inFlight;
    }

    private static Map<String, byte[]> checked(Map<String, byte[]> extras) {
        Map<String, byte[]> copies = new LinkedHashMap<>();
        extras.forEach((name, bytes) -> {
            if (!Checkpoint.plain(name) || Checkpoint.RESERVED.contains(name)) {
                throw new IllegalArgumentException("extra file '" + name + "' of a checkpoint: expected a plain name"
                        + " other than " + Checkpoint.RESERVED);
            }
            copies.put(name, bytes.clone());
        });
        return Collections.unmodifiableMap(copies);
    }

    /** Runs on the background thread. */
    private Path write(CheckpointState state, long save, List<SafetensorsEntry> model,
            List<SafetensorsEntry> optimizer, Map<String, byte[]> extras) {
        long step = state.step();
        Path target = folder.path(step);
        try {
            RunFiles.replace(target, staging -> fill(staging, state, save, model, optimizer, extras));
            broken.remove(step);
            if (state.isBest()) { folder.point(step); }
        } catch (IOException | RuntimeException | Error e) {
            CheckpointException failed = new CheckpointException("The checkpoint of step " + step + " was not saved: "
                    + describeFailure(target, e) + ". Older checkpoints are unchanged.", e);
            failure.set(Optional.of(failed));
            throw failed;
        }
        prune(step);
        return target;
    }

    private void fill(Path staging, CheckpointState state, long save, List<SafetensorsEntry> model,
            List<SafetensorsEntry> optimizer, Map<String, byte[]> extras) {
        List<Checkpoint.Entry> files = new ArrayList<>();
        files.add(tensors(staging.resolve(Checkpoint.weights(extras.keySet())), layout.weights(model)));
        layout.extraFiles(optimizer).forEach((name, entries) -> files.add(tensors(staging.resolve(name), entries)));
        files.add(tensors(staging.resolve(Checkpoint.OPTIMIZER), optimizer));
        extras.forEach((name, bytes) -> files.add(small(staging, name, bytes)));
        files.add(small(staging, Checkpoint.STATE, CheckpointJson.bytes(state)));
        files.addAll(parts.take(save, staging));
        RunFiles.write(staging.resolve(Checkpoint.MANIFEST),
                CheckpointJson.bytes(new Checkpoint.Manifest(Checkpoint.FORMAT,
                        Optional.of(HoneVersion.here()), state.step(), files)));
    }

    private Checkpoint.Entry tensors(Path file, List<SafetensorsEntry> entries) {
        SafetensorsWriter.Written written = tensorFiles.write(file, entries);
        return new Checkpoint.Entry(String.valueOf(file.getFileName()), written.bytes(), written.sha256());
    }

    private static Checkpoint.Entry small(Path staging, String name, byte[] bytes) {
        RunFiles.write(staging.resolve(name), bytes);
        return new Checkpoint.Entry(name, bytes.length, Sha256.hex(bytes));
    }

    static String describeFailure(Path target, Throwable e) {
        String message = switch (e) {
            case IOException io -> AtomicFiles.unwritable(target, io).getMessage();
            case UncheckedIOException io -> io.getMessage();
            case SafetensorsException file -> file.getMessage();
            default -> e.toString();
        };
        return String.valueOf(message).replaceFirst("\\.$", "");
    }

    private void prune(long written) {
        try {
            Set<Long> kept = new HashSet<>(Set.of(written));
            folder.pointed().ifPresent(name -> RunFiles.step(name).ifPresent(kept::add));
            for (long step : surplus(folder.steps(), broken, keepLast, kept)) {
                RunFiles.removeCheckpoint(folder.path(step));
                broken.remove(step);
            }
        } catch (IOException | RuntimeException e) {
            folder.warnings().accept("Old checkpoints in " + folder.folder() + " could not be deleted (" + e
                    + "): delete them by hand before the disk is full.");
        }
    }

    /**
     * Returns the steps to delete.
     *
     * @param steps all existing steps, newest first
     * @param broken steps of damaged checkpoints, which do not count towards {@code keepLast}
     * @param keepLast number of valid checkpoints to keep
     * @param kept steps to keep regardless of age: the best one and the one just written
     */
    static List<Long> surplus(List<Long> steps, Set<Long> broken, int keepLast, Set<Long> kept) {
        List<Long> good = steps.stream().filter(step -> !broken.contains(step)).toList();
        if (good.size() <= keepLast) { return List.of(); }
        long oldest = good.get(keepLast - 1);
        return steps.stream().filter(step -> step < oldest && !kept.contains(step)).toList();
    }

    /**
     * Waits for a save in progress.
     *
     * @throws CheckpointException if a save failed and the error was not yet thrown by this method or
     *     {@link #saveAsync}
     */
    public synchronized void awaitIdle() {
        awaitFlight();
        Optional<CheckpointException> failed = failure.getAndSet(Optional.empty());
        if (failed.isPresent()) {
            throw new CheckpointException(String.valueOf(failed.get().getMessage()), failed.get());
        }
    }

    /** Waits for a save in progress and ignores its errors. */
    public synchronized void awaitFlight() {
        boolean interrupted = false;
        while (!inFlight.isDone()) {
            try {
                inFlight.get();
            } catch (InterruptedException e) {
                // An interrupt ends the training loop at its next step. It must not abort the save in progress.
                interrupted = true;
            } catch (ExecutionException e) {
                // The save has stored the error in failure.
                break;
            }
        }
        if (interrupted) { Thread.currentThread().interrupt(); }
    }

    /**
     * Opens the newest valid checkpoint after verifying every byte. Damaged ones are skipped with a warning that
     * contains the reason. The caller closes the result.
     */
    public synchronized Optional<Checkpoint> newestGood() {
        awaitFlight();
        Optional<Checkpoint> found = folder.newestGood().map(conversion);
        long good = found.map(checkpoint -> checkpoint.state().step()).orElse(-1L);
        folder.steps().stream().filter(step -> step > good).forEach(broken::add);
        // A process killed after renaming a checkpoint leaves the previous name in the file best.
        if (writes() && found.isPresent() && found.get().state().isBest()
                && !folder.pointed().equals(Optional.of(RunFiles.checkpoint(good)))) {
            folder.point(good);
        }
        return found;
    }

    /**
     * Opens the newest valid checkpoint up to a step, or the oldest valid one if all are later. The caller closes the
     * result.
     */
    public synchronized Optional<Checkpoint> goodUpTo(long step) {
        awaitFlight();
        return folder.goodUpTo(step).map(conversion);
    }

    /** Opens the best checkpoint; see {@link CheckpointFolder#best}. */
    public synchronized Optional<Checkpoint> best() {
        awaitFlight();
        return folder.best().map(conversion);
    }

    /**
     * Waits for a save in progress and frees the copies.
     *
     * @throws CheckpointException if a save failed and the error was not yet thrown
     */
    @Override public synchronized void close() {
        if (closed) { return; }
        closed = true;
        try {
            awaitIdle();
        } finally {
            background.shutdown();
            modelCopy.close();
            optimizerCopy.close();
        }
    }
}
