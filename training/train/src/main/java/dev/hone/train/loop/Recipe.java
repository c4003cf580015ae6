package dev.hone.train.loop;

import module java.base;
import dev.hone.model.backbone.Model;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.encode.LossMode;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.settings.ModelRole;

/**
 * Implements a training method for a kind of data. The constructor reads the data, so that errors are reported before a
 * model is opened.
 *
 * @param <M> type of the trained model
 */
public interface Recipe<M extends Model> {
    /** Returns the heading of the report. */
    String title();

    Reading reading();

    /** Returns which tokens of demonstrations contribute to the loss; empty for other data. */
    default Optional<LossMode> learned() { return Optional.empty(); }

    /** Returns the number of held-out rows, which determines the noise of an evaluation. */
    default int heldOut() { return 0; }

    /** Facts about the data that the saved model keeps in its {@link dev.hone.model.TrainingRecord}, by key. */
    default Map<String, Object> recorded() { return Map.of(); }

    /** Whether the data has images, so that the run needs the vision tower. */
    default boolean hasImages() { return false; }

    /** Returns the models that {@code model_placement} can contain. */
    default Set<ModelRole> models() { return EnumSet.of(ModelRole.POLICY); }

    /**
     * Returns the default for dropout if {@code disable_dropout} is not set. Methods that compare log-probs with and
     * without dropout must return false.
     */
    default boolean dropout() { return false; }

    /** Opens the model with its initial weights. It is opened a second time in float32 for the master weights. */
    M open(DType dtype, Device device);

    /** Opens the other models, plans the steps with {@link Run#plan}, and creates the components of the training. */
    Training prepare(Run run, M model);

    /**
     * Information about the text data.
     *
     * @param schema description of the detected data format
     * @param wholeTexts whether the rows are texts without prompts
     */
    record Reading(Tokenizer tokenizer, Optional<ChatTemplate> template, String schema, List<String> warnings,
            boolean wholeTexts) {
        public Reading { warnings = List.copyOf(warnings); }
    }
}
