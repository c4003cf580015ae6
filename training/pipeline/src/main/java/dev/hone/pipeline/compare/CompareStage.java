package dev.hone.pipeline.compare;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.model.AdapterFolder;
import dev.hone.model.GgufGeneration;
import dev.hone.model.HubConfig;
import dev.hone.model.hub.MergedQlora;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rater.AnswerSampler;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.stage.RowSize;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.FatalRewardException;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.data.file.JsonText;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.RowGroups;
import dev.hone.train.memory.Inference;
import dev.hone.train.report.GuidelineReport;
import dev.hone.train.report.Verdict;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.verdict.GuidelineTable;
import dev.hone.train.verdict.ReplyWriter;
import tools.jackson.databind.node.ObjectNode;

/**
 * Chooses the result of a pipeline. The input model and the candidates answer the same held-out prompts, and a rater or
 * the reward model compares the answers.
 *
 * @param function the rater of a program
 * @param rewards the further rewards of a program
 */
public record CompareStage(Optional<RewardFunction> function, List<NamedReward> rewards) implements Stage {
    public static final String NAME = "compare";
    public static final String CANDIDATES = "candidates";
    public static final String PREFERENCES = "preferences";
    public static final String DEMONSTRATIONS = "demonstrations";

    /** A stage's own process creates it by reflection. */
    public CompareStage() { this(Optional.empty(), List.of()); }

    /** The usual number of rated answers of each model. */
    public static int comparisons(boolean people) { return people ? 60 : 192; }

    /** The input model, and then the candidates. */
    public static List<Path> models(Config config) {
        return Stream.concat(Stream.of(config.get(ModelSettings.class).model()),
                config.get(CompareSettings.class).candidates().stream().map(Path::of)).toList();
    }

    /** The {@link #models}, and then the other lengths of the last one's update. */
    public static List<Path> compared(Config config) { return models(new UpdateLengths(config).compared()); }

    /**
     * The comparison after a pipeline has ended early. Empty if no candidate remains, or if the judge would be a reward
     * model, which may have failed its gate.
     *
     * @param missing tests for the results of stages that have not finished
     */
    public static Optional<Config> without(Config config, Predicate<Path> missing) {
        CompareSettings settings = config.get(CompareSettings.class);
        UnaryOperator<List<String>> kept = paths -> paths.stream().filter(path -> !missing.test(Path.of(path)))
                .toList();
        List<String> candidates = kept.apply(settings.candidates());
        return settings.rater().isEmpty() && settings.guidelines().isEmpty() || candidates.isEmpty()
                || settings.costModel().filter(missing).isPresent()
                        ? Optional.empty()
                        : Optional.of(
                                config.with(Map.of("update_lengths", List.of(), CANDIDATES, candidates, PREFERENCES,
                                        kept.apply(settings.preferences()),
                                        DEMONSTRATIONS, kept.apply(settings.demonstrations()),
                                        "best_of", 1)));
    }

    /**
     * Makes the compared decoding and system prompt the defaults of the delivered copy of the winner. vLLM ignores {@code do_sample} and
     * has no default {@code top_k}, so the file also states the values that transformers would assume.
     */
    public static void storeDecoding(Config config, Path winner, Path delivered) {
        Path text = AdapterFolder.text(winner);
        Sampling own = GenerationDefaults.read(text).sampling();
        Sampling compared = config.get(CompareSettings.class).answerTemperature().map(own::withTemperature).orElse(own);
        String system = ContestPrompts.systemPrompt(config);
        if (!system.isEmpty() && !system.equals(ReplyWriter.savedSystemPrompt(Stream.of(winner)))) {
            config.get(DataSettings.class).text(winner).template()
                    .ifPresent(template -> template.withDefaults(system).save(delivered));
        }
        Path file = delivered.resolve(GgufGeneration.FILE);
        Optional<ObjectNode> stored = Results.read(file, ObjectNode.class);
        ObjectNode wanted = stored.or(() -> Results.read(text.resolve(GgufGeneration.FILE), ObjectNode.class))
                .orElseGet(() -> tokenIds(HubConfig.read(text))).deepCopy()
                .put("do_sample", !compared.greedy()).put("temperature", compared.temperature());
        if (!compared.greedy()) { wanted.put("top_k", compared.topK()); }
        if (!stored.equals(Optional.of(wanted))) { Results.replace(file, wanted); }
    }

