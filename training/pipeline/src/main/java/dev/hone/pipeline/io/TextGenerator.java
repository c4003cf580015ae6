package dev.hone.pipeline.io;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.PrepackedWeights;
import dev.hone.model.head.QValueHeads;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.Choices;
import dev.hone.rollout.sampling.DecodingStrategy;
import dev.hone.rollout.sampling.Perturbed;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.rollout.sampling.SpeculativeDecoding;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.encode.PromptEncoder;
import dev.hone.text.template.ReplyParts;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.settings.ModelSettings;

/** A model with its sampling settings. If {@code hone ilql} trained it, its Q heads influence the sampling. */
public record TextGenerator(LoadedModel<Decoder> model, PromptEncoder prompts, GenerationConfig config,
        Optional<QValueHeads> heads, Optional<SpeculativeDecoding> draft, boolean drafts) implements AutoCloseable {
    /** Default weight of the Q heads, as in trlX. */
    private static final double USUAL_BETA = 1;

    /** Sampling and stopping settings. */
    @SettingGroup("Generation (defaults: the model's generation_config.json, otherwise as named here)")
    public record Settings(
            @Setting(min = 1, aliases = "max_completion_length", doc = "Maximum length of a completion in tokens; otherwise 256.")
            Optional<Integer> maxNewTokens,
            @Setting(value = "0", min = 0, doc = "Minimum length of a completion in tokens: end tokens are not"
                    + " sampled before; 0 = off.")
            int minNewTokens,
            @Setting(min = 0, doc = "Sampling temperature: higher values give more varied text, 0 always"
                    + " selects the most probable token. Otherwise 0, or 1 if the model's configuration has do_sample.")
            Optional<Double> temperature,
            @Setting(min = 0, doc = "Sample from the k most probable tokens; 0 = all. Otherwise 50.")
            Optional<Integer> topK,
            @Setting(above = 0, max = 1, doc = "Sample from the smallest set of tokens with this total"
                    + " probability. Otherwise 1 = all.")
            Optional<Double> topP,
            @Setting(min = 0, max = 1, doc = "Sample from tokens with at least this share of the highest token"
                    + " probability. Otherwise 0 = all.")
            Optional<Double> minP,
            @Setting(above = 0, doc = "Makes tokens less likely that are already in the text. Otherwise 1 = off.")
            Optional<Double> repetitionPenalty,
            @Setting(min = 0, doc = "For models from hone ilql: weight of the Q heads' advantage in the token"
                    + " scores; 0 = off. Otherwise 1. hone generate takes several values.")
            List<Double> ilqlBeta,
            @Setting(doc = "Texts that end a completion, in addition to the model's end tokens. They are"
                    + " removed from it, and do not count inside reasoning.")
            List<String> stop,
            @Setting(doc = "Requested properties of each reply, for models trained with properties:"
                    + " quality=0.9,length=3.")
            Map<String, String> properties,
            @Setting(value = "42", doc = "Seed of the sampling; the same seed gives the same text.")
            long seed) {
        private static final int MAX_NEW_TOKENS = 256;

        /** Keeps only the largest value of {@code ilql_beta}. {@link TextGenerator#config(double)} sets the others. */
        public Settings withLargestBeta() {
            return new Settings(maxNewTokens, minNewTokens, temperature, topK, topP, minP, repetitionPenalty,
                    ilqlBeta.stream().max(Double::compare).stream().toList(), stop, properties, seed);
        }

        /** Samples at temperature 1 unless one is set, because greedy decoding repeats its answer. */
        public Settings varied() { return Config.with(this, Map.of("temperature", temperature.orElse(1.0))); }

        private GenerationConfig generation(ModelText text, int samples) {
            GenerationDefaults defaults = text.defaults();
            Sampling theirs = defaults.sampling();
            Sampling sampling = new Sampling(temperature.orElse(theirs.temperature()), topK.orElse(theirs.topK()),
                    topP.orElse(theirs.topP()), minP.orElse(theirs.minP()),
                    repetitionPenalty.orElse(theirs.repetitionPenalty()), seed);
            int longest = maxNewTokens.or(defaults::maxNewTokens).orElse(MAX_NEW_TOKENS);
            new Checks().require(minNewTokens <= longest, "min_new_tokens", minNewTokens,
                    "at most max_new_tokens, " + longest, "Lower min_new_tokens, or raise max_new_tokens.").done();
            return new GenerationConfig(longest, samples, sampling, text.stop(stop))
                    .with(AllowedTokens.WHOLE.withMinNewTokens(minNewTokens));
        }
    }

    /**
     * Opens a model after checking the settings. If {@code choices} is not empty, the completion must be one of these
     * texts.
     *
     * @param variables of the template, as the setting {@code chat_template_kwargs} has them
     */
    public static TextGenerator open(ModelSettings files, WeightSettings weights, String chatTemplate,
            Map<String, String> variables, Settings sampling, int samples, List<String> choices,
            Consumer<String> notes) {
        HubConfig.requireFolder(files.model());
        boolean able = QValueHeads.areIn(files.model());
        double beta = sampling.ilqlBeta().stream().findFirst().orElse(able ? USUAL_BETA : 0);
        new Checks().require(beta == 0 || able, "ilql_beta", beta, "no value, or 0, for " + files.model(),
                "The model's folder has no " + QValueHeads.FILE + "; hone ilql trains models with Q heads.")
                .require(sampling.ilqlBeta().size() < 2, "ilql_beta", sampling.ilqlBeta(), "one value",
                        "Only hone generate compares several values.")
                .done();
        LoadedModel<Decoder> model = LoadedModel.open(files, weights, chatTemplate, variables, notes);
        try {
            PromptEncoder prompts = model.prompts().asking(sampling.properties(), model.template());
            GenerationConfig config = among(choices, sampling.generation(model.text(), samples), model.tokenizer());
            if (beta == 0) {
                return new TextGenerator(model, prompts, config, Optional.empty(), Optional.empty(), false);
            }
            QValueHeads heads = QValueHeads.forWriting(files.model(), model.model());
            AllowedTokens allowed = config.support();
            return new TextGenerator(model, prompts,
                    config.with(allowed.withConstraint(new Perturbed(heads, beta, allowed.constraint()))),
                    Optional.of(heads), Optional.empty(), false);
        } catch (RuntimeException refused) {
            model.close();
            throw refused;
        }
    }

    private static GenerationConfig among(List<String> texts, GenerationConfig config, Tokenizer tokenizer) {
        if (texts.isEmpty()) { return config; }
        new Checks().require(config.support().minNewTokens() == 0, "min_new_tokens", config.support().minNewTokens(),
                "0 with choices", "The choices set the length.").done();
        try {
            Choices choices = new Choices(texts.stream().map(tokenizer::encode).toList(), config.stop().tokens());
            return config.with(AllowedTokens.WHOLE.withConstraint(choices)).withMaxNewTokens(choices.longest());
        } catch (IllegalArgumentException mistake) {
            new Checks().require(false, "choices", texts, "texts to choose among: " + mistake.getMessage()).done();
            throw mistake;
        }
    }

    /**
     * Prepares the weights for generating answers in sequence, so that the engine does not copy them for each answer.
     */
    public PrepackedWeights prepacked() {
        Decoder policy = model.model();
        return PrepackedWeights.of(policy, 1, RolloutEngine.EngineLimits.of(policy.device()).layoutBytes())
                .withAdapter();
    }

    /** The configuration with another weight of the Q heads. */
    public GenerationConfig config(double ilqlBeta) {
        return config.support().constraint() instanceof Perturbed old
                ? config.with(config.support()
                        .withConstraint(
                                ilqlBeta == 0 ? old.inner() : new Perturbed(old.heads(), ilqlBeta, old.inner())))
                : config;
    }

    /** Adds speculative decoding. The result owns the draft model and replaces this generator. */
    public TextGenerator withDraft(Decoder small, int tokens) {
        return new TextGenerator(model, prompts, config, heads,
                Optional.of(new SpeculativeDecoding(model.model(), small, tokens)), false);
    }

    /** See {@link RolloutEngine.Builder#drafts(boolean)}. The result replaces this generator. */
    public TextGenerator withDrafts(boolean on) {
        return new TextGenerator(model, prompts, config, heads, draft, on);
    }

    /** Completes conversations. */
    public List<Rollout> generate(List<Passage.Dialogue> asked, GenerationConfig chosen) {
        return engine().generate(PromptTokens.of(asked.stream().map(prompts::encode).toList()), chosen);
    }

    /** A completion as a message with its reasoning and tool calls. A malformed one keeps its whole text. */
    public static Message reply(Rollout rollout, ReplyDecoder replies) {
        ReplyParts parts = replies.read(rollout);
        return parts.isMalformed() ? Message.assistant(rollout.text().orElse("")) : parts.toMessage(0);
    }

    public RolloutEngine engine() {
        return RolloutEngine.builder(model.model()).text(model.tokenizer()::decodeWithoutSpecialTokens)
                .decoding(draft.isPresent() ? draft.get() : DecodingStrategy.STANDARD).drafts(drafts).build();
    }

    @Override public void close() {
        heads.ifPresent(QValueHeads::close);
        draft.flatMap(DecodingStrategy::draft).ifPresent(small -> small.model().close());
        model.close();
    }
}
