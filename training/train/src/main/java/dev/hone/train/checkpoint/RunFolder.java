package dev.hone.train.checkpoint;

import module java.base;

import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.model.HubFolder;
import dev.hone.model.StoredManifest;
import dev.hone.model.hub.ModelFolder;
import dev.hone.tensor.collective.Collective;

/**
 * The output folder of a run: paths of its files, and rules for which files belong to a run. Only files of a run are
 * ever removed or replaced.
 *
 * @param root the folder's path
 */
public record RunFolder(Path root) {
    /** Suffix of the folder with an adapter whose merged model is in the folder without the suffix. */
    public static final String ADAPTER = "-adapter";
    /** Name of the folder with the averaged weights of the model. */
    public static final String AVERAGED = "model-averaged";

    /** Name of the folder with the last weights of an online run that showed no sign of a collapse. */
    public static final String HEALTHY = "checkpoint-healthy";
    /** Suffix of the files in {@link #episodes}. */
    public static final String EPISODES = ".episodes";
    private static final List<String> MODELS = Stream.of("model", AVERAGED, "critic", "cost_critic")
            .flatMap(name -> Stream.of(name, name + ADAPTER)).toList();
    private static final String DIGEST = "[0-9a-f]{32}";
    private static final String KEPT = DIGEST + "\\.(safetensors|answers)";

    /**
     * Creates the folder if it is missing and tries its file operations, so that a run fails before training and not at
     * its first checkpoint.
     *
     * @throws java.io.UncheckedIOException if the folder cannot be created or written
     */
    public static RunFolder open(Path root) {
        AtomicFiles.createFolder(root);
        new FolderTrial(root).run();
        return new RunFolder(root);
    }

    /** @throws CheckpointException on every rank if any rank does not see files that the first rank writes here */
    public void requireShared(Collective ranks) {
        requireShared(ranks, "each rank writes a part of every checkpoint",
                "Set --out to a folder that all hosts can access, or use --sharding none.");
    }

    /** @param reason why the ranks need the folder */
    public void requireShared(Collective ranks, String reason, String remedy) {
        try {
            Path probe = Files.createTempFile(root, ".probe", "");
            byte[] name = String.valueOf(probe.getFileName()).getBytes(StandardCharsets.UTF_8);
            Path first = root.resolve(new String(ranks.gather(name).getFirst(), StandardCharsets.UTF_8));
            double blind = ranks.sum(Files.exists(first) ? 0 : 1)[0];
            Files.deleteIfExists(probe);
            if (blind > 0) {
                throw CheckpointException.of(Math.round(blind) + " of " + ranks.size()
                        + " ranks that cannot see the folder",
                        "a folder that all ranks share, because " + reason, root, remedy);
            }
        } catch (IOException e) {
            throw AtomicFiles.unwritable(root, e);
        }
    }

    public Path metrics() { return root.resolve("metrics.jsonl"); }

    public Path manifest() { return root.resolve(StoredManifest.FILE); }

    public Path report() { return root.resolve("report.html"); }

    public Path verdict() { return root.resolve("verdict.json"); }

    public Path guidelines() { return root.resolve("guidelines.json"); }

    /** The answers of the verdict's check that became worse. */

    public Path worseAnswers() { return root.resolve("worse-answers.json"); }

    /** The held-out prompts on which an export is compared with the model. */
    public Path heldOut() { return root.resolve("held-out.json"); }

    /** The completions and scores that evaluations and checks have measured. */
    Path results() { return root.resolve("results.cache"); }

    /** Digests of the prompts that the model has learned. */
    public Path trainedPrompts() { return root.resolve("trained-prompts.bin"); }

    /** The answers that the run rehearses. */
    public Path rehearsedAnswers() { return root.resolve("rehearsed-answers.json"); }

    public Path warnings() { return root.resolve("warnings.jsonl"); }

    public Path rollouts() { return root.resolve("rollouts.jsonl"); }

    /** Memory-mapped file for {@code optim_offload}, deleted after the run. */
    public Path optimizerState() { return root.resolve("optimizer-state.mapped"); }

    /** Memory-mapped file for {@code activation_offloading}, deleted after the run. */
    public Path activations() { return root.resolve("activations.mapped"); }

    public Path tensorBoard() { return root.resolve("tensorboard"); }

    /** Default cache folder for the reference model's log-probs. */
    public Path reference() { return root.resolve("reference"); }

    /** Episodes that cannot be played again. */
    public Path episodes() { return root.resolve("episodes"); }

    private List<Path> files() {
        return List.of(metrics(), report(), verdict(), worseAnswers(), guidelines(), heldOut(),
                rollouts(), warnings(), results(),
                trainedPrompts(), rehearsedAnswers(), root.resolve(CheckpointFolder.BEST), manifest());
    }

    private List<Path> models() { return MODELS.stream().map(root::resolve).toList(); }

    List<Path> checkpoints() {
        CheckpointFolder checkpoints = new CheckpointFolder(root, warning -> {});
        return checkpoints.steps().stream().map(checkpoints::path).toList();
    }

    /** Returns all paths that a run can write here. */
    Stream<Path> written() {
        return Stream
                .of(files(), models(), checkpoints(),
                        List.of(root.resolve(HEALTHY), tensorBoard(), reference(), episodes()))
                .flatMap(List::stream);
    }

