package dev.hone.rollout;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.model.GgufGeneration;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.tokenizer.TokenSet;

/**
 * The default generation settings of a model from its {@code generation_config.json}. Missing values have the defaults
 * of transformers: no sampling unless {@code do_sample} is true; then temperature 1 and {@code top_k} 50. If the file
 * is missing or has no end token, the end tokens come from {@code config.json}.
 *
 * @param sampling greedy unless the file enables sampling; seed 0
 * @param endTokens ids that end a reply; can be empty
 * @param maxNewTokens empty if the file does not set it
 */
public record GenerationDefaults(Sampling sampling, Set<Integer> endTokens, Optional<Integer> maxNewTokens) {
    private static final double TOP_K = 50;

    /**
     * Reads the settings of a model folder.
     *
     * @throws dev.hone.model.ModelException if a file is not JSON or a value has the wrong type
     */
    public static GenerationDefaults read(Path folder) {
        Path file = folder.resolve("generation_config.json");
        if (!Files.isRegularFile(file)) { return of(HubConfig.read(folder)); }
        HubConfig config = HubConfig.readFile(file);
        List<Integer> given = config.tokenIds("eos_token_id");
        boolean elsewhere = given.isEmpty() && Files.isRegularFile(folder.resolve("config.json"));
        return new GenerationDefaults(sampling(config),
                ends(elsewhere ? HubConfig.read(folder).tokenIds("eos_token_id") : given),
                config.optionalCount("max_new_tokens"));
    }

    /** The settings of a model that only has a {@code config.json}. */
    public static GenerationDefaults of(HubConfig config) {
        return new GenerationDefaults(Sampling.GREEDY, ends(config.tokenIds("eos_token_id")), Optional.empty());
    }

    /**
     * The tokens that a model must never write: {@code suppress_tokens} in the folder of its weights. As in transformers,
     * ids beyond the vocabulary have no effect.
     *
     * @throws dev.hone.model.ModelException if the list is invalid or leaves no token
     */
    @Internal
    public static TokenSet suppressed(Decoder model) {
        Optional<Path> folder = model.config().folder();
        if (folder.isEmpty()) { return TokenSet.of(); }
        HubConfig config = GgufGeneration.read(folder.get());
        int vocabulary = model.vocabulary();
        TokenSet tokens = TokenSet.of(config.tokenIds(GgufGeneration.SUPPRESSED).stream().mapToInt(Integer::intValue)
                .filter(id -> id < vocabulary).toArray());
        if (tokens.size(vocabulary) < vocabulary) { return tokens; }
        throw config.wrong(GgufGeneration.SUPPRESSED, "the whole vocabulary", "a list that leaves a token to write");
    }

    /** Stopping criteria with the end tokens. */
    public StoppingCriteria stop() { return StoppingCriteria.at(endTokens); }

    private static Set<Integer> ends(List<Integer> ids) { return Set.copyOf(new LinkedHashSet<>(ids)); }

    private static Sampling sampling(HubConfig config) {
        boolean sample = config.flag("do_sample", false);
        double topK = config.number("top_k", TOP_K);
        try {
            Sampling.require(topK == Math.rint(topK), "top_k", topK, "a whole number");
            return new Sampling(sample ? config.number("temperature", 1) : 0, (int) topK, config.number("top_p", 1),
                    config.number("min_p", 0), config.number("repetition_penalty", 1), 0);
        } catch (IllegalArgumentException e) {
            throw config.refused(e);
        }
    }
}
