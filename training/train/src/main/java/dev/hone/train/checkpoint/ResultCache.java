package dev.hone.train.checkpoint;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.RewardScorer;
import dev.hone.model.head.ScoreCache;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.text.encode.Encoded;
import dev.hone.text.tokenizer.Vocabulary;
import dev.hone.train.checkpoint.ResultFile.Completion;
import dev.hone.train.checkpoint.ResultFile.Entry;
import dev.hone.train.checkpoint.ResultFile.SavedWeights;
import dev.hone.train.checkpoint.ResultFile.Scores;

/**
 * The completions and scores that evaluations and checks have measured, by weights, tokens and settings. A template acts
 * through the tokens. The cache is active only {@linkplain #during during} measurements, so it never changes a step.
 */
public final class ResultCache extends ScoreCache {
    /** Further results are not kept. */
    private static final int MOST_ENTRIES = 100_000;
    private static final int KEY_BYTES = 16;
    private static final ScopedValue<List<Path>> STAGES = ScopedValue.newInstance();

    private final Optional<ResultFile> file;
    private final WeightDigests weights = new WeightDigests();
    private final Map<String, Entry> known = new HashMap<>();
    private final Map<Vocabulary, String> vocabularies = new IdentityHashMap<>();
    private final int limit;
    /** The digests of the models, while no weights change. */
    private Optional<Map<Model, Optional<String>>> fixed = Optional.empty();

    private ResultCache(Optional<ResultFile> file) {
        this.file = file;
        STAGES.orElse(List.of()).forEach(stage -> new ResultFile(new RunFolder(stage).results()).read(this::keep));
        this.limit = known.size() + MOST_ENTRIES;
        file.ifPresent(each -> each.read(this::keep));
    }

    /** Runs a stage of a pipeline, whose caches also have the results in the folders of the earlier stages. */
    public static <T> T afterStages(List<Path> folders, Supplier<T> stage) {
        return ScopedValue.where(STAGES, folders).call(stage::get);
    }

    /** A cache for work that changes no weights. It writes no file. */
    public static ResultCache inMemory() { return new ResultCache(Optional.empty()); }

    /**
     * Opens the cache of a run, before its first step and before it restores a checkpoint.
     *
     * @param asStored whether the trained model now computes as the files of its base do
     */
    public static ResultCache ofRun(RunFolder run, Model trained, boolean asStored) {
        ResultCache cache = new ResultCache(Optional.of(new ResultFile(run.results())));
        cache.weights.train(trained, asStored);
        return cache;
    }

    /** Like {@link #during}, for work that changes no weights of a reward model. It reads them only once. */
    public <T> T duringEvaluation(Supplier<T> work) {
        fixed = Optional.of(new IdentityHashMap<>());
        try {
            return during(work);
        } finally {
            fixed = Optional.empty();
        }
    }

    /** Lets later stages use the results of a model for the folder in which it was saved without loss. */
    public void saved(Model model, Path folder) {
        if (!STAGES.isBound()) { return; }
        weights.of(model).ifPresent(
                trained -> add(List.of(new SavedWeights(WeightDigests.of(folder, model.backbone()), trained))));
    }

    @Override public List<double[]> scores(RewardModel model, List<Encoded> rows,
            Function<List<Encoded>, List<double[]>> compute) {
        Optional<String> digest = digest(model);
        if (digest.isEmpty()) { return compute.apply(rows); }
        String form = List.of(digest.get(), model.pooling(), model.input(), model.normalisesMean(),
                model.readsTokenTypes(), model.savedConfig().path("pad_token_id")).toString();
        return results(rows, row -> key(form + RewardScorer.answerStart(model, row), row.ids()), compute,
                (key, scores) -> new Scores(key, DoubleStream.of(scores).boxed().toList())).stream()
                .map(entry -> ((Scores) entry).values().stream().mapToDouble(Double::doubleValue).toArray()).toList();
    }

    @Override public void put(RewardModel model, List<Encoded> rows, List<double[]> scores) {
        Map<Encoded, double[]> byRow = new IdentityHashMap<>();
        for (int i = 0; i < rows.size(); i++) { byRow.put(rows.get(i), scores.get(i)); }
        scores(model, rows, missing -> missing.stream().map(byRow::get).toList());
    }