    /** transformers takes these from {@code config.json} only if the model has no {@code generation_config.json}. */
    private static ObjectNode tokenIds(HubConfig model) {
        ObjectNode all = JsonText.MAPPER.createObjectNode();
        for (String role : List.of("bos", "eos", "pad", "decoder_start", "forced_bos", "forced_eos")) {
            List<Integer> ids = model.tokenIds(role + "_token_id");
            if (!ids.isEmpty()) { all.putPOJO(role + "_token_id", ids.size() == 1 ? ids.getFirst() : ids); }
        }
        return all;
    }

    @Override public String name() { return NAME; }

    @Override public List<Class<? extends Record>> settings() {
        return Stream.concat(AnswerSampler.SETTINGS.stream(), Stream.of(CompareSettings.class)).toList();
    }

    @Override public void require(Config config) {
        CompareSettings settings = config.get(CompareSettings.class);
        Rater.require(settings.rater());
        settings.guidelines().ifPresent(_ -> settings.rater(function));
        new Checks()
                .require(
                        !settings.rewards().isEmpty() || !settings.rater().isEmpty() || !rewards.isEmpty()
                                || settings.guidelines().isPresent(),
                        "rater",
                        "nothing", "a rater, guidelines, reward_model or reward", "One of them must judge the answers.")
                .require(Set.copyOf(models(config)).size() == models(config).size(), CANDIDATES, settings.candidates(),
                        "different models", "Name the input model only as model, and each trained model once.")
                .require(settings.bestOf() == 1 || settings.rewardModel().isPresent() && !settings.rater().isEmpty()
                        && !settings.byPeople(), "best_of", settings.bestOf(), "1",
                        "Measuring best_of needs a reward_model and an automatic rater.")
                .done();
    }

    @Override public void requireData(Config config) {
        ContestPrompts.of(config, models(config).getFirst());
        groups(config);
    }

    static RowGroups groups(Config config) {
        return RowGroups.read(config.get(CompareSettings.class).groupBy(), config.get(DataSettings.class).inputs(),
                List.of());
    }

    /** The input model opens in the format of the last candidate, so that one stands in for it. */
    @Override public List<Inference> inferences(Config config, RowSize expected) {
        CompareSettings settings = config.get(CompareSettings.class);
        List<Path> models = new ArrayList<>(models(config));
        models.addAll(Collections.nCopies(writtenUpdates(config), models.getLast()));
        List<Inference> answers = AnswerSampler.inferences(config,
                Stream.concat(Stream.of(models.getLast()), models.stream().skip(1)), settings.ratedAnswers(), expected);
        int tokens = answers.getFirst().tokens() + answers.getFirst().newTokens();
        Stream<Path> scorers = Stream.concat(settings.costModel().stream(),
                settings.rewardModel().stream().filter(_ -> settings.rater().isEmpty() || settings.bestOf() > 1));
        return Stream.concat(answers.stream(), scorers.map(MergedQlora::unmerged)
                .map(config.get(ModelSettings.class)::withModel)
                .map(model -> Inference.scoring(model, settings.ratedAnswers() * models.size(), tokens))).toList();
    }

    @Override public int writtenUpdates(Config config) { return compared(config).size() - models(config).size(); }

    @Override public boolean opensQloraAdapters() { return true; }

    @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
        CompareSettings settings = config.get(CompareSettings.class);
        Optional<Rater> rater = settings.rater(function);
        RewardJudge judge = new RewardJudge(settings, config.get(ModelSettings.class), rewards, context);
        Choice.remove(settings.out());
        RunFiles.remove(new RunFolder(settings.out()).verdict());
        try {
            UpdateLengths lengths = new UpdateLengths(config);
            if (!lengths.write(context)) { return Outcome.UNFINISHED; }
            return new ContestRun(lengths.compared(), rater, judge, context).run().map(result -> {
                result.verdict().write(settings.out());
                result.choice().write(settings.out());
                result.table().map(GuidelineTable::report).orElse(GuidelineReport.NONE).write(settings.out());
                return new Outcome(true, Map.of("win_rate", result.count().rate()));
            }).orElse(Outcome.UNFINISHED);
        } catch (FatalRewardException failure) {
            Verdict.ofFailedJudge(failure).write(settings.out());
            throw failure;
        }
    }
}
