package dev.hone.pipeline.rank;

import module java.base;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.LostPeerException;
import dev.hone.tensor.collective.Rank;
import dev.hone.train.checkpoint.RunFolder;

/**
 * The processes that torchrun, Slurm or Kubernetes has started for one pipeline. The first one runs the pipeline, and the
 * others follow its orders. For each training, every process starts one rank, which frees its device at the end.
 *
 * @param group connects these processes; the ranks of a training have their own connections
 */
public record Cluster(Rank rank, Collective group) {
    private enum Order {
        CHECK_DISK, TRAIN, EXIT
    }

    /** Whether all processes have these arguments. Otherwise each one has its own job. All processes must call it. */
    public boolean agreesOn(List<String> words) { return gather(words).stream().allMatch(words::equals); }

    /** @throws dev.hone.train.checkpoint.CheckpointException in all processes, if one of them cannot see the folder */
    public void requireShared(Path out) {
        send(Order.CHECK_DISK, List.of(out.toString()));
        checkDisk(out);
    }

    private void checkDisk(Path out) {
        RunFolder.open(out).requireShared(group, "each stage reads the results of the earlier ones",
                "Set --out to a folder that all hosts have under this path. No stage has run.");
    }

    /** @param method the arguments after {@code hone} */
    public RankProcesses.End train(List<String> method, BooleanSupplier stop, Optional<PrintStream> output) {
        InetAddress address = group.address();
        // If the host's name resolves to a loopback address here, other hosts must use the name.
        List<String> arguments = new ArrayList<>(
                List.of(address.isLoopbackAddress() ? rank.masterAddress() : address.getHostAddress(),
                        Integer.toString(RankProcesses.freePort())));
        arguments.addAll(method);
        send(Order.TRAIN, arguments);
        return runRank(arguments, stop, output);
    }

    /** @param arguments the host and the port at which the ranks meet, and then their command */
    private RankProcesses.End runRank(List<String> arguments, BooleanSupplier stop, Optional<PrintStream> output) {
        Rank own = new Rank(rank.rank(), rank.size(), rank.localRank(), rank.localSize(), arguments.getFirst(),
                Integer.parseInt(arguments.get(1)), false);
        try (RankProcesses process = RankProcesses.startOne(own, arguments.subList(2, arguments.size()), output)) {
            return process.await(stop);
        }
    }

    /** Ends the other processes with this code. */
    public void exit(int code) {
        try {
            send(Order.EXIT, List.of(Integer.toString(code)));
        } catch (LostPeerException ended) {
            // the remaining processes lose their connection too
        }
    }

    /**
     * Follows the first process. After a stop it still waits for that process, because a scheduler kills all of them if
     * one ends with an error.
     *
     * @return the exit code
     */
    public int follow(BooleanSupplier stop, Consumer<String> notes) {
        group.allowLongWaits(); // the first process runs the stages without training alone
        while (true) {
            List<String> message = gather(List.of()).getFirst();
            List<String> arguments = message.subList(1, message.size());
            switch (Order.valueOf(message.getFirst())) {
                case CHECK_DISK -> checkDisk(Path.of(arguments.getFirst()));
                case TRAIN -> {
                    RankProcesses.End end = runRank(arguments, stop, Optional.empty());
                    if (end.died() && !stop.getAsBoolean()) {
                        notes.accept(end.reason());
                        // If the first process has caused the loss, it sends the code of that cause.
                        if (end.code() != RankProcesses.LOST_PEER) { return end.code(); }
                    }
                }
                case EXIT -> {
                    return Integer.parseInt(arguments.getFirst());
                }
            }
        }
    }

    private void send(Order order, List<String> arguments) {
        gather(Stream.concat(Stream.of(order.name()), arguments.stream()).toList());
    }

    private List<List<String>> gather(List<String> words) {
        return group.gather(String.join("\0", words).getBytes(StandardCharsets.UTF_8)).stream()
                .map(bytes -> List.of(new String(bytes, StandardCharsets.UTF_8).split("\0", -1))).toList();
    }
}