    /** Returns the folders that contain a model of this run. */
    public List<Path> finished() {
        return models().stream().filter(folder -> Files.isDirectory(folder) && !isEarlier(folder))
                .filter(folder -> AtomicFiles.names(folder).stream().anyMatch(ModelFolder::isPart)).toList();
    }

    /** Whether a model is that of an overwritten run, which stays until this run has saved its own. */
    public static boolean isEarlier(Path model) { return Files.exists(earlierMark(model)); }

    private static Path earlierMark(Path model) { return model.resolveSibling("." + model.getFileName() + ".earlier"); }

    /** Writes a model folder atomically. The user's files in the previous folder move to the new one. */
    public void put(String name, Consumer<Path> writer) {
        Path target = root.resolve(name);
        AtomicFiles.writing(target, () -> RunFiles.replace(target, writer));
        RunFiles.remove(earlierMark(target));
    }

    /** Removes the models of an overwritten run that this run has not replaced. */
    public void removeEarlier() {
        for (Path model : models()) {
            if (isEarlier(model)) { AtomicFiles.writing(model, () -> remove(model, ModelFolder::isPart)); }
            RunFiles.remove(earlierMark(model));
        }
    }

    /** Lets a writer fill a temporary folder, and returns the content of its files by name. */
    public Map<String, byte[]> capture(Consumer<Path> writer) {
        Path staging = RunFiles.temporary(root.resolve("model"));
        AtomicFiles.createFolder(staging);
        try {
            writer.accept(staging);
            Map<String, byte[]> files = new TreeMap<>();
            AtomicFiles.names(staging).forEach(name -> files.put(name, AtomicFiles.read(staging.resolve(name))));
            return files;
        } finally {
            HubFolder.remove(staging);
        }
    }

    /**
     * Removes the files of previous runs, and marks their models as {@linkplain #isEarlier earlier} ones. The caller
     * must hold the {@link OutFolder}.
     */
    public void clear() {
        removeHealthy();
        try {
            for (Path model : finished()) { RunFiles.write(earlierMark(model), new byte[0]); }
            for (Path checkpoint : checkpoints()) { RunFiles.removeCheckpoint(checkpoint); }
            for (Path cache : folders(reference())) { remove(cache, name -> name.matches(KEPT)); }
            remove(reference(), name -> false);
            remove(episodes(), name -> name.endsWith(EPISODES));
            remove(tensorBoard(), name -> name.startsWith("events.out.tfevents."));
            for (Path file : files()) { Files.deleteIfExists(file); }
        } catch (IOException e) {
            throw CheckpointException.of("an older run that cannot be removed (" + e + ")",
                    "a folder that can be cleared", root,
                    "Remove it by hand or choose another folder.");
        }
    }

    /** Removes the weights that were kept for the case of a collapse. */
    public void removeHealthy() {
        AtomicFiles.writing(root.resolve(HEALTHY), () -> {
            for (String name : List.of(HEALTHY, HEALTHY + ADAPTER)) { remove(root.resolve(name), ModelFolder::isPart); }
        });
    }

    private static void remove(Path folder, Predicate<String> selected) throws IOException {
        if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) { return; }
        for (String name : AtomicFiles.names(folder).stream().filter(selected).sorted().toList()) {
            Files.deleteIfExists(folder.resolve(name));
        }
        try {
            Files.delete(folder);
        } catch (DirectoryNotEmptyException others) {
            // The remaining files do not belong to a run.
        }
    }

    private static List<Path> folders(Path folder) {
        return Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
                ? AtomicFiles.names(folder).stream().filter(name -> name.matches(DIGEST)).map(folder::resolve).toList()
                : List.of();
    }

    /**
     * Finishes the moves of killed processes, and removes their incomplete files. The caller must hold the folder's
     * lock, because another process could still be writing them.
     */
    public void clearLeftovers(Consumer<String> warnings) {
        FolderMove.pendingIn(root).forEach(move -> AtomicFiles.writing(move.target(), move::finish));
        new FolderTrial(root).clearLeftovers();
        try {
            for (String name : AtomicFiles.names(root)) {
                Path leftover = root.resolve(name);
                if (RunFiles.aside(name) && Files.isDirectory(leftover, LinkOption.NOFOLLOW_LINKS)) {
                    RunFiles.settle(leftover);
                }
            }
            for (Path file : files()) { Files.deleteIfExists(file.resolveSibling(file.getFileName() + ".tmp")); }
            for (String name : AtomicFiles.names(root)) {
                if (name.matches("(optimizer-state|activations)\\.mapped(\\.\\d+)?")) {
                    Files.deleteIfExists(root.resolve(name)); // one file per rank
                }
            }
            for (Path cache : folders(reference())) {
                for (String name : AtomicFiles.names(cache)) {
                    if (name.matches(KEPT + "(\\..*)?\\.tmp")) { Files.deleteIfExists(cache.resolve(name)); }
                }
            }
        } catch (IOException | UncheckedIOException failure) {
            Notice.warning("unused_file",
                    "The temporary files of a killed run in " + root + " could not be deleted (" + failure
                            + "): delete the .tmp files and folders there by hand.")
                    .sendTo(warnings);
        }
    }

    /** Held-out prompts for a blind rating, if only a learned reward has seen a gain. */
    public Path promptsToRate() { return root.resolve("prompts-to-rate.jsonl"); }
}