    /**
     * The completions of requests, from the active cache as far as it has them.
     *
     * @param generate completes the requests that are missing
     */
    public static List<Rollout> completions(Decoder model, Vocabulary vocabulary, List<Request> requests,
            Function<List<Request>, List<Rollout>> generate) {
        boolean plain = requests.stream().allMatch(ResultCache::isComparable);
        if (!plain || !(current().orElse(null) instanceof ResultCache cache)) { return generate.apply(requests); }
        Optional<String> digest = cache.digest(model);
        if (digest.isEmpty()) { return generate.apply(requests); }
        String form = digest.get() + cache.vocabularies.computeIfAbsent(vocabulary, ResultCache::digest)
                + Arrays.toString(GenerationDefaults.suppressed(model).ids());
        List<Entry> found = cache.results(requests, request -> key(form + settings(request), request.ids()), generate,
                Completion::new);
        return IntStream.range(0, requests.size())
                .mapToObj(i -> answering(requests.get(i), ((Completion) found.get(i)).rollout())).toList();
    }

    /** No key can describe a constraint, or the reasoning in which stop strings do not count. */
    private static boolean isComparable(Request request) {
        GenerationConfig config = request.generation();
        return request.adapter().isEmpty() && config.support().constraint().equals(LogitsProcessor.NONE)
                && (config.stop().strings().isEmpty() || config.stop().replies().isEmpty());
    }

    /** A greedy completion of a fixed length uses no random draws. */
    private static String settings(Request request) {
        GenerationConfig config = request.generation();
        boolean draws = config.sampling().temperature() > 0 || config.shortestLimit() < config.maxNewTokens();
        return List.of(config.sampling(), draws ? request.key() : "", config.maxNewTokens(), config.shortestLimit(),
                config.support().minNewTokens(), config.support().kept(), new TreeSet<>(config.stop().tokens()),
                config.stop().strings().stream().map(text -> text.length() + " " + text).toList())
                .toString();
    }

    /** The same prompt can have another index in each list. */
    private static Rollout answering(Request request, Rollout stored) {
        return new Rollout(request.key().prompt(), request.key().sample(), stored.promptIds(), stored.completionIds(),
                stored.logProbs(), stored.policyLogProbs(), stored.supports(), stored.stop(), stored.text(),
                stored.observed(), stored.versions());
    }

    private Optional<String> digest(Model model) {
        return fixed.filter(_ -> model instanceof RewardModel)
                .map(digests -> digests.computeIfAbsent(model, weights::of)).orElseGet(() -> weights.of(model))
                .map(digest -> known.get(digest) instanceof SavedWeights saved ? saved.trained() : digest);
    }

    private static String digest(Vocabulary vocabulary) {
        return Sha256.hex(IntStream.range(0, vocabulary.size())
                .mapToObj(id -> vocabulary.token(id).orElse("") + (vocabulary.isSpecial(id) ? '\1' : '\0'))
                .collect(Collectors.joining()).getBytes(StandardCharsets.UTF_8));
    }

    private static String key(String form, int[] ids) {
        MessageDigest digest = Sha256.newDigest();
        digest.update((form + " " + Arrays.toString(ids)).getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().formatHex(digest.digest(), 0, KEY_BYTES);
    }

    /** The entry of each input. All missing inputs are computed in one call, and equal ones once. */
    private <I, R> List<Entry> results(List<I> inputs, Function<I, String> key, Function<List<I>, List<R>> compute,
            BiFunction<String, R, Entry> entry) {
        List<String> keys = inputs.stream().map(key).toList();
        Map<String, I> missing = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            if (!known.containsKey(keys.get(i))) { missing.putIfAbsent(keys.get(i), inputs.get(i)); }
        }
        Map<String, Entry> computed = new LinkedHashMap<>();
        if (!missing.isEmpty()) {
            Iterator<R> results = compute.apply(List.copyOf(missing.values())).iterator();
            missing.keySet().forEach(each -> computed.put(each, entry.apply(each, results.next())));
            if (known.size() + computed.size() <= limit) { add(List.copyOf(computed.values())); }
        }
        return keys.stream().map(each -> Objects.requireNonNull(known.getOrDefault(each, computed.get(each)))).toList();
    }

    private void add(List<Entry> entries) {
        entries.forEach(this::keep);
        file.ifPresent(each -> each.append(entries));
    }

    private void keep(Entry entry) { known.putIfAbsent(entry.key(), entry); }
}
