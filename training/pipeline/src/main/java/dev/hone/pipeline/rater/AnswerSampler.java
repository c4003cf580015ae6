package dev.hone.pipeline.rater;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Activity;
import dev.hone.config.io.RowList;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.MergedQlora;
import dev.hone.model.hub.WeightFormat;
import dev.hone.pipeline.io.LoadedModel;
import dev.hone.pipeline.io.WeightSettings;
import dev.hone.pipeline.stage.RowSize;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.RewardInput;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.stored.StoredAnswers;
import dev.hone.text.annotation.SyncedLog;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.loop.Resources;
import dev.hone.train.memory.Inference;
import dev.hone.train.report.NoVerdictException;
import dev.hone.train.run.InputDigests;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.verdict.ReplyWriter;

/**
 * Samples the answers of models, with one model in memory at a time. It stores each answer, because ratings belong to
 * these very texts.
 *
 * @param config has the {@link #SETTINGS}
 * @param folder of the stage
 */
public record AnswerSampler(Config config, PromptText text, Path folder, TrainingJob.RunContext context) {
    public static final List<Class<? extends Record>> SETTINGS = List.of(ModelSettings.class, DataSettings.class,
            Settings.class);
    private static final String FILE = "samples.cache";
    private static final int BATCH = RolloutEngine.EngineLimits.SLOTS;
    /** With a time limit, the clock is read after this many answers. */
    private static final int TIMED_BATCH = 16;

    @SettingGroup("Answers")
    public record Settings(
            @Setting(value = "256", min = 1, aliases = "max_new_tokens", doc = "Maximum length of an answer in tokens.")
            int maxCompletionLength,
            @Setting(value = "1", above = 0, doc = "Temperature of the samples. If it is not set, a model that samples"
                    + " by default keeps its own. That also holds for top_k, top_p and min_p.")
            double temperature,
            @Setting(min = 0, doc = "Sample from the k most probable tokens; 0 = all.")
            Optional<Integer> topK,
            @Setting(above = 0, max = 1, doc = "Sample from the smallest set of tokens with this total probability.")
            Optional<Double> topP,
            @Setting(min = 0, max = 1, doc = "Sample from tokens with at least this share of the highest probability.")
            Optional<Double> minP,
            @Setting(value = "42", doc = "Seed of the samples.")
            long seed,
            @Setting(value = "auto", doc = "Format of the layers' weights: none, nf4, int8 or stored; auto = as in"
                    + " training.")
            WeightFormat quantisation) {}

    /**
     * @param sample selects the random numbers, which are the same for all models
     * @param isDelivered whether the model answers with the decoding that its users get
     */
    public record Draw(PromptRow prompt, int sample, boolean isDelivered) {
        public static Draw delivered(PromptRow prompt, int sample) { return new Draw(prompt, sample, true); }

        /** The same draw with the prompt in the template of another model. */
        public Draw with(PromptRow encoded) { return new Draw(encoded, sample, isDelivered); }
    }

    /** @param seconds its share of the time of its batch */
    private record Stored(String key, int[] ids, float[] logProbs, StopReason stop, String text, double seconds) {}

    /** Reads the prompts into {@link PromptText#training}, with the template and the system prompt of this model. */
    public static PromptText prompts(Config config, Path model) {
        return PromptText.questions(model, config.get(DataSettings.class));
    }

    /** The decoding of a model's {@code generation_config.json}. */
    public static Sampling decoding(PromptText text) { return text.modelText().defaults().sampling(); }

    /** The different prompts in a random order. It depends on their content, so other rows do not change it. */
    public static List<PromptRow> shuffled(List<PromptRow> rows, long seed) {
        Map<String, Integer> places = new TreeMap<>();
        for (int i = 0; i < rows.size(); i++) {
            PromptRow row = rows.get(i);
            places.putIfAbsent(InputDigests.sha256(Stream.of(Long.toString(seed), row.prompt().prompt().text()))
                    + Arrays.hashCode(row.ids()), i);
        }
        return RowList.part(rows, places.values().stream().mapToInt(Integer::intValue).toArray());
    }

