package dev.hone.spark;

import module java.base;
import dev.hone.cli.RankProcess;
import org.apache.spark.BarrierTaskContext;
import org.apache.spark.BarrierTaskInfo;
import org.apache.spark.resource.ResourceInformation;
import scala.Function1;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Runs one rank of a training as a task of a barrier stage. Returns the error message for a mistake that a retry would
 * repeat, otherwise an empty result.
 *
 * @param method the command
 * @param settings as JSON
 */
record RankTask(String method,
        String settings) implements Function1<scala.collection.Iterator<String>, scala.collection.Iterator<String>>, Serializable {
    private static final Set<Integer> GOOD = Set.of(0, 3); // 3: an earlier checkpoint was restored
    private static final String GPU = "gpu";
    private static final String VISIBLE = "CUDA_VISIBLE_DEVICES";

    @Override public scala.collection.Iterator<String> apply(scala.collection.Iterator<String> rows) {
        try {
            return CollectionConverters.asScala(run(CollectionConverters.asJava(rows)).iterator());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ChildFailedException("interrupted");
        }
    }

    private List<String> run(Iterator<String> rows) throws IOException, InterruptedException {
        BarrierTaskContext context = BarrierTaskContext.get();
        HoneChild child = HoneChild.of(context);
        List<String> words = new ArrayList<>(List.of(method, "--config",
                child.write("settings.yaml", List.of(settings).iterator()).toString(), "--data",
                child.write(SparkTrainer.ROWS, rows).toString()));
        if (!settings.contains("\"threads\"")) { words.addAll(List.of("--threads", String.valueOf(context.cpus()))); }
        if (context.stageAttemptNumber() > 0) { words.addAll(List.of("--overwrite=false", "--resume=true")); }
        HoneChild.End end = child.run(words, environment(context));
        return judged(context.allGather(end.code() + " " + end.words()));
    }

    /** Creates the environment variables that torchrun would set. */
    private static Map<String, String> environment(BarrierTaskContext context) throws IOException {
        int rank = context.partitionId();
        List<String> hosts = Arrays.stream(context.getTaskInfos()).map(RankTask::host).toList();
        String port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = context.allGather(String.valueOf(free.getLocalPort()))[0];
        }
        long before = hosts.subList(0, rank).stream().filter(hosts.get(rank)::equals).count();
        Map<String, String> environment = new HashMap<>(Map.of("RANK", String.valueOf(rank), "WORLD_SIZE",
                String.valueOf(hosts.size()), "LOCAL_RANK", String.valueOf(before), "LOCAL_WORLD_SIZE",
                String.valueOf(Collections.frequency(hosts, hosts.get(rank))), "MASTER_ADDR", hosts.getFirst(),
                "MASTER_PORT", port));
        ResourceInformation gpus = context.resourcesJMap().get(GPU);
        if (gpus != null) {
            environment.put(VISIBLE, visible(List.of(gpus.addresses()), System.getenv(VISIBLE)));
            environment.put("LOCAL_RANK", "0");
        }
        return environment;
    }

    /** Translates Spark's device numbers to the host's, since the executor may see only some of the devices. */
    static String visible(List<String> addresses, @Nullable String executors) {
        if (executors == null || executors.isEmpty()) { return String.join(",", addresses); }
        List<String> seen = List.of(executors.split(","));
        return addresses.stream().map(address -> seen.get(Integer.parseInt(address))).collect(Collectors.joining(","));
    }

    private static String host(BarrierTaskInfo task) {
        return task.address().substring(0, task.address().lastIndexOf(':'));
    }

    /**
     * Evaluates the exit codes of all ranks. Each rank has the same result. A mistake of the user ends the job; for
     * other errors, Spark retries the stage.
     */
    static List<String> judged(String[] ends) {
        List<Integer> codes = Arrays.stream(ends).map(end -> Integer.valueOf(end.substring(0, end.indexOf(' '))))
                .toList();
        if (GOOD.containsAll(codes)) { return List.of(); }
        int first = IntStream.range(0, codes.size())
                .filter(rank -> !GOOD.contains(codes.get(rank)) && codes.get(rank) != RankProcess.LOST_PEER).findFirst()
                .orElse(0);
        String words = "rank " + first + " of " + codes.size() + " ended with exit code " + codes.get(first) + ": "
                + ends[first].substring(ends[first].indexOf(' ') + 1);
        if (codes.get(first) != HoneChild.MISTAKE) { throw new ChildFailedException(words); }
        return BarrierTaskContext.get().partitionId() == 0 ? List.of(words) : List.of();
    }
}
