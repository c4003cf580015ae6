package dev.hone.train.online.remote;

import module java.base;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.Request;
import dev.hone.rollout.sampling.Uniform;
import dev.hone.text.tokenizer.TokenSet;
import tools.jackson.databind.JsonNode;

/** The routes of one kind of inference server. */
sealed interface Protocol permits Vllm, Sglang {
    String SAME_MODEL = "Start it with the model of the run";
    String ROOM = "It needs the model of the run and a context length for prompt and completion";

    /**
     * The answer to a request. Missing numbers are NaN, and missing ids are −1.
     *
     * @param promptLogProbs of all prompt tokens but the first, at temperature 1; only if the request reports them
     */
    record Completion(int[] ids, float[] logProbs, float[] promptLogProbs) {}

    /** @throws MismatchException if other weights have answered */
    Completion complete(Request request, Version version) throws IOException, InterruptedException;

    /** The text of tokens according to the server's tokenizer. */
    String decode(int[] ids) throws IOException, InterruptedException;

    /** Adds an adapter, or replaces the weights of the model. */
    void load(Version version) throws IOException, InterruptedException;

    void unload(String adapter) throws IOException, InterruptedException;

    /** A seed for each completion and turn. Otherwise the completions of a group would be equal. */
    static int seed(Request request) {
        DrawKey key = request.key();
        return (int) (Integer.MAX_VALUE
                * Uniform.of(request.generation().sampling().seed(), key.prompt(), key.sample(), key.drawn()));
    }

    /** Servers have no list of suppressed tokens, so these get the lowest bias that vLLM accepts. */
    static Map<String, Integer> bias(TokenSet suppressed) {
        return IntStream.of(suppressed.ids()).boxed().collect(Collectors.toMap(String::valueOf, _ -> -100));
    }

    static int[] ids(JsonNode list) { return list.valueStream().mapToInt(id -> id.intValue(-1)).toArray(); }

    static float[] numbers(Stream<JsonNode> nodes) {
        List<JsonNode> all = nodes.toList();
        float[] numbers = new float[all.size()];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = all.get(i).isNumber() ? (float) all.get(i).doubleValue() : Float.NaN;
        }
        return numbers;
    }

    /** @param found the labels of the weights that have sampled a completion */
    static void requireVersion(List<String> found, Version version) throws MismatchException {
        if (found.isEmpty() || !found.stream().allMatch(version.name()::equals)) {
            throw new MismatchException("has not reloaded its weights: it answers with " + (found.isEmpty()
                    ? "no version"
                    : "the version " + String.join(", ", found)) + ", expected " + version.name()
                    + ". Use vLLM 0.35, SGLang 1.0 or hone serve, and give each run its own samplers");
        }
    }

    /** The options with which the server must be started to use a version. */
    String options(Version version);

    /** The remedy if a server does not load a version, or computes something else with it. */
    default String remedy(Version version) {
        return "Start it with " + version.base() + " and with " + options(version) + ". It must see the folder "
                + version.folder().getParent() + " (sampler_weights)"
                + (version.isAdapter() ? ". If it cannot use this kind of adapter, set sampler_format to model" : "");
    }
}
