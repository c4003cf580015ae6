package dev.hone.cli;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.io.Threads;
import dev.hone.pipeline.rank.RankProcesses;
import dev.hone.tensor.Engine;
import dev.hone.tensor.Machine;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.ProcessGroup;
import dev.hone.tensor.collective.Rank;

/**
 * The role of this process as a rank of a distributed training, from its environment.
 *
 * @param rank the rank; empty for a single process
 * @param launched whether {@code hone launch} started it. The launcher then reports why ranks ended, and keeps standard
 *         input open while they should run
 */
public record RankProcess(Optional<Rank> rank, boolean launched) {
    /** Exit code of a rank that ended because another one failed. */
    public static final int LOST_PEER = RankProcesses.LOST_PEER;
    /** The system property that {@code hone launch} sets. */
    public static final String LAUNCHED = RankProcesses.LAUNCHED;
    private static final Duration ARRIVAL = Duration.ofMinutes(10);

    /** @throws dev.hone.config.ConfigException if the environment is incomplete */
    public static RankProcess here() {
        return new RankProcess(Rank.of(System.getenv()), Boolean.getBoolean(LAUNCHED));
    }

    /** Whether this process prints for its run: it is alone, or the first rank. */
    public static boolean prints() {
        try {
            return here().rank().map(Rank::rank).orElse(0) == 0;
        } catch (ConfigException invalid) {
            return true; // the command reports the mistake
        }
    }

    /** Index of this rank's device on its host. */
    public int device() { return rank.map(Rank::localRank).orElse(0); }

    /**
     * Connects to the other ranks. Ranks that run on the same cores divide them.
     *
     * @param contextSize number of ranks that split each sequence
     */
    public Collective join(int contextSize) {
        int size = rank.map(Rank::size).orElse(1);
        new Checks().require(size % contextSize == 0, "context_parallel_size", contextSize,
                "a divisor of the number of devices, " + size, size == 1
                        ? "Start several devices: hone launch --devices " + contextSize + " …"
                        : "Each row is split among this number of devices.")
                .done();
        if (rank.isEmpty()) { return Collective.ALONE; }
        RankProcesses.requireTransport(size);
        ProcessGroup group = ProcessGroup.join(rank.get(), ARRIVAL, contextSize);
        int neighbours = group.coreSharers();
        if (neighbours > 1) { Engine.threads(Math.max(1, Math.min(Engine.threads(), Machine.cores() / neighbours))); }
        return group;
    }

    /** Whether the launcher wants the ranks to end, or has ended itself. */
    public BooleanSupplier released() { return launched ? Threads.inputClosed() : () -> false; }
}
