package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Notice;
import dev.hone.hub.Hub;
import dev.hone.hub.HubException;
import dev.hone.model.LineBreakMarks;
import dev.hone.model.hub.GpuWeights;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelineEstimate;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.stage.Stage;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.choice.RlhfChoice;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.task.TaskReader;
import dev.hone.train.verdict.ReplyWriter;

/**
 * Chooses a small encoder as the start of the reward model, if the task suits it.
 *
 * @param local the task, with local folders
 */
record RewardEncoder(RlhfSettings local, RlhfData data, Overrides overrides) {
    static final String NAME = RlhfChoice.ENCODER_NAME;
    private static final String DOWNLOAD = "293 MB";
    private static final String LICENCE = "Apache 2.0";
    /** The user has chosen these values for the language model, and they can break an encoder. */
    private static final Set<String> OF_LANGUAGE_MODEL = Set.of("train_mode", "quantisation", "adapter",
            "num_layers_unfrozen", "lisa_activated_layers",
            "gradient_checkpointing_layers", "max_length", "max_prompt_length", "system_prompt", "chat_template_kwargs",
            "sharding", "context_parallel_size", "scorer_input");

    /**
     * The encoder's folder; empty if the reward model starts from another model.
     *
     * @param files fetches the models that a configuration names
     */
    Optional<Path> folder(UnaryOperator<Config> files, Consumer<String> notes) {
        if (!local.trainsRewardModel() || local.rewardBase().isPresent() || local.rewardFromSft()
                || data.obstacle().isPresent()) {
            return Optional.empty();
        }
        Optional<String> objection = objection();
        if (objection.isPresent()) { return rejected(objection.get(), notes); }
        boolean cached = Hub.cached(NAME).isPresent();
        try {
            Config named = ConfigReader.of(RlhfSettings.class)
                    .bind(Map.of("model", NAME, "out", local.out().toString()), StageDraft.ORIGIN);
            Path folder = files.apply(named).get(RlhfSettings.class).model();
            objection = data.texts().objection(tokenizer(folder));
            if (objection.isPresent()) { return rejected(objection.get(), notes); }
            PipelineEstimate.summary("plan: the reward model starts from " + NAME + " (" + LICENCE + ")"
                    + (cached ? "" : ", a download of " + DOWNLOAD)
                    + ", unless you set --reward_base or --reward_from_sft")
                    .sendTo(notes);
            return Optional.of(folder);
        } catch (HubException missing) {
            Notice.warning("model",
                    "the reward model starts from the language model, which usually gains less, because "
                            + NAME + " cannot be fetched. Give a copy as --reward_base. The cause: "
                            + missing.getMessage())
                    .sendTo(notes);
            return Optional.empty();
        }
    }

    /** As the reward stage reads with it. */
    private static Tokenizer tokenizer(Path encoder) { return Tokenizer.load(LineBreakMarks.text(encoder)); }

    private static Optional<Path> rejected(String cause, Consumer<String> notes) {
        notes.accept("the reward model starts from the language model, because " + cause);
        return Optional.empty();
    }

    /** Whether the user's {@code reward_base} would miss what the raters have judged. It then warns. */
    boolean isBlind(Consumer<String> notes) {
        Optional<String> cause = local.rewardBase().filter(TaskReader::isEncoder)
                .flatMap(base -> data.texts().blindness(tokenizer(base)));
        cause.ifPresent(text -> Notice
                .warning("model",
                        "the reward model starts from the language model instead of reward_base, because " + text)
                .sendTo(notes));
        return cause.isPresent();
    }

    /** Why Hone's encoder would miss what the raters have judged during the run. Only the first reward stage can tell. */
    static Optional<String> unseenRatings(RlhfJob job, PipelineStage stage) {
        if (job.settings().ratingRounds() == 0 || !stage.name().equals(RlhfStages.REWARD)) { return Optional.empty(); }
        DataSettings rated = stage.config().get(DataSettings.class);
        EncoderTexts texts = new EncoderTexts(
                DatasetReader.read(rated.inputs(), rated.readOptions(DataKind.PREFERENCES)).samples(), List.of(),
                false);
        return job.chosen().encoderName().flatMap(name -> texts.blindness(tokenizer(Hub.model(name))));
    }

    private Optional<String> objection() {
        long parameters = GpuWeights.count(local.model()).parameters();
        if (parameters < RlhfChoice.ENCODER_LEAST_PARAMETERS.number()
                || parameters >= RlhfChoice.ENCODER_MOST_PARAMETERS.number()) {
            return Optional.of("an encoder suits only policies of 50 to 900 M parameters");
        }
        if (data.method().limitsCosts()) { return Optional.of("an encoder was not measured on safety labels"); }
        if (!ReplyWriter.savedSystemPrompt(Stream.of(local.model())).isEmpty()) {
            return Optional.of("your model has a system prompt");
        }
        if (local.maxCompletionLength().orElse(0) > RlhfChoice.ENCODER_ANSWER_TOKENS.count()) {
            return Optional.of("the answers may be long");
        }
        Stage reward = Objects.requireNonNull(RlhfStages.kinds(local, data.method()).get(RlhfStages.REWARD));
        return overrides.unread().values(RlhfStages.REWARD, reward.reader(), List.of()).keys().stream()
                .filter(key -> OF_LANGUAGE_MODEL.contains(key) || key.startsWith("lora_")).findFirst()
                .map(key -> "you have set " + key).or(data.texts()::objection);
    }
}
