package dev.hone.train.run;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigWriter;
import dev.hone.config.Problem;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Parameter;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.kernel.Kernels;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.SamplerSettings;

/**
 * The initial state of a rank. It must be equal on all ranks; otherwise their weights would diverge, or they would wait
 * for each other forever.
 *
 * @param identity settings and data
 * @param more versions, the norm of the weights, and settings that affect the communication between ranks, by display
 *     name
 */
record RankStart(RunIdentity identity, Map<String, Object> more) {
    /** Settings that can differ between ranks. */
    private static final Set<String> FREE = Set.of("out", "threads");

    RankStart { more = CheckpointState.asRead(more); }

    /**
     * Computes the norm √Σ w² of all weights, to compare them between ranks. Sharded weights are gathered one at a
     * time.
     */
    static double length(List<Parameter> weights) {
        Kernels kernels = Kernels.of(weights.getFirst().value().device());
        double squares = 0;
        for (Parameter weight : weights) {
            try (Scope scope = Scope.open()) {
                squares += kernels.sumOfSquares(List.of(weight.value().here()));
            }
        }
        return Math.sqrt(squares);
    }

    /**
     * @param length norm of all weights
     * @param from number of completed steps
     */
    static RankStart of(JobSettings settings, RunIdentity identity, double length, long from) {
        Map<String, Object> more = new LinkedHashMap<>(RunStart.versions());
        more.putAll(ConfigWriter.toMap(settings.training(), settings.learning(), settings.run()));
        settings.find(RolloutSettings.class)
                .ifPresent(rollouts -> more.put("tensor_parallel_size", rollouts.tensorParallelSize()));
        settings.find(SamplerSettings.class).ifPresent(sampling -> more.put("samplers", sampling.samplers()));
        more.put("steps of the run", identity.totalSteps());
        more.put("checkpoint to resume from", from == 0 ? "none" : "step " + from);
        more.put("length of the weights", length);
        more.keySet().removeAll(FREE);
        return new RankStart(identity, more);
    }

    /**
     * Compares the initial states of all ranks.
     *
     * @return the micro-batch size in tokens for the rank with the least memory
     * @throws ConfigException on every rank, with all differences
     */
    int agreed(Collective ranks) {
        List<RankStart> all = new ArrayList<>();
        for (byte[] json : ranks.gather(CheckpointJson.bytes(this))) {
            all.add(CheckpointJson.read(json, RankStart.class, Path.of("start message of rank " + all.size())));
        }
        List<Problem> problems = IntStream.range(1, all.size()).boxed()
                .flatMap(rank -> all.get(rank).differences(rank, all.getFirst()).stream()).toList();
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
        return all.stream().mapToInt(each -> Math.toIntExact(each.identity.microbatchTokens())).min().orElseThrow();
    }

    private List<Problem> differences(int rank, RankStart first) {
        Map<String, Problem> problems = new LinkedHashMap<>();
        List<Map<String, Object>> actual = parts();
        List<Map<String, Object>> expected = first.parts();
        for (int i = 0; i < actual.size(); i++) {
            Map<String, Object> found = actual.get(i);
            Map<String, Object> wanted = expected.get(i);
            Stream.concat(found.keySet().stream(), wanted.keySet().stream())
                    .filter(key -> !Objects.equals(found.get(key), wanted.get(key)))
                    .forEach(key -> problems.putIfAbsent(key, new Problem(key, word(found, key),
                            word(wanted, key) + ", as on rank 0", "rank " + rank, "")));
        }
        return List.copyOf(problems.values());
    }

    private static String word(Map<String, Object> values, String key) {
        return String.valueOf(values.getOrDefault(key, "nothing"));
    }

    /**
     * Returns the values to compare. Settings that only affect the rows are omitted, because the digests of the rows
     * are compared.
     */
    private List<Map<String, Object>> parts() {
        return List.of(identity.settings(), identity.content(), identity.arithmetic(), more);
    }
}