    /** A model that samples keeps its settings. Others sample like a policy, without filters. */
    Sampling sampling() {
        Settings settings = config.get(Settings.class);
        Sampling own = decoding(text);
        Sampling base = own.varies() ? own : Sampling.of(1, 0);
        return new Sampling(config.origins().containsKey("temperature") ? settings.temperature() : base.temperature(),
                settings.topK().orElse(base.topK()), settings.topP().orElse(base.topP()),
                settings.minP().orElse(base.minP()), base.repetitionPenalty(), settings.seed());
    }

    /** A model that was merged after QLoRA opens as its adapter, because the dense weights may not fit. */
    public static ModelSettings files(Config config, Path model) {
        boolean asTrained = config.get(Settings.class).quantisation() == WeightFormat.AUTO;
        return config.get(ModelSettings.class).withModel(asTrained ? MergedQlora.unmerged(model) : model);
    }

    /** The plan for this number of answers of each model. */
    public static List<Inference> inferences(Config config, Stream<Path> models, int answers, RowSize expected) {
        DataSettings data = config.get(DataSettings.class);
        Settings settings = config.get(Settings.class);
        int prompt = expected.orRead(data.inputs(), () -> DatasetReader.read(data.inputs(), data.promptOptions()
                .withImages(LoadedModel.images(config.get(ModelSettings.class).model(), Optional.empty()))).samples())
                .tokens();
        return models.map(model -> Inference.generating(files(config, model), answers, prompt,
                settings.maxCompletionLength()).in(settings.quantisation())).toList();
    }

    /** Close the result before another model answers. */
    public Source open(Path model) { return open(model, decoding(text)); }

    /** @param delivered the decoding of {@link Draw#delivered} */
    public Source open(Path model, Sampling delivered) { return new Source(this, model, delivered); }

    private static RewardInput input(Draw draw, Stored answer, ReplyDecoder replies) {
        PromptRow row = draw.prompt();
        Rollout rollout = new Rollout(row.index(), draw.sample(), row.ids(), answer.ids(),
                answer.logProbs(), answer.logProbs(), List.of(), answer.stop(), Optional.of(answer.text()));
        return RewardInput.of(row.prompt().prompt(), rollout, row.prompt().facts(), replies);
    }

    /** A model that opens when the first answer is missing. */
    public static final class Source implements AutoCloseable {
        private final AnswerSampler sampler;
        private final Settings settings;
        private final ModelSettings files;
        private final Resources owned = new Resources();
        private final Map<String, Stored> stored = new HashMap<>();
        private final SyncedLog log;
        private final String digest;
        private final StoredAnswers converted;
        private final Sampling sampled;
        private final Sampling delivered;
        private Optional<ReplyWriter> writer = Optional.empty();

        private Source(AnswerSampler sampler, Path model, Sampling delivered) {
            this.sampler = sampler;
            this.settings = sampler.config.get(Settings.class);
            this.sampled = sampler.sampling();
            this.delivered = delivered.withSeed(settings.seed());
            this.files = files(sampler.config, model);
            this.digest = InputDigests.of(List.of(files)).toString();
            this.converted = new StoredAnswers(sampler.folder, digest, sampler.config.toMap());
            this.log = owned.add(SyncedLog.open(sampler.folder.resolve(FILE), row -> {
                Stored answer = JsonText.MAPPER.readerFor(Stored.class).readValue(row);
                stored.put(answer.key(), answer);
            }, Stage.notices(sampler.context)));
        }

        /**
         * Answers the first draws, as far as the time allows; empty if the stage was stopped. Stored answers count with
         * the time that they took, so a resumed stage ends at the same draw.
         */
        public Optional<List<RewardInput>> answers(List<Draw> draws, double seconds) {
            return Activity.during("sampling " + draws.size() + " answers", () -> sample(draws, seconds));
        }

