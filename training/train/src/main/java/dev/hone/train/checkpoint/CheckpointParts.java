package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.tensor.collective.Collective;

/**
 * Combines the state of several ranks into one checkpoint. Each rank writes its part to a temporary folder at the same
 * time; the first rank then moves the files into the checkpoint.
 */
record CheckpointParts(Collective ranks) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** Message from a rank to the first rank: the temporary folder and either the written file or the error. */
    record PartReport(String folder, Optional<Checkpoint.Entry> file, String failure) {}

    /** File name of a rank's part in a checkpoint. */
    static String name(int rank) { return "optimizer-rank-" + rank + ".safetensors"; }

    private static String key(long save, int rank) { return "checkpoint/" + save + "/" + rank; }

    /**
     * Writes this rank's part and notifies the first rank. Called on all ranks except the first.
     *
     * @param save index of the save in this run, equal on all ranks
     * @param target folder of the checkpoint
     */
    Path give(long save, Path target, Function<Path, Checkpoint.Entry> writer) {
        Path aside = RunFiles.temporary(target);
        PartReport report;
        try {
            Files.createDirectory(aside);
            report = new PartReport(String.valueOf(aside.getFileName()),
                    Optional.of(writer.apply(aside.resolve(name(ranks.rank())))),
                    "");
        } catch (IOException | RuntimeException e) {
            report = new PartReport(String.valueOf(aside.getFileName()), Optional.empty(),
                    CheckpointStore.describeFailure(aside, e));
        }
        ranks.publish(key(save, ranks.rank()), CheckpointJson.bytes(report));
        return aside;
    }

    /** Moves the parts of all other ranks into the checkpoint that is being written. */
    List<Checkpoint.Entry> take(long save, Path staging) {
        List<Checkpoint.Entry> files = new ArrayList<>();
        for (int rank = 1; rank < ranks.size(); rank++) {
            int partRank = rank;
            PartReport report = CheckpointJson.read(awaitMessage(key(save, rank)), PartReport.class, staging);
            Path aside = staging.resolveSibling(report.folder);
            Checkpoint.Entry file = report.file.orElseThrow(() -> new CheckpointException(
                    "rank " + partRank + " could not write its part: " + report.failure));
            try {
                AtomicFiles.rename(aside.resolve(file.name()), staging.resolve(file.name()));
                RunFiles.removeTree(aside);
            } catch (IOException e) {
                throw AtomicFiles.unreadable(aside.resolve(file.name()), e);
            }
            files.add(file);
        }
        return files;
    }

    private byte[] awaitMessage(String key) {
        while (true) {
            Optional<byte[]> message = ranks.published(key);
            if (message.isPresent()) { return message.get(); }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }
}
