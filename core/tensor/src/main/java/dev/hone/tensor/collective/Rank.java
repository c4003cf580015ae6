package dev.hone.tensor.collective;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigException;

/**
 * The rank of this process and the address at which the ranks meet. Read from the environment variables of torchrun,
 * Slurm or the Kubernetes operators.
 *
 * @param rank number of this process, from 0
 * @param size number of ranks
 * @param localRank number among the ranks on this host; also the index of its device
 * @param localSize number of ranks on this host
 * @param masterAddress host of rank 0
 * @param masterPort port of the store on that host
 * @param hosted whether the launcher (torchrun) runs the store at that port, instead of rank 0
 */
public record Rank(int rank, int size, int localRank, int localSize, String masterAddress, int masterPort,
        boolean hosted) {
    private static final String ADVICE = "torchrun, hone launch and Kubernetes' training operators set them all; unset"
            + " RANK and WORLD_SIZE to train on one device.";
    private static final int FIRST_PORT = 20_000;
    private static final int PORTS = 10_000;
    private static final int LAST_PORT = 65_535;
    /** The default port of torchrun. */
    private static final int TORCH_PORT = 29_500;

    public Rank {
        new Checks().require(size >= 1, "WORLD_SIZE", size, "at least 1")
                .require(rank >= 0 && rank < size, "RANK", rank, "from 0 to " + (size - 1) + ", below WORLD_SIZE")
                .require(localSize >= 1 && localSize <= size, "LOCAL_WORLD_SIZE", localSize, "from 1 to " + size)
                .require(localRank >= 0, "LOCAL_RANK", localRank, "at least 0")
                .require(masterPort >= 1 && masterPort <= LAST_PORT, "MASTER_PORT", masterPort, "from 1 to 65535")
                .done();
    }

    /** A rank of a run on this host only. */
    public static Rank local(int rank, int size, int port) {
        return new Rank(rank, size, rank, size, "127.0.0.1", port, false);
    }

    /** Whether all ranks run on this host. Only those can reach a master at a loopback address. */
    boolean isOnOneHost() { return localSize == size || hasLoopbackMaster(); }

    private boolean hasLoopbackMaster() { return masterAddress.matches("(?i)localhost|127(\\.\\d+){3}|\\[?::1]?"); }

    /** Ranks of one host meet on its loopback address. A launcher's store stays where it is. */
    Rank meetingLocally() {
        return isOnOneHost() && !hosted && !hasLoopbackMaster()
                ? new Rank(rank, size, localRank, localSize, "127.0.0.1", masterPort, false)
                : this;
    }

    /** This rank's number within a subset of the ranks. */
    Rank among(List<Integer> ranks) {
        return new Rank(ranks.indexOf(rank), ranks.size(), localRank, Math.min(localSize, ranks.size()), masterAddress,
                masterPort, hosted);
    }

    /**
     * Reads the rank from environment variables. Empty if they describe no ranks or only one.
     *
     * @throws ConfigException if variables are missing or invalid
     */
    public static Optional<Rank> of(Map<String, String> environment) {
        Environment given = new Environment(environment);
        boolean named = given.has("RANK") || given.has("WORLD_SIZE");
        // batch scripts have Slurm's variables too, but SLURM_STEP_NUM_TASKS is set only inside a step
        Optional<Rank> rank = named
                ? Optional.of(given.torch())
                : given.has("SLURM_STEP_NUM_TASKS")
                        ? Optional.of(given.slurm())
                        : given.has("PET_MASTER_ADDR") ? Optional.of(given.pod()) : Optional.empty();
        return rank.filter(each -> each.size() > 1);
    }

    private record Environment(Map<String, String> variables) {
        boolean has(String name) { return !text(name).isEmpty(); }

        String text(String name) { return variables.getOrDefault(name, "").strip(); }

        Rank torch() {
            Checks checks = new Checks();
            for (String name : List.of("RANK", "WORLD_SIZE")) {
                checks.require(has(name), name, Optional.empty(), "a number beside "
                        + (name.equals("RANK") ? "WORLD_SIZE" : "RANK"), ADVICE);
            }
            checks.done();
            int size = number("WORLD_SIZE", 1);
            for (String name : List.of("MASTER_ADDR", "MASTER_PORT")) {
                checks.require(size <= 1 || has(name), name, Optional.empty(),
                        "the rendezvous address of the " + size + " ranks", ADVICE);
            }
            checks.done();
            return new Rank(number("RANK", 0), size, number("LOCAL_RANK", 0), number("LOCAL_WORLD_SIZE", 1),
                    text("MASTER_ADDR"), number("MASTER_PORT", FIRST_PORT),
                    text("TORCHELASTIC_USE_AGENT_STORE").equalsIgnoreCase("true"));
        }

        /**
         * Reads the variables that Kubeflow Trainer 2 sets in each pod for torchrun. Without torchrun a pod is one
         * rank. PET_NPROC_PER_NODE is ignored, because it counts cores on hosts without GPUs.
         */
        Rank pod() {
            return new Rank(number("PET_NODE_RANK", 0), number("PET_NNODES", 1), 0, 1, text("PET_MASTER_ADDR"),
                    number("PET_MASTER_PORT", TORCH_PORT), false);
        }

        Rank slurm() {
            String hosts = has("SLURM_STEP_NODELIST") ? text("SLURM_STEP_NODELIST") : text("SLURM_JOB_NODELIST");
            return new Rank(number("SLURM_PROCID", 0), number("SLURM_STEP_NUM_TASKS", 1), number("SLURM_LOCALID", 0),
                    tasks(text("SLURM_STEP_TASKS_PER_NODE"), number("SLURM_NODEID", 0)),
                    has("MASTER_ADDR") ? text("MASTER_ADDR") : firstHost(hosts),
                    number("MASTER_PORT", FIRST_PORT + number("SLURM_JOB_ID", 0) % PORTS), false);
        }

        private int number(String name, int otherwise) {
            if (!has(name)) { return otherwise; }
            new Checks().require(text(name).matches("\\d{1,9}"), name, text(name), "a whole number", ADVICE).done();
            return Integer.parseInt(text(name));
        }
    }

    /** The first host of a Slurm node list: {@code node003} for {@code node[003-010,12],login1}. */
    static String firstHost(String hosts) {
        Matcher list = Pattern.compile("([^,\\[]+)(?:\\[(\\w+)[^]]*](\\S*?))?(?:,.*)?").matcher(hosts);
        return list.matches()
                ? list.group(1) + Objects.requireNonNullElse(list.group(2), "")
                        + Objects.requireNonNullElse(list.group(3), "")
                : "127.0.0.1";
    }

    /** The number of tasks on one host, from Slurm's list: {@code 4(x2),3} means 4, 4 and 3. */
    static int tasks(String perNode, int node) {
        int before = 0;
        for (String part : perNode.split(",")) {
            Matcher each = Pattern.compile("(\\d+)(?:\\(x(\\d+)\\))?").matcher(part);
            if (!each.matches()) { return 1; }
            before += each.group(2) == null ? 1 : Integer.parseInt(each.group(2));
            if (node < before) { return Integer.parseInt(each.group(1)); }
        }
        return 1;
    }
}
