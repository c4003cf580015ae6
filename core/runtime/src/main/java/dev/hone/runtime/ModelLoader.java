package dev.hone.runtime;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Internal;
import dev.hone.config.LibraryCheck;
import dev.hone.config.io.Log;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.hub.DTypeChoice;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.pick.AnswerScorer;
import dev.hone.rollout.pick.BestOf;
import dev.hone.runtime.classify.ScorerArithmetic;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Engine;
import dev.hone.tensor.EngineStart;

/**
 * Opens a language model or a classifier in this process.
 *
 * <pre>{@code
 * try (LocalModel model = ModelLoader.of("runs/chat/model").device("cpu").languageModel()) {
 *     System.out.println(model.answer("What is the capital of France?"));
 * }
 * }</pre>
 */
public final class ModelLoader {
    private final Supplier<Path> folder;
    private ComputeDType dtype = ComputeDType.AUTO;
    private String device = "auto";
    private int threads;
    private WeightFormat quantisation = WeightFormat.AUTO;
    private int maxWaiting = Integer.MAX_VALUE;
    private boolean drafts = true;
    private int candidates = 1;
    private Optional<Path> rewardModel = Optional.empty();

    private ModelLoader(Supplier<Path> folder) {
        LibraryCheck.require();
        EngineStart.begin();
        this.folder = folder;
    }

    /** @param model the folder of a model, an adapter or a run, a GGUF file, or a name on the hub */
    public static ModelLoader of(String model) {
        return new ModelLoader(() -> {
            Path folder = Models.names(Log.NOTICES).folder(model);
            HubConfig.requireFolder(folder);
            return folder;
        });
    }

    /** @param model the folder of a model, an adapter or a run, or a GGUF file */
    public static ModelLoader of(Path model) { return of(model.toString()); }

    /** @param name a model that Hone's Maven plugin has added to the resources of this program */
    public static ModelLoader packaged(String name) { return new ModelLoader(() -> JarModels.folder(name)); }

    /** The number type of the computation. Default: the fastest for the device. */
    public ModelLoader dtype(ComputeDType value) {
        dtype = Objects.requireNonNull(value);
        return this;
    }

    /** The device: auto, cpu, cuda or cuda:N. Default: auto. */
    public ModelLoader device(String value) {
        if (!value.equals("auto")) { Device.parse(value); }
        device = value;
        return this;
    }

    /** CPU threads per operation, for the whole process. Default: 0, which keeps the current number. */
    public ModelLoader threads(int value) {
        new Checks().require(value >= 0, "threads", value, "at least 0", "").done();
        threads = value;
        return this;
    }

    /** The format of the weights. Default: as in training for a QLoRA adapter, and as stored for a GGUF file. */
    public ModelLoader quantisation(WeightFormat value) {
        quantisation = Objects.requireNonNull(value);
        return this;
    }

    /**
     * The number of requests that may wait for a language model. Further ones get a
     * {@link dev.hone.rollout.QueueFullException}. Default: no limit.
     */
    public ModelLoader maxWaiting(int value) {
        new Checks().require(value >= 1, "max_waiting", value, "at least 1", "").done();
        maxWaiting = value;
        return this;
    }

    /**
     * Whether a language model proposes tokens from the prompt and from earlier answers, and checks them in one pass.
     * It changes only the speed. Default: true.
     */
    public ModelLoader drafts(boolean value) {
        drafts = value;
        return this;
    }

    /**
     * Lets a reward model pick each answer of a language model, as {@link LocalModel#withBestOf} does with a function.
     * It has the same device and dtype, and is closed with the language model.
     *
     * @param count the number of candidates, with the usual answer
     * @param model the folder of a reward model or of its run, or a name on the hub
     * @throws dev.hone.config.HoneException if that model is missing, or does not give an answer one score
     */
    public ModelLoader bestOf(int count, String model) {
        candidates = BestOf.requireCandidates(count);
        Path found = Models.names(Log.NOTICES).folder(model);
        AnswerScorer.require(found);
        rewardModel = Optional.of(found);
        return this;
    }

    /**
     * Opens a model that writes text. It is thread-safe; close it after use.
     *
     * @throws dev.hone.config.HoneException if the model is missing or damaged, or if it is a classifier
     */
    public LocalModel languageModel() {
        Path model = folder.get();
        if (!TextClassifier.classes(model).isEmpty()) {
            throw new ModelException("the model in " + model
                    + " scores texts, expected one that writes text: open it with Hone.classifier, with"
                    + " ModelLoader.classifier, or in Spring Boot below hone.classifiers");
        }
        new Checks().require(candidates <= maxWaiting, "best_of", candidates, "at most max_waiting, " + maxWaiting,
                "Each candidate takes a place in the queue.").done();
        LocalModel opened = LocalModel.open(model, () -> {
            Device place = place();
            return Models.decoder(model, DTypeChoice.type(dtype, model, place), place, quantisation);
        }, each -> ModelText.open(each, ""), maxWaiting, drafts);
        if (rewardModel.isEmpty()) { return opened; }
        try {
            Path reward = rewardModel.get();
            Device place = place();
            return opened.picking(candidates,
                    AnswerScorer.open(reward, DTypeChoice.type(dtype, reward, place), place, Map.of()));
        } catch (RuntimeException | Error refused) {
            opened.close();
            throw refused;
        }
    }

    /**
     * Opens a model with named classes. It is thread-safe; close it after use.
     *
     * @throws dev.hone.config.HoneException if the model is missing or damaged, or if it has no named classes
     */
    public LocalClassifier classifier() { return new LocalClassifier(textClassifier()); }

    @Internal
    public TextClassifier textClassifier() {
        new Checks().require(quantisation == WeightFormat.AUTO || quantisation == WeightFormat.INT8, "quantisation",
                quantisation, "auto or int8",
                "A classifier opens with the weights of its training, or rounds them to 8 bits.")
                .require(rewardModel.isEmpty(), "best_of", candidates, "no value for a classifier").done();
        Path model = folder.get();
        return new TextClassifier(model, () -> ScorerArithmetic.of(dtype, model, place()).open(model, quantisation));
    }

    /** Starts libtorch. */
    private Device place() {
        if (threads > 0) { Engine.threads(threads); }
        return Device.here(device);
    }
}