        private Optional<List<RewardInput>> sample(List<Draw> draws, double seconds) {
            ReplyDecoder replies = sampler.text.modelText().replies();
            List<RewardInput> answers = new ArrayList<>();
            double spent = 0;
            int size = Double.isFinite(seconds) ? TIMED_BATCH : BATCH;
            for (List<Draw> batch : draws.stream().gather(Gatherers.windowFixed(size)).toList()) {
                if (spent * (answers.size() + batch.size()) > seconds * Math.max(1, answers.size())) { break; }
                for (Stored answer : generate(batch.stream().filter(draw -> !has(draw)).toList())) {
                    log.appendWithoutSync(answer);
                    stored.put(answer.key(), answer);
                }
                log.sync();
                for (Draw draw : batch) {
                    Stored answer = find(draw).orElse(null);
                    if (answer == null) { return Optional.empty(); }
                    spent += answer.seconds();
                    answers.add(input(draw, answer, replies));
                }
            }
            return Optional.of(answers);
        }

        @Override public void close() { owned.close(); }

        /** Whether this model has already answered a draw with these settings. */
        boolean has(Draw draw) { return !stored.isEmpty() && find(draw).isPresent(); }

        /** Whether a sample stands for the delivered answer of a draw, because people have begun to rate it. */
        public boolean isReplaced(Draw draw) {
            return draw.isDelivered() && !stored.containsKey(key(draw)) && has(draw);
        }

        private Optional<Stored> find(Draw draw) {
            return Optional.ofNullable(stored.get(key(draw))).or(() -> converted
                    .key(draw.prompt().index(), draw.prompt().ids(), draw.sample(), draw.isDelivered())
                    .map(InputDigests::sha256).map(stored::get));
        }

        private Sampling sampling(Draw draw) { return draw.isDelivered() ? delivered : sampled; }

        private String key(Draw draw) {
            Sampling sampling = sampling(draw);
            Stream<Object> random = sampling.greedy()
                    ? Stream.empty()
                    : Stream.of(sampling.temperature(), sampling.topK(), sampling.topP(), sampling.minP(),
                            sampling.seed(), draw.sample());
            return InputDigests.sha256(Stream.concat(Stream.of(digest, settings.maxCompletionLength(),
                    settings.quantisation().name(), sampling.repetitionPenalty(), Arrays.toString(draw.prompt().ids())),
                    random).map(String::valueOf));
        }

        /** Opens the model at the first call. */
        public ReplyWriter writer() {
            writer = writer.or(() -> Optional.of(open()));
            return writer.orElseThrow();
        }

        private ReplyWriter open() {
            Decoder model = LoadedModel.weights(files,
                    new WeightSettings(settings.quantisation(), Optional.empty(), Map.of()), _ -> {});
            owned.add(new LoadedModel<>(model, sampler.text.modelText()));
            return new ReplyWriter(model, sampler.text.modelText(), () -> {
                if (sampler.context.stop().getAsBoolean()) { throw new NoVerdictException("the stage was stopped"); }
            });
        }

        /** Returns no answer if the stage is stopped before the last one. */
        private List<Stored> generate(List<Draw> draws) {
            if (draws.isEmpty() || sampler.context.stop().getAsBoolean()) { return List.of(); }
            ReplyWriter model = writer();
            long begun = System.nanoTime();
            StoppingCriteria ends = sampler.text.modelText().stop(List.of());
            List<Rollout> rollouts;
            try {
                rollouts = model.write(draws.stream().map(draw -> new Request(draw.prompt().ids(),
                        new GenerationConfig(settings.maxCompletionLength(), 1, sampling(draw), ends),
                        new DrawKey(draw.prompt().prompt().prompt().text().hashCode() & Integer.MAX_VALUE,
                                draw.sample(), 0)))
                        .toList());
            } catch (NoVerdictException stopped) {
                return List.of();
            }
            double seconds = (System.nanoTime() - begun) / 1e9 / draws.size();
            return IntStream.range(0, draws.size()).mapToObj(i -> {
                Rollout rollout = rollouts.get(i);
                return new Stored(key(draws.get(i)), rollout.completionIds(), rollout.logProbs(), rollout.stop(),
                        rollout.text().orElse(""), seconds);
            }).toList();
        }
    }
}
